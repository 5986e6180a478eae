/** What a cloud provider's API has, and its calls and responses. */
import type { Taint } from "#model/objects/node.ts"

export interface Instance {
  readonly id: string
  /** The name of its machine, and therefore of its Node. */
  readonly name: string
  readonly group: string
  readonly zone: string
  /** CPUs and memory, e.g. "4x8Gi". */
  readonly type: string
  readonly state: "pending" | "running" | "stopped" | "failed" | "stopping" | "terminated"
}
/** The template for the machines of a group. */
export interface Template {
  readonly zone: string
  /** Kubernetes quantities. */
  readonly capacity: Readonly<Record<string, string>>
  readonly labels?: Readonly<Record<string, string>>
  readonly taints?: ReadonlyArray<Taint>
}
export interface InstanceGroup extends Template {
  readonly name: string
  readonly size: number
  readonly size_min: number
  readonly size_max: number
}

/** One port of a load balancer, which listens on its own address and forwards to healthy machines. */
export interface BalancerPort {
  readonly port: number
  /** The port on the machines to which it forwards. */
  readonly nodePort: number
}
export interface Balancer {
  readonly name: string
  readonly ip: string
  /** The health check node port, where machines report whether they have endpoints. Default: the first of `ports`. */
  readonly check: number | undefined
  readonly ports: ReadonlyArray<BalancerPort>
  readonly hosts: ReadonlyArray<string>
}

/** Routes a CIDR to a machine. */
export interface Route {
  readonly name: string
  readonly node: string
  readonly range: string
}

export type CloudCall =
  /** Looks up an instance by machine name. If several had that name, returns the newest. */
  | { readonly verb: "getInstance"; readonly name: string }
  /** Lists all instances that are not terminated. Instance reads may be seconds stale; group reads never are. */
  | { readonly verb: "listInstances" }
  | { readonly verb: "listGroups" }
  /** Sets an absolute size. Idempotent. */
  | { readonly verb: "resizeGroup"; readonly group: string; readonly size: number }
  /** Also reduces the size of the instance's group by one. */
  | { readonly verb: "deleteInstance"; readonly id: string }
  /** Creates or updates the load balancer. Idempotent. */
  | ({ readonly verb: "ensureBalancer" } & Omit<Balancer, "ip">)
  | { readonly verb: "getBalancer"; readonly name: string }
  /** Changes nothing else, and creates no load balancer. */
  | { readonly verb: "setBalancerHosts"; readonly name: string; readonly hosts: ReadonlyArray<string> }
  /** Succeeds if the load balancer does not exist. */
  | { readonly verb: "deleteBalancer"; readonly name: string }
  | { readonly verb: "listRoutes" }
  /** Idempotent. */
  | { readonly verb: "createRoute"; readonly route: Route }
  /** Succeeds if the route does not exist. */
  | { readonly verb: "deleteRoute"; readonly name: string }

export type CloudAnswer =
  | { readonly type: "instances"; readonly instances: ReadonlyArray<Instance> }
  | { readonly type: "groups"; readonly groups: ReadonlyArray<InstanceGroup> }
  | { readonly type: "balancer"; readonly balancer: Balancer }
  | { readonly type: "routes"; readonly routes: ReadonlyArray<Route> }
  | { readonly type: "done" }
  | { readonly type: "failed"; readonly reason: "InternalError" | "Throttling" | "InvalidSize" | "NotFound" }
