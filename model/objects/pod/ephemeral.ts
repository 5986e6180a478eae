/**
 * Validates ephemeral containers, which `kubectl debug` adds to a running pod. They cannot be removed.
 * Source: validateEphemeralContainers and ValidatePodEphemeralContainersUpdate in apis/core/validation/validation.go;
 * podEphemeralContainersStrategy in registry/core/pod/strategy.go, v1.36.
 */
import { type Causes, duplicate, each, forbidden, required } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { dnsLabel } from "#model/objects/names.ts"
import type { Container, Pod } from "#model/objects/pod.ts"

const field = "spec.ephemeralContainers"
/** The fields that an ephemeral container may not set. */
const forbiddenFields =
  ["ports", "livenessProbe", "readinessProbe", "startupProbe", "lifecycle", "restartPolicy"] as const
const forbiddenMessage = "cannot be set for an Ephemeral Container"

const validateOne = (one: Container, at: string, others: ReadonlyArray<{ readonly name: string }>): Causes => [
  ...(one.name === "" ? [required(`${at}.name`)] : each(`${at}.name`, one.name, dnsLabel(one.name))),
  ...(one.image === "" ? [required(`${at}.image`)] : []),
  ...(others.some(({ name }) => name === one.name) ? [duplicate(`${at}.name`, one.name)] : []),
  ...forbiddenFields.filter((name) => one[name] !== undefined).map((name) =>
    forbidden(`${at}.${name}`, forbiddenMessage)),
  ...(Object.keys(one.resources).length === 0 ? [] : [forbidden(`${at}.resources`, forbiddenMessage)])
]

/** The subresource ignores all other changes to the pod. */
export const withEphemeral = (pod: Pod, existing: Pod): Pod => {
  const { ephemeralContainers } = pod.spec
  return { ...pod, metadata: { ...existing.metadata, resourceVersion: pod.metadata.resourceVersion },
    spec: { ...existing.spec, ...(ephemeralContainers === undefined ? {} : { ephemeralContainers }) } }
}

/** Ephemeral containers may be added, but not changed or removed. */
export const validateEphemeral = ({ spec }: Pod, existing: Pod): Causes => {
  const { containers, ephemeralContainers: current = [], initContainers = [] } = spec
  const changeCauses = (existing.spec.ephemeralContainers ?? []).flatMap((old): Causes => {
    const found = current.find(({ name }) => name === old.name)
    return found === undefined ? [forbidden(field, `existing ephemeral containers "${old.name}" may not be removed\n`)]
      : equal(found, old) ? [] : [forbidden(field, `existing ephemeral containers "${old.name}" may not be changed\n`)]
  })
  return [
    ...current.flatMap((one, i) =>
      validateOne(one, `${field}[${i}]`, [...containers, ...initContainers, ...current.slice(0, i)])),
    ...changeCauses
  ]
}
