/**
 * The kinds that recordings of real clusters contain and that the simulated API server does not serve. The checker, the
 * history and the recorder derive from this table and model/kinds.ts. A kind moves there when the API server stores it.
 * For a kind in neither table, such as a custom resource, only the rules for all objects are checked.
 *
 * Source: discovery of a kube-apiserver 1.36.3; PrepareForCreate and PrepareForUpdate of each kind's strategy in
 * kubernetes pkg/registry, apiserver registry/rest/create.go and update.go, v1.36 (generations).
 */
import {
  apiVersionOf, type Generations, isResource, kinds, type Kind, type Objects, type Resource, resources
} from "#model/kinds.ts"
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"

export interface ObservedKind {
  readonly group: string
  readonly version: string
  readonly kind: string
  readonly namespaced: boolean
  readonly generations: Generations
  /** The chart of its committed versions. */
  readonly chart: string
  /** Name of its schema in objects/schemas.json. */
  readonly schema: string
}

type Namespaced<S extends keyof Schemas> = Replace<Schemas[S], { readonly metadata: NamespacedMeta }>
/** An object with a spec, a status and a generation. */
type Counted<S extends keyof Schemas> = Replace<
  With<Schemas[S], Extract<"spec" | "status", keyof Schemas[S]>>,
  { readonly metadata: With<NamespacedMeta, "generation"> }>

/** As a real API server returns them, by resource. */
export interface ObservedObjects {
  readonly statefulsets: Objects["statefulsets"]
  readonly daemonsets: Objects["daemonsets"]
  readonly controllerrevisions: Objects["controllerrevisions"]
  readonly cronjobs: Objects["cronjobs"]
  readonly endpoints: Namespaced<"io.k8s.api.core.v1.Endpoints">
  readonly events: Namespaced<"io.k8s.api.events.v1.Event">
  readonly replicationcontrollers: Objects["replicationcontrollers"]
  readonly horizontalpodautoscalers: Objects["horizontalpodautoscalers"]
  readonly deviceclasses: Objects["deviceclasses"]
  readonly resourceclaims: Objects["resourceclaims"]
  readonly resourceclaimtemplates: Objects["resourceclaimtemplates"]
  readonly resourceslices: Objects["resourceslices"]
  readonly ingresses: Counted<"io.k8s.api.networking.v1.Ingress">
  readonly networkpolicies: Counted<"io.k8s.api.networking.v1.NetworkPolicy">
}
export type ObservedResource = keyof ObservedObjects

/** The objects of both tables. */
export type AnyObjects = Objects & Omit<ObservedObjects, Resource>
export type AnyResource = Resource | ObservedResource

const row = (
  apiVersion: string, kind: string, generations: Generations, more: Partial<ObservedKind> = {}
): ObservedKind => {
  const [version, group] = apiVersion.split("/").toReversed()
  const source = (group ?? "core").split(".")[0]!
  return {
    group: group ?? "", version: version!, kind, namespaced: true, generations, chart: "api-server.object",
    schema: `io.k8s.api.${source}.${version!}.${kind}`, ...more
  }
}

export const observedKinds: { readonly [R in ObservedResource]: ObservedKind } = {
  statefulsets: row("apps/v1", "StatefulSet", "spec", { chart: "stateful-set.statefulSet" }),
  daemonsets: row("apps/v1", "DaemonSet", "spec", { chart: "daemon-set.daemonSet" }),
  controllerrevisions: row("apps/v1", "ControllerRevision", "given"),
  cronjobs: row("batch/v1", "CronJob", "spec"),
  endpoints: row("v1", "Endpoints", "given"),
  events: row("events.k8s.io/v1", "Event", "given"),
  replicationcontrollers: row("v1", "ReplicationController", "spec"),
  horizontalpodautoscalers: row("autoscaling/v2", "HorizontalPodAutoscaler", "given"),
  deviceclasses: kinds.deviceclasses,
  resourceclaims: kinds.resourceclaims,
  resourceclaimtemplates: kinds.resourceclaimtemplates,
  resourceslices: kinds.resourceslices,
  ingresses: row("networking.k8s.io/v1", "Ingress", "spec"),
  networkpolicies: row("networking.k8s.io/v1", "NetworkPolicy", "spec")
}

export const observedResources = Object.keys(observedKinds) as ReadonlyArray<ObservedResource>
const isObserved = (text: string): text is ObservedResource => Object.hasOwn(observedKinds, text)
/** The history does not keep these, because they are numerous and no property reads them. */
const unkept = ["endpoints", "events"] as const satisfies ReadonlyArray<ObservedResource>
type Unkept = (typeof unkept)[number]
export type KeptResource = Exclude<AnyResource, Unkept>
export const keptResources = [...resources, ...observedResources]
  .filter((resource): resource is KeptResource => !(unkept as ReadonlyArray<AnyResource>).includes(resource))

/** Undefined for an unknown kind. */
export const kindOf = (resource: string): Kind | ObservedKind | undefined =>
  isResource(resource) ? kinds[resource] : isObserved(resource) ? observedKinds[resource] : undefined

/** The chart that checks the committed versions of the resource's objects. */
export const chartOf = (resource: string): string => kindOf(resource)?.chart ?? "api-server.object"

/** Undefined for an unknown kind, whose generation is not checked. */
export const generationsOf = (resource: string): Generations | undefined => kindOf(resource)?.generations

const byKind = new Map<string, AnyResource>([...resources, ...observedResources].map((resource) => {
  const kind = kindOf(resource)!
  return [`${apiVersionOf(kind)}/${kind.kind}`, resource]
}))
// Events are one kind under two groups.
byKind.set("v1/Event", "events")
/** Returns "deployments" for "apps/v1" and "Deployment". */
export const anyResourceOf = (apiVersion: string, kind: string): AnyResource | undefined =>
  byKind.get(`${apiVersion}/${kind}`)
