/**
 * Both sides of a cloud provider: the protocol between clients and its API (one connection per call), and the hosts
 * that the provider manages.
 */
import { Context, type Effect, Schema } from "effect"
import type {
  Balancer, BalancerPort, CloudAnswer, CloudCall, Instance, InstanceGroup, Route, Template
} from "#model/objects/cloud.ts"

export type { Balancer, BalancerPort, CloudAnswer, CloudCall, Instance, InstanceGroup, Route, Template }

/** An external process sends a call to the cloud as the creation of an object of this resource. */
export const cloudCallResource = "cloudcalls"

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
