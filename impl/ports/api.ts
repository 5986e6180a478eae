/** The protocol between a client and an API server: frames on a connection to "api-server" (the load balancer). */
import type { ApiObject, GivenObject, Resource } from "#model/kinds.ts"
import type { Binding, Eviction } from "#model/objects/pod.ts"
import type { GivenScale, Scale } from "#model/objects/scale.ts"
import type { Status } from "#model/objects/status.ts"

export interface Preconditions {
  readonly uid?: string
  readonly resourceVersion?: string
}
/** "metadata.name=a,spec.nodeName=n1,status.phase!=Failed". Only keys that some component uses are supported. */
export type FieldSelector = string
/** "app=web,tier!=front,!other,kind in (a,b)". */
export type LabelSelector = string

/** How unknown and duplicate fields are handled. Kubernetes' default is Warn. */
export type FieldValidation = "Strict" | "Warn" | "Ignore"
export type PatchType = "merge" | "json" | "strategic" | "apply"
export type PropagationPolicy = "Background" | "Foreground" | "Orphan"
interface WriteOptions {
  /** Processes the request without persisting it. */
  readonly dryRun?: boolean
}
interface BodyOptions extends WriteOptions {
  readonly fieldValidation?: FieldValidation
  /** The writer's name in `managedFields`. Without it, only an object that already has entries gets new ones. */
  readonly fieldManager?: string
}
interface PatchOptions extends BodyOptions {
  /** Lets an apply take fields from other managers. */
  readonly force?: boolean
}
interface DeleteOptions extends WriteOptions {
  readonly gracePeriodSeconds?: number
  readonly preconditions?: Preconditions
  readonly propagationPolicy?: PropagationPolicy
}

/** An authenticated client. */
export interface User {
  readonly name: string
  readonly groups: ReadonlyArray<string>
  readonly uid?: string
  readonly extra?: Readonly<Record<string, ReadonlyArray<string>>>
}

/** A request without a user comes from a component of the cluster, and is always authorized. */
export type Request = {
  readonly user?: User
  /** The version in the URL of a custom resource. */
  readonly apiVersion?: string
} & (
  | { readonly verb: "get"; readonly resource: Resource; readonly namespace: string; readonly name: string
      readonly resourceVersion?: string; readonly subresource?: "scale" }
  | { readonly verb: "list"; readonly resource: Resource; readonly namespace?: string
      readonly fieldSelector?: FieldSelector; readonly labelSelector?: LabelSelector
      readonly resourceVersion?: string; readonly resourceVersionMatch?: "Exact" | "NotOlderThan" }
  | { readonly verb: "watch"; readonly resource: Resource; readonly namespace?: string
      readonly fieldSelector?: FieldSelector; readonly labelSelector?: LabelSelector
      readonly resourceVersion?: string; readonly resourceVersionMatch?: "NotOlderThan"
      readonly sendInitialEvents?: boolean; readonly allowWatchBookmarks?: boolean; readonly timeoutSeconds?: number }
  | { readonly verb: "create"; readonly resource: Resource; readonly namespace: string
      readonly object: GivenObject } & BodyOptions
  | { readonly verb: "create"; readonly resource: "pods"; readonly subresource: "binding"
      readonly namespace: string; readonly name: string; readonly object: Binding } & WriteOptions
  /** Only admits a TokenRequest. The HTTP server issues the token, which so stays out of the trace. */
  | { readonly verb: "create"; readonly resource: "serviceaccounts"; readonly subresource: "token"
      readonly namespace: string; readonly name: string; readonly object: GivenObject } & WriteOptions
  /** Deletes the pod if its PodDisruptionBudget allows it. */
  | { readonly verb: "create"; readonly resource: "pods"; readonly subresource: "eviction"
      readonly namespace: string; readonly name: string; readonly object: Eviction } & WriteOptions
  | { readonly verb: "update"; readonly resource: Resource
      readonly subresource?: "status" | "finalize" | "ephemeralcontainers" | "resize"
      readonly namespace: string; readonly name: string; readonly object: GivenObject } & BodyOptions
  | { readonly verb: "update"; readonly resource: Resource; readonly subresource: "scale"
      readonly namespace: string; readonly name: string; readonly object: GivenScale } & BodyOptions
  /**
   * `type` defaults to a JSON merge patch (RFC 7386). A metadata.resourceVersion in the patched object is a
   * precondition. An apply creates a missing object.
   */
  | { readonly verb: "patch"; readonly resource: Resource
      readonly subresource?: "status" | "ephemeralcontainers" | "resize"
      readonly type?: PatchType
      readonly namespace: string; readonly name: string; readonly patch: object } & PatchOptions
  | { readonly verb: "patch"; readonly resource: Resource; readonly subresource: "scale"; readonly type?: PatchType
      readonly namespace: string; readonly name: string; readonly patch: object } & PatchOptions
  | { readonly verb: "delete"; readonly resource: Resource; readonly namespace: string
      readonly name: string } & DeleteOptions
  /** Deletes the matching objects one by one, not atomically. */
  | { readonly verb: "deletecollection"; readonly resource: Resource; readonly namespace?: string
      readonly fieldSelector?: FieldSelector; readonly labelSelector?: LabelSelector } & DeleteOptions
)

export type ClientFrame =
  | { readonly type: "request"; readonly id: number; readonly userAgent: string; readonly request: Request
      /** "<process> <incarnation>". Only the ground truth reads it. */
      readonly sender?: string }
  /** Cancels a watch or a pending request. */
  | { readonly type: "cancel"; readonly id: number }

export type WatchFrameEvent =
  | { readonly type: "ADDED" | "MODIFIED" | "DELETED"; readonly object: ApiObject }
  | { readonly type: "BOOKMARK"; readonly resourceVersion: string; readonly initialEventsEnd: boolean }
  | { readonly type: "ERROR"; readonly status: Status }

export type ServerFrame =
  | { readonly type: "object"; readonly id: number; readonly code: number; readonly object: ApiObject | Scale
      /** The messages that Kubernetes sends in the Warning header. */
      readonly warnings?: ReadonlyArray<string> }
  | { readonly type: "list"; readonly id: number; readonly resourceVersion: string
      readonly items: ReadonlyArray<ApiObject>; readonly warnings?: ReadonlyArray<string> }
  | { readonly type: "status"; readonly id: number; readonly status: Status; readonly warnings?: ReadonlyArray<string> }
  /** A watch was accepted; events follow. */
  | { readonly type: "watching"; readonly id: number }
  | { readonly type: "event"; readonly id: number; readonly event: WatchFrameEvent }
  /** The watch ended: it timed out, the server is shutting down, or the watcher was too slow. */
  | { readonly type: "watchClosed"; readonly id: number }
