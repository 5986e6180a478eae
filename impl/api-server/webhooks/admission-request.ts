/**
 * Describes a write to webhooks and admission policies.
 *
 * Source: apiserver admission/plugin/webhook/request/admissionreview.go, v1.36.
 */
import type { Incoming } from "#impl/api-server/context.ts"
import type { Addressed, Operation } from "#impl/api-server/webhooks/matching.ts"
import type { Request, User } from "#impl/ports/api.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import { accountUserName } from "#model/objects/rbac.ts"

/** A deletion has no `object`, and a creation no `old`. */
export type Change = Readonly<Record<"object" | "old", ApiObject | undefined>>

export const operationOf = ({ object, old }: Change): Operation => {
  if (object === undefined) return "DELETE"
  return old === undefined ? "CREATE" : "UPDATE"
}

/** Components are not authenticated, so they get the names that they have in a kubeadm cluster. */
export const userOf = ({ agent, request }: Incoming, change: Change): User => {
  if (request.user !== undefined) return request.user
  const named = (name: string, ...groups: ReadonlyArray<string>): User => ({
    name,
    groups: [...groups, "system:authenticated"]
  })
  if (agent === "kubectl") return named("plimsoll-admin", "system:masters")
  if (agent === "kube-scheduler") return named("system:kube-scheduler")
  if (agent === "kubelet") {
    const subject = (change.object ?? change.old)!
    return named(
      `system:node:${isKind(subject, "Pod") ? subject.spec.nodeName : subject.metadata.name}`,
      "system:nodes"
    )
  }
  return named(accountUserName("kube-system", agent), "system:serviceaccounts", "system:serviceaccounts:kube-system")
}

const optionKinds = { CREATE: "CreateOptions", UPDATE: "UpdateOptions", DELETE: "DeleteOptions" }
const optionNames = ["fieldManager", "fieldValidation", "gracePeriodSeconds", "preconditions", "propagationPolicy"]
const isDryRun = (request: Request): boolean => "dryRun" in request && request.dryRun === true

const optionsOf = (request: Request, operation: Operation): object => ({
  apiVersion: "meta.k8s.io/v1",
  kind: optionKinds[operation],
  ...Object.fromEntries(Object.entries(request).filter(([name]) => optionNames.includes(name))),
  ...(isDryRun(request) && { dryRun: ["All"] })
})

/** An AdmissionRequest without its uid and objects. These are in `version`. */
export const admissionRequestOf = (
  incoming: Incoming,
  addressed: Addressed,
  version: string,
  change: Change
): object => {
  const { request } = incoming
  const {
    group,
    plural: resource,
    subresource,
    versions: [requested]
  } = addressed
  const subject = (change.object ?? change.old)!
  const [kindVersion, kindGroup = ""] = subject.apiVersion.split("/").reverse()
  const kind = { group: kindGroup, version: kindVersion, kind: subject.kind }
  const operation = operationOf(change)
  const name = "name" in request ? request.name : change.object?.metadata.name
  const namespace = request.resource === "namespaces" ? name : addressed.namespace
  const { extra, groups, name: username, uid } = userOf(incoming, change)
  return {
    kind,
    resource: { group, version, resource },
    requestKind: kindGroup === group ? { ...kind, version: requested } : kind,
    requestResource: { group, version: requested, resource },
    ...(subresource && { subResource: subresource, requestSubResource: subresource }),
    ...(name && { name }),
    ...(namespace && { namespace }),
    operation,
    userInfo: { username, groups, ...(uid && { uid }), ...(extra && { extra }) },
    dryRun: isDryRun(request),
    options: optionsOf(request, operation)
  }
}
