/** Recognises a request that the simulated API server refuses, and that of a real cluster may accept. */
import { allRows } from "#model/objects/fields.ts"
import type { Gap } from "#model/objects/fields/row.ts"
import type { Status } from "#model/objects/status.ts"
import {
  isBootstrapFlowControl,
  isBootstrapPolicy,
  isLocalApiService
} from "#properties/framework/expectations/partial-kinds.ts"
import { adviceFor } from "#harness/checks/unmodelled-fields.ts"

/**
 * By resource: a test for the names of the objects that kube-apiserver creates at its start. The real API server of a
 * scenario lacks the roles and the ConfigMap too, because it runs without RBAC and without a client CA.
 */
const omitted: Readonly<Record<string, (name: string) => boolean>> = {
  apiservices: isLocalApiService,
  flowschemas: isBootstrapFlowControl,
  prioritylevelconfigurations: isBootstrapFlowControl,
  clusterroles: isBootstrapPolicy,
  clusterrolebindings: isBootstrapPolicy,
  roles: isBootstrapPolicy,
  rolebindings: isBootstrapPolicy,
  configmaps: (name) => name === "extension-apiserver-authentication"
}

/** `field` is that of a refusal's cause, as "spec.ipFamilies[0]". */
const refusedGapsOf = (field = ""): ReadonlyArray<Gap> =>
  allRows
    .filter(({ name }) => field.split(/[.[]/).includes(name))
    .flatMap(({ gaps }) => gaps.filter(({ isRefused }) => isRefused))

/** Says which value of a field one of these refusals is about, if a cluster with other settings accepts it. */
export const refusedFieldIn = (refusals: ReadonlyArray<Status>): string | undefined => {
  // No cluster accepts a value that the field does not have, and one such cause is enough for the refusal.
  const causes = refusals
    .map(({ details }) => details?.causes ?? [])
    .filter((all) => all.every(({ reason }) => reason !== "FieldValueNotSupported"))
  const [gap] = causes.flat().flatMap(({ field }) => refusedGapsOf(field))
  return gap && `the API server refused what another cluster may accept. ${gap.says}. ${adviceFor(gap)}`
}

/** Says which such object one of these refusals did not find, or which request Plimsoll does not simulate. */
export const omittedObjectIn = (refusals: ReadonlyArray<Status>): string | undefined => {
  const unsimulated = refusals.find(({ code }) => code === 501)
  if (unsimulated !== undefined) return `${unsimulated.message}. Neither a setting nor --on-kubernetes helps`
  const ofField = refusedFieldIn(refusals)
  if (ofField !== undefined) return ofField
  const isOmitted = ({ details: { kind = "", name = "" } = {}, reason }: Status): boolean =>
    reason === "NotFound" && Object.hasOwn(omitted, kind) && omitted[kind]!(name)
  const { kind, name } = refusals.find(isOmitted)?.details ?? {}
  return name && `it asked for ${kind}/${name}, which Kubernetes creates and a scenario's cluster lacks`
}
