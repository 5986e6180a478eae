/** The interface of a kind of operation, and shared generators. There are few names, so that operations collide. */
import * as fc from "fast-check"
import type { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Network } from "#impl/ports.ts"
import type { Operation, OperationOf } from "#model/events/operations.ts"
import { defined } from "#harness/generate/numbers.ts"
import type { Swarm, Topology } from "#harness/generate/run-input.ts"
import type { Shell } from "#harness/generate/operations/shell.ts"
import type { Journal } from "#impl/journal.ts"

type Body<O> = O extends unknown ? Omit<O, "id" | "at_ms"> : never
/** An operation without its id and time. */
export type OperationBody = Body<Operation>
export type Act<A = void> = Effect.Effect<A, ApiError, Client | Journal | Network | Shell>

/** The swarm options and the topology of a run. */
export interface Scene {
  readonly on: Swarm
  readonly topology: Topology
}
export interface OperationKind<O extends Operation> {
  /** The kind's frequency relative to the other enabled kinds. With 0, only a rig generates it. */
  readonly weight: number
  /** The probability that the kind is enabled in a run (default: 0.6). Operations on whole nodes are rarer. */
  readonly likelihood?: number
  /** A swarm option without which the kind is not generated. */
  readonly needs?: string
  readonly generate: (scene: Scene) => fc.Arbitrary<Body<O>>
  /** Performs the operation's API calls. */
  readonly act: (operation: O) => Act
  /** Shrink candidates for this kind, most aggressive first. table.ts adds a rounder time for all kinds. */
  readonly simpler?: (operation: O) => ReadonlyArray<Operation>
}
export type OperationKinds<Type extends Operation["type"] = Operation["type"]> =
  { readonly [T in Type]: OperationKind<OperationOf<T>> }

export const replicaSetNames = ["web-0", "web-1", "web-2"] as const
export const podNames = ["pod-0", "pod-1", "pod-2", "pod-3", "pod-4"] as const
export const setName = fc.constantFrom(...replicaSetNames)
export const ownPodName = fc.constantFrom(...podNames)
/** "<replica set>/<k>": the ReplicaSet's k-th pod by name, at the time of the operation. */
export const setsPod = fc.tuple(setName, fc.nat(3)).map(([set, k]) => `${set}/${k}`)
export const podName: fc.Arbitrary<string> = fc.oneof(
  { weight: 3, arbitrary: ownPodName }, { weight: 1, arbitrary: setsPod }
)
export const nodeName = ({ topology }: Scene): fc.Arbitrary<string> =>
  fc.constantFrom(...topology.workers.map(({ name }) => name))
/** Whether the object is created with the users' finalizer. */
export const held = ({ on }: Scene): fc.Arbitrary<true | undefined> =>
  on.has("spec:finalizers") ? fc.constantFrom(true, true, undefined) : fc.constant(undefined)

/** Generates an operation of the type from one arbitrary per field. */
export const fields = <T extends Operation["type"]>(
  type: T, rest: Readonly<Record<string, fc.Arbitrary<unknown>>>
): fc.Arbitrary<Body<OperationOf<T>>> =>
  fc.record({ type: fc.constant(type), ...rest }).map(defined) as fc.Arbitrary<Body<OperationOf<T>>>
