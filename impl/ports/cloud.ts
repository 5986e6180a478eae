/**
 * Both sides of a cloud provider: the protocol between clients and its API (one connection per call), and the hosts
 * that the provider manages.
 */
import { Context, type Effect, Schema } from "effect"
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
  | { readonly verb: "ensureBalancer" } & Omit<Balancer, "ip">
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

/** "unreachable": the call had no effect. "unknown": it may have taken effect, or may still do so. */
export class CloudFailed extends Schema.TaggedError<CloudFailed>()("CloudFailed", {
  reason: Schema.Literals(["InternalError", "Throttling", "InvalidSize", "NotFound", "unreachable", "unknown"])
}) {}

/** The cloud client that controllers use. */
export class Cloud extends Context.Service<Cloud, {
  /** Looks up an instance by Node name. Undefined if it never existed. */
  readonly instance: (name: string) => Effect.Effect<Instance | undefined, CloudFailed>
  readonly instances: Effect.Effect<ReadonlyArray<Instance>, CloudFailed>
  readonly groups: Effect.Effect<ReadonlyArray<InstanceGroup>, CloudFailed>
  readonly resize: (group: string, size: number) => Effect.Effect<void, CloudFailed>
  readonly remove: (id: string) => Effect.Effect<void, CloudFailed>
  /** Creates or updates a load balancer and returns its address. */
  readonly balance: (spec: Omit<Balancer, "ip">) => Effect.Effect<string, CloudFailed>
  readonly unbalance: (name: string) => Effect.Effect<void, CloudFailed>
  readonly routes: Effect.Effect<ReadonlyArray<Route>, CloudFailed>
  readonly route: (route: Route) => Effect.Effect<void, CloudFailed>
  readonly unroute: (name: string) => Effect.Effect<void, CloudFailed>
}>()("impl/Cloud") {}

/** "failing": every call returns an error. "silent": calls take effect but get no response. */
export type Trouble = "failing" | "throttling" | "silent" | "soldOut"

/** A load balancer's data plane: the machine addresses from which it picks one for each connection. */
export interface Serving extends Pick<Balancer, "name" | "ports"> {
  readonly to: ReadonlyArray<string>
}

export interface Hosts {
  /** Creates a machine and boots it from an empty disk. */
  readonly carry: (name: string, template: Template) => void
  /** Removes the machine permanently. */
  readonly drop: (name: string) => void
  /** Registers a callback for machines that are lost without a delete request. */
  readonly onLoss: (task: (name: string) => void) => void
  /** Whether the machine is switched off but still exists. */
  readonly isOff: (name: string) => boolean
  readonly has: (trouble: Trouble) => boolean
  /** The machine's address in the provider's network, or undefined if there is no such machine. */
  readonly addressOf: (name: string) => string | undefined
  /** Sets the targets of a load balancer address. Undefined releases the address. */
  readonly serve: (ip: string, serving: Serving | undefined) => void
}
