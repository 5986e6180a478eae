/**
 * service: keeps a cloud load balancer in front of the nodes for each Service, as long as its type is LoadBalancer.
 *
 * States: those of the shared controller sync (model/controller.ts); a load balancer's are cloud-provider.balancer.
 * Time:   a failed sync is retried after 5 s, doubled after each failure up to 5 min.
 * Errors: a finalizer keeps a deleted Service until its load balancer is gone, even while the cloud returns errors.
 * Source: kubernetes.io, "Service: type LoadBalancer", "Garbage collecting load balancers"; cloud-provider
 *         controllers/service/controller.go, v0.36.
 */
import { toBeDeletedTaint } from "#model/limits/controllers/node-group.ts"
import { excludeLabel, name_max } from "#model/limits/controllers/service.ts"
import type { Node } from "#model/objects/node.ts"
import type { Service } from "#model/objects/service.ts"

export const isBalanced = ({ spec: { loadBalancerClass, type } }: Service): boolean =>
  type === "LoadBalancer" && loadBalancerClass === undefined

export const balancerOf = ({ metadata: { uid } }: Service): string => `a${uid.replaceAll("-", "")}`.slice(0, name_max)

/** The label is absent, or has a value that strconv.ParseBool reads as false. */
const notExcluded = [undefined, "0", "f", "F", "false", "False", "FALSE"]

/** Readiness is ignored: the load balancer runs its own health checks. */
export const isHost = ({ metadata: { deletionTimestamp, labels = {} }, spec: { taints = [] } }: Node): boolean =>
  deletionTimestamp === undefined && notExcluded.includes(labels[excludeLabel])
  && !taints.some(({ key }) => key === toBeDeletedTaint)
