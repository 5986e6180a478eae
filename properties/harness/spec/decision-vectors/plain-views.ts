/** Some views compute their fields on demand. This gives them as plain data for a vector, and builds them from that. */
import type { View as ReplicasView } from "#model/controllers/replica-set/rules.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type Labelled, nodeOf } from "#model/scheduler/fit.ts"
import { selectsNamespaces } from "#model/scheduler/namespaces.ts"
import type { Capacity } from "#model/scheduler/storage-capacity.ts"
import { Cluster, type Storage, type View as SchedulerView } from "#model/scheduler/view.ts"

export interface PlainForm<View = never, Plain = never> {
  /** `evaluate` applies the rules to a view, which shows the parts that they read. */
  readonly toPlain: (view: View, evaluate: (view: View) => void) => unknown
  readonly toView: (plain: Plain) => unknown
}

type PlainReplicas = Omit<ReplicasView, "crowd"> & { readonly crowd?: Readonly<Record<string, number>> | undefined }

const replicas: PlainForm<ReplicasView, PlainReplicas> = {
  toPlain: (view): PlainReplicas => {
    const crowdOf = view.crowd()
    return { ...view, crowd: crowdOf && Object.fromEntries(view.cached.pods.map((pod) => [nodeOf(pod), crowdOf(pod)])) }
  },
  toView: ({ crowd, ...rest }): ReplicasView => ({ ...rest, crowd: () => crowd && ((pod) => crowd[nodeOf(pod)] ?? 0) })
}

interface PlainStorage {
  /** By "RESOURCE/KEY". */
  readonly versions: Record<string, ReadonlyArray<unknown>>
  readonly attachmentsOn: Record<string, number>
  /** By the name of a StorageClass. */
  capacityOf?: Readonly<Record<string, Capacity>>
}

interface PlainCycle extends Omit<SchedulerView, "budgets" | "cluster" | "nominatedTo" | "storage"> {
  readonly cluster: {
    readonly nodes: ReadonlyArray<Node>
    readonly pods: ReadonlyArray<Pod>
    readonly namespaces?: Readonly<Record<string, Labelled["metadata"]>>
  }
  readonly nominatedTo: Readonly<Record<string, ReadonlyArray<Pod>>>
  readonly storage: PlainStorage
  readonly budgets: ReturnType<SchedulerView["budgets"]>
}

const recording = (storage: Storage, read: PlainStorage): Storage => ({
  versions: (resource, key) => (read.versions[`${resource}/${key}`] = storage.versions(resource, key)),
  attachmentsOn: (node) => (read.attachmentsOn[node] = storage.attachmentsOn(node)),
  capacityOf: (storageClass) => {
    const capacity = storage.capacityOf?.(storageClass)
    if (capacity !== undefined) read.capacityOf = { ...read.capacityOf, [storageClass.metadata.name]: capacity }
    return capacity
  }
})

const namespacesOf = (cluster: Cluster, pods: ReadonlyArray<Pod>): Pick<PlainCycle["cluster"], "namespaces"> => {
  if (!pods.some(selectsNamespaces)) return {}
  const names = pods.map(({ metadata }) => metadata.namespace)
  const entries = names.map((name) => [name, { labels: cluster.namespace(name)?.metadata.labels ?? {} }] as const)
  return { namespaces: Object.fromEntries(entries) }
}

const cycle: PlainForm<SchedulerView, PlainCycle> = {
  toPlain: (view, evaluate): PlainCycle => {
    const { nodes, placed, unbound } = view.cluster
    const storage: PlainStorage = { versions: {}, attachmentsOn: {} }
    evaluate({ ...view, storage: recording(view.storage, storage) })
    const counted = placed.map(({ pod }) => pod)
    const waiting = unbound.filter((pod) => counted.every(({ metadata }) => metadata.uid !== pod.metadata.uid))
    const nominatedTo = Object.fromEntries(nodes.map(({ metadata: { name } }) => [name, view.nominatedTo(name)]))
    return {
      ...view,
      cluster: {
        nodes,
        pods: [...counted, ...waiting],
        ...namespacesOf(view.cluster, [view.pod, ...counted, ...waiting])
      },
      nominatedTo,
      storage,
      budgets: view.budgets()
    }
  },
  toView: ({ budgets, cluster: { namespaces, nodes, pods }, nominatedTo, storage, ...rest }): SchedulerView => ({
    ...rest,
    cluster: new Cluster({
      namespaces: { named: (name) => ({ metadata: namespaces?.[name] ?? {} }) },
      nodes: { all: () => nodes, named: (name) => nodes.find(({ metadata }) => metadata.name === name) },
      pods: { all: () => pods, by: (_, name) => pods.filter((pod) => nodeOf(pod) === name) }
    }),
    nominatedTo: (node) => nominatedTo[node] ?? [],
    storage: {
      versions: (resource, key) => (storage.versions[`${resource}/${key}`] ?? [undefined]) as never,
      attachmentsOn: (node) => storage.attachmentsOn[node] ?? 0,
      capacityOf: ({ metadata }) => storage.capacityOf?.[metadata.name]
    },
    budgets: () => budgets
  })
}

const forms: Readonly<Record<string, PlainForm>> = {
  scheduler: cycle,
  "replicaset-controller": replicas,
  "replication-controller": replicas
} as never

export const plainFormOf = (name: string): PlainForm =>
  forms[name] ?? { toPlain: (view) => view, toView: (plain) => plain }
