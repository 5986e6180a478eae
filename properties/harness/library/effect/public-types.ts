/** The options and requests of the `Cluster` service. Unlike the session's types, they need none of Node's. */
import type { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import type { DeleteOptions, Key, ListOptions } from "#impl/controller/custom/requests.ts"
import type { PatchType } from "#impl/ports/api.ts"
import type { GivenObjects, Objects, Resource } from "#model/kinds.ts"
import type { OpenObject } from "#model/kinds/catalogue.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import type { Inconclusive, Violated } from "#harness/library/verdict-errors.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Settings } from "#harness/scenario/schema.ts"

type Source = string | URL | object
/** Paths, URLs or objects, as `manifests` in a scenario. */
export type Manifests = Source | ReadonlyArray<Source>

export const leftOut = ["from", "controllerFaults"] as const
type Replaced = "cluster" | "manifests" | "properties"

/**
 * The fields of a scenario, except `steps`, `from` and `controllerFaults`. A path is a URL, or relative to the current
 * directory.
 */
export interface LayerOptions extends Omit<typeof Settings.Type, Replaced | (typeof leftOut)[number]> {
  /** Deployed before the first step (default: none). */
  readonly manifests?: Manifests
  /** What steps will apply later. The cluster gets the nodes, namespaces and StorageClasses that they need. */
  readonly later?: Manifests
  /** A cluster description, or its path (default: 6 nodes in 3 zones). */
  readonly cluster?: NonNullable<(typeof Settings.Type)["cluster"]> | URL
  /**
   * Checked beside the built-in ones: an array, or the path or URL of a module or of a file of expectations. Each must
   * apply at least once.
   */
  readonly properties?: ReadonlyArray<Property> | string | URL
  /** The directory for the trace of each failed test (default: "plimsoll-out"). */
  readonly out?: string | URL
  /** Also write the trace of the run to this file, whether the test passes or fails. */
  readonly trace?: string | URL
  /** Keep the values of Secrets in traces, instead of stand-ins. */
  readonly secretValues?: boolean
}

/**
 * Any call may fail with these.
 * - Violated: a property was violated, or a step failed. The run has ended.
 * - Inconclusive: something could not be checked. It mostly comes from `finish`. The run has ended.
 * - BadInput: an option, a manifest or an argument is invalid. `cluster:3` in a message means step 3, and the
 *   deployment is step 1.
 */
export type ClusterError = Violated | Inconclusive | BadInput

export type Requested<A> = Effect.Effect<A, ApiError | ClusterError>
/** A resource is named by its plural, or a custom one as "PLURAL.GROUP". */
type Name = Resource | (string & {})
type Stored<R extends Name> = R extends Resource ? Objects[R] : OpenObject
type Given<R extends Name> = R extends Resource ? GivenObjects[R] : object
/** A name in the cluster's default namespace, or a key such as an object's `metadata`. */
export type Which = string | Key

export interface PatchOptions {
  /** "merge" (the default), "strategic", "json" or "apply". */
  readonly type?: PatchType
  readonly subresource?: "status" | "scale"
}

/**
 * Each method sends one request to the API server, and does not repeat it. A write returns the stored object. As in
 * kubectl, an unknown field is an error.
 */
export interface Requests {
  readonly get: <R extends Name>(resource: R, which: Which) => Requested<Stored<R>>
  /** Without a namespace, it lists all of them. */
  readonly list: <R extends Name>(resource: R, options?: ListOptions) => Requested<Array<Stored<R>>>
  readonly create: <R extends Name>(resource: R, object: Given<R>) => Requested<Stored<R>>
  readonly update: <R extends Name>(resource: R, object: Given<R> | Stored<R>) => Requested<Stored<R>>
  readonly patch: <R extends Name>(
    resource: R,
    which: Which,
    patch: object,
    options?: PatchOptions
  ) => Requested<Stored<R>>
  /** It does not wait until the object is gone, and neither does `evict`. */
  readonly delete: (resource: Name, which: Which, options?: DeleteOptions) => Requested<void>
  /** A PodDisruptionBudget refuses it with TooManyRequests. */
  readonly evict: (pod: Which) => Requested<void>
}
