/** Recognises a request for an object that kube-apiserver creates at its start, and that a scenario's cluster lacks. */
import { systemPriorities } from "#model/objects/priority-class.ts"
import type { Status } from "#model/objects/status.ts"

/** Source: plugin/pkg/auth/authorizer/rbac/bootstrappolicy, v1.36. */
const isBootstrapPolicy = (name: string): boolean =>
  name.startsWith("system:") ||
  ["admin", "cluster-admin", "edit", "view", "extension-apiserver-authentication-reader"].includes(name)

/** By resource: a test for the names. */
const omitted: Readonly<Record<string, (name: string) => boolean>> = {
  priorityclasses: (name) => Object.hasOwn(systemPriorities, name),
  clusterroles: isBootstrapPolicy,
  clusterrolebindings: isBootstrapPolicy,
  roles: isBootstrapPolicy,
  rolebindings: isBootstrapPolicy,
  configmaps: (name) => name === "extension-apiserver-authentication"
}

/** Says which such object one of these refusals did not find. */
export const omittedObjectIn = (refusals: ReadonlyArray<Status>): string | undefined => {
  const isOmitted = ({ details: { kind = "", name = "" } = {}, reason }: Status): boolean =>
    reason === "NotFound" && Object.hasOwn(omitted, kind) && omitted[kind]!(name)
  const { kind, name } = refusals.find(isOmitted)?.details ?? {}
  return name && `kubectl asked for ${kind}/${name}, which Kubernetes creates and a scenario's cluster lacks`
}
