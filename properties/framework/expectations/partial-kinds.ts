/**
 * A simulated cluster has only some of the objects of certain kinds. An object that it has is evidence about such a
 * kind, but the absence of one is not.
 */
import type { Selection } from "#model/events/expectation.ts"
import { compileCel, ignores } from "#properties/framework/expectations/cel.ts"
import { unwrittenEventsFor } from "#properties/framework/expectations/event-reasons.ts"

/** Source: plugin/pkg/auth/authorizer/rbac/bootstrappolicy, v1.36. */
export const isBootstrapPolicy = (name: string): boolean =>
  name.startsWith("system:") ||
  ["admin", "cluster-admin", "edit", "view", "extension-apiserver-authentication-reader"].includes(name)

/** There is one for each version of each group. Source: pkg/controlplane/apiserver/aggregator.go, v1.36. */
export const isLocalApiService = (name: string): boolean => /^v\d\w*\./.test(name)

/** FlowSchemas and PriorityLevelConfigurations. Source: apiserver pkg/apis/flowcontrol/bootstrap, v0.36. */
export const isBootstrapFlowControl = (name: string): boolean =>
  /^(?:system|kube|workload)\b/.test(name) ||
  ["catch-all", "exempt", "global-default", "leader-election", "node-high", "probes", "service-accounts"].includes(name)

/** By kind: a test for the names of the cluster-scoped objects that kube-apiserver creates at its start. */
export const createdAtStart: ReadonlyMap<string, (name: string) => boolean> = new Map([
  ["APIService", isLocalApiService],
  ["FlowSchema", isBootstrapFlowControl],
  ["PriorityLevelConfiguration", isBootstrapFlowControl],
  ["ClusterRole", isBootstrapPolicy],
  ["ClusterRoleBinding", isBootstrapPolicy]
])

export const lacksEvents =
  "it is about Events of any reason, and Plimsoll does not write all that Kubernetes does; " +
  "limit it to the reasons that Plimsoll writes"

/** Says which objects of the selection a simulated cluster lacks, if this CEL expression may concern them. */
export const missingFrom = ({ kind, labels, name }: Selection, source: string): string | undefined => {
  if (kind === "Event") return ignores(compileCel(source), unwrittenEventsFor(source)) ? undefined : lacksEvents
  const isCreated = createdAtStart.get(kind.split(".")[0]!)
  if (isCreated === undefined || labels !== undefined || (name !== undefined && !isCreated(name))) return undefined
  return `it also selects Kubernetes' own ${kind} objects, which a simulated cluster lacks; select by name or labels`
}

/** True of an expression that no further object can make true. */
export const isUniversal = (source: string): boolean =>
  !/\bobjects\b/.test(source) || /^\s*(?:objects\.all\(|!objects\.exists\(|size\(objects\) *(?:== *0|<))/.test(source)

/** True of an expression that no further object can make false. */
export const isExistential = (source: string): boolean => /^\s*(?:objects\.exists\(|size\(objects\) *>)/.test(source)
