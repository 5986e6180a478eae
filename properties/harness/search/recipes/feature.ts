/** A feature is one thing that a user may write in a manifest, such as a probe, a rollout strategy or a quota. */
import * as fc from "fast-check"
import type { Disturbance } from "#model/events/assumptions.ts"

export type Fields = Readonly<Record<string, unknown>>

export const workloadKinds = [
  "Deployment",
  "Pod",
  "StatefulSet",
  "Job",
  "DaemonSet",
  "CronJob",
  "ReplicaSet",
  "ReplicationController"
] as const
export type WorkloadKind = (typeof workloadKinds)[number]

export const scalable: ReadonlyArray<WorkloadKind> = [
  "Deployment",
  "StatefulSet",
  "ReplicaSet",
  "ReplicationController"
]
export const rolling: ReadonlyArray<WorkloadKind> = ["Deployment", "StatefulSet", "DaemonSet"]
export const batch: ReadonlyArray<WorkloadKind> = ["Job", "CronJob"]

/** Every generated scenario has a workload of this name, whose pods have these labels. */
export const web = "web"
export const webLabels = { app: web }
/** The name of the second workload, and of the feature that adds it. */
export const peer = "peer"

/** What a feature adds to each part of a scenario. */
export interface Fragment {
  /** The workload's `metadata` and `spec`. */
  readonly metadata?: Fields
  readonly spec?: Fields
  /** The `spec` of a Job, or of a CronJob's template. */
  readonly job?: Fields
  /** The `metadata` and `spec` of the pods, and their main container. */
  readonly podMetadata?: Fields
  readonly pod?: Fields
  readonly container?: Fields
  /** Further objects. */
  readonly objects?: ReadonlyArray<Fields>
  /** By the target of a manifest, such as "service/web": a merge patch of what the other parts give it. */
  readonly patches?: Readonly<Record<string, Fields>>
  /** The group of nodes in the cluster's description. */
  readonly nodes?: Fields
  /** Further fields of that description. */
  readonly cluster?: Fields
  readonly namespace?: string
  /** The labels by which the workload selects its pods, if they are not all that it gives them. */
  readonly selector?: Fields
  /** The same for the second workload, with its kind and the time of its creation. */
  readonly peer?: Fragment
  readonly peerKind?: WorkloadKind
  readonly peerOrder?: "before" | "together" | "after"
}

/** An entry of the tables of features and of actions. */
export interface Entry<Value> {
  /** The workloads to which it applies (default: all). */
  readonly kinds?: ReadonlyArray<WorkloadKind>
  /** The features without which it has no effect. */
  readonly needs?: ReadonlyArray<string>
  /** The features with which it does more. A recipe gets each of them half of the time, if its workload allows it. */
  readonly goesWith?: ReadonlyArray<string>
  /** The faults and actions in it that an assumption may exclude. */
  readonly does?: ReadonlyArray<Disturbance>
  /** For a costly entry: the resource that a property must need to get it. */
  readonly onlyFor?: string
  /** For an entry that few properties need: the word that the source of a property must have to get it. */
  readonly onlyIfNamed?: string
  /** How often it is chosen, relative to the others (default: 1). */
  readonly weight?: number
  /** The fields and values that Kubernetes writes because of it. A property that reads them prefers this entry. */
  readonly causes?: string
  readonly values: (kind: WorkloadKind) => fc.Arbitrary<Value>
}

export type Features = Readonly<Record<string, Entry<Fragment>>>

type Some<Value> = ReadonlyArray<Value | fc.Arbitrary<Value>>

/** One of the values, each of which may be an arbitrary. */
export const oneOf = <Value>(...values: Some<Value>): fc.Arbitrary<Value> =>
  fc.oneof(...values.map((value) => (value instanceof fc.Arbitrary ? value : fc.constant(value))))

/** An arbitrary of the value, in which each nested arbitrary is replaced by one of its values. */
export const filled = <Value>(value: unknown): fc.Arbitrary<Value> => {
  if (value instanceof fc.Arbitrary) return value.chain((chosen) => filled<Value>(chosen))
  if (Array.isArray(value)) return fc.tuple(...value.map((item) => filled(item))) as fc.Arbitrary<Value>
  if (typeof value !== "object" || value === null) return fc.constant(value as Value)
  const entries = Object.entries(value).map(([key, part]) => filled(part).map((chosen) => [key, chosen] as const))
  return fc.tuple(...entries).map((all) => Object.fromEntries(all.filter(([, part]) => part !== undefined)) as Value)
}

type Options = Omit<Entry<unknown>, "values">

/** `shape` is a fragment with nested arbitraries, or a function that returns one for a kind of workload. */
export const entry = <Value>(
  shape: object | ((kind: WorkloadKind) => object),
  options: Options = {}
): Entry<Value> => ({
  ...options,
  values: (kind) => filled<Value>(typeof shape === "function" ? shape(kind) : shape)
})

export const apiVersionOf = (kind: WorkloadKind): string => {
  if (kind === "Pod" || kind === "ReplicationController") return "v1"
  return batch.includes(kind) ? "batch/v1" : "apps/v1"
}

export const object = (apiVersion: string, kind: string, name: string, { metadata, ...rest }: Fields = {}): Fields => ({
  apiVersion,
  kind,
  metadata: { name, ...(metadata as Fields | undefined) },
  ...rest
})

/** A Deployment beside the main workload. */
export const deployment = (name: string, replicas: unknown, pod: Fields = {}, container: Fields = {}): Fields =>
  object("apps/v1", "Deployment", name, {
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { ...pod, containers: [{ name: "main", image: `${name}:1`, ...container }] }
      }
    }
  })

export const priorityClass = (name: string, value: unknown, rest: Fields = {}): Fields =>
  object("scheduling.k8s.io/v1", "PriorityClass", name, { value, ...rest })

export const finalizer = "example.com/keep"
export const hostname = "kubernetes.io/hostname"
export const zone = "topology.kubernetes.io/zone"
/** The label and the key of the taint that features and actions give to nodes. */
export const nodeLabel = { disk: "ssd" }
export const taintKey = "dedicated"
