/** Checks a write's uid and resourceVersion preconditions. Spec: model/api-server.ts. */
import type { Preconditions } from "#impl/ports/api.ts"
import { conflict, modified } from "#impl/api-server/status.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import type { Status } from "#model/objects/status.ts"

const isSet = (value: string | undefined): value is string => value !== undefined && value !== ""

/** The storage layer's error for a uid mismatch. `found` is "" if the object does not exist. */
export const uidMismatch = (resource: Resource, key: string, name: string, expected: string, found: string): Status =>
  conflict(resource, name,
    `StorageError: invalid object, Code: 4, Key: ${key}, ResourceVersion: 0, AdditionalErrorMsg: `
    + `Precondition failed: UID in precondition: ${expected}, UID in object meta: ${found}`)

/** An empty precondition counts as absent. Source: apiserver storage.Preconditions.Check, rest/update.go. */
export const checkPreconditions = (
  resource: Resource, existing: ApiObject, expected: Preconditions, key = ""
): Status | undefined => {
  const { name, resourceVersion, uid } = existing.metadata
  if (isSet(expected.uid) && expected.uid !== uid) return uidMismatch(resource, key, name, expected.uid, uid)
  return isSet(expected.resourceVersion) && expected.resourceVersion !== resourceVersion
    ? modified(resource, name) : undefined
}
