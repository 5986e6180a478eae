/** What the pods of some manifests need from nodes: capacity and labels. The manifests are not yet validated. */
import { locate } from "#model/kinds/catalogue.ts"
import { platformLabels } from "#model/limits/kubelet.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"
import type { NodeSelectorTerm, PodSpec } from "#model/objects/pod.ts"
import { amount } from "#model/objects/quantity.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"

type Labels = Readonly<Record<string, string>>

export interface Demand {
  readonly object: ManifestObject
  readonly isDaemon: boolean
  /** The most that it or its autoscaler asks for. */
  readonly replicas: number
  /** The most pods at one time, a rollout's surge included. */
  readonly pods: number
  readonly requests: Readonly<Record<string, number>>
  /** A node must match one of these. Empty if any node will do. */
  readonly terms: ReadonlyArray<NodeSelectorTerm>
}

export const fieldOf = (value: unknown, path: string): unknown =>
  path.split(".").reduce<unknown>((inner, key) => (inner as Record<string, unknown> | null | undefined)?.[key], value)

const podSpecPaths = new Map([["Pod", "spec"], ["CronJob", "spec.jobTemplate.spec.template.spec"],
  ...["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "Job"].map((kind) =>
    [kind, "spec.template.spec"] as const)])

const peakReplicas = (object: ManifestObject, all: ReadonlyArray<ManifestObject>): number => {
  const maxima = all.filter((one) => one.kind === "HorizontalPodAutoscaler" &&
    fieldOf(one, "spec.scaleTargetRef.name") === object.metadata.name).map((one) => fieldOf(one, "spec.maxReplicas"))
  const counts = ["spec.replicas", "spec.parallelism", "spec.jobTemplate.spec.parallelism"]
    .map((path) => fieldOf(object, path))
  return Math.max(1, ...[...counts, ...maxima].filter((one) => typeof one === "number"))
}

const peakPods = (object: ManifestObject, replicas: number): number => {
  if (object.kind === "DaemonSet") return fieldOf(object, "spec.updateStrategy.rollingUpdate.maxSurge") ? 2 : 1
  if (object.kind !== "Deployment") return replicas
  const surge = String(fieldOf(object, "spec.strategy.rollingUpdate.maxSurge") ?? "25%")
  return replicas + (Math.ceil(parseInt(surge) * (surge.endsWith("%") ? replicas / 100 : 1)) || 0)
}

/** An upper bound: init containers count as if they kept running. A limit stands for an absent request. */
const requestsOf = ({ containers, initContainers, resources: ofPod }: PodSpec): Demand["requests"] => {
  const sum = new Map([["pods", 1]])
  for (const { resources } of [...containers, ...initContainers ?? []]) {
    for (const [name, text] of Object.entries({ ...resources?.limits, ...resources?.requests })) {
      sum.set(name, (sum.get(name) ?? 0) + amount(name, String(text)))
    }
  }
  for (const [name, text] of Object.entries({ ...ofPod?.limits, ...ofPod?.requests })) {
    if (ofPod?.requests?.[name] !== undefined || !sum.has(name)) sum.set(name, amount(name, String(text)))
  }
  return Object.fromEntries(sum)
}

const termsOf = ({ affinity, nodeSelector }: PodSpec): Demand["terms"] => {
  const selected = Object.entries(nodeSelector ?? {}).map(([key, value]) => ({ key, operator: "In", values: [value] }))
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [{}]
  return terms.map(({ matchExpressions }) => ({
    matchExpressions: [...selected, ...matchExpressions ?? []].map(({ key, operator, values }) =>
      ({ key, operator, values: (values ?? []).map(String) }))
  })).filter(({ matchExpressions }) => matchExpressions.length > 0) as Demand["terms"]
}

/** The pod spec of an object that runs pods. Nothing has been validated yet. */
export const podSpecOf = (object: ManifestObject): unknown =>
  podSpecPaths.has(object.kind) ? fieldOf(object, podSpecPaths.get(object.kind)!) : undefined

export const demandsOf = (objects: ReadonlyArray<ManifestObject>): ReadonlyArray<Demand> =>
  objects.filter((one) => podSpecPaths.has(one.kind) && locate(one.apiVersion, one.kind)).flatMap((object) => {
    try {
      const spec = podSpecOf(object) as PodSpec
      const replicas = peakReplicas(object, objects)
      const [pods, isDaemon] = [peakPods(object, replicas), object.kind === "DaemonSet"]
      return [{ object, isDaemon, replicas, pods, requests: requestsOf(spec), terms: termsOf(spec) }]
    } catch {
      // The object is malformed, which the API server reports in its own words.
      return []
    }
  })

const [Gi, headroom] = [2 ** 30, 1.25]
const powerOfTwo = (least: number): number => 2 ** Math.ceil(Math.log2(least))

/** The capacity with which the pods fit on `nodes` nodes. Pods that select nodes may all have to share one. */
export const capacityFor = (demands: ReadonlyArray<Demand>, nodes: number): Labels => {
  const needed = (name: string): number => {
    const each = demands.map(({ requests }) => requests[name] ?? 0)
    return demands.reduce((sum, { isDaemon, pods, terms }, i) =>
      sum + each[i]! * pods / (isDaemon || terms.length > 0 ? 1 : nodes), Math.max(0, ...each))
  }
  const names = new Set(demands.flatMap(({ requests }) => Object.keys(requests)))
  return {
    ...Object.fromEntries([...names].map((name) => [name, String(Math.ceil(needed(name) * headroom))])),
    cpu: String(powerOfTwo(Math.max(4, needed("cpu") * headroom / 1000))),
    memory: `${powerOfTwo(Math.max(16, needed("memory") * headroom / Gi))}Gi`,
    pods: String(Math.min(250, Math.max(110, Math.ceil(needed("pods")))))
  }
}

/** The zones that the pods select by name. */
export const zonesFor = (demands: ReadonlyArray<Demand>): ReadonlyArray<string> =>
  [...new Set(demands.flatMap(({ terms }) => terms.flatMap(({ matchExpressions = [] }) =>
    matchExpressions.flatMap(({ key, operator, values = [] }) => key === zoneLabel && operator === "In" ? values : []))
  ))]

const isOfOneNode = (key: string): boolean => key === zoneLabel || key === "kubernetes.io/hostname"

const admits = (labels: Labels, { terms }: Demand): boolean => terms.some(({ matchExpressions = [] }) =>
  matchExpressions.every((one) =>
    isOfOneNode(one.key) || matchesTerm({ matchExpressions: [one] }, { ...platformLabels, ...labels }, "")))

const labelsFor = ({ matchExpressions = [] }: NodeSelectorTerm): Labels => Object.fromEntries(
  matchExpressions.flatMap(({ key, operator, values: [first = "true"] = [] }) => {
    if (key.endsWith("kubernetes.io/os") && first !== "windows") return []
    const value = operator === "Gt" ? String(Number(first) + 1) : operator === "Lt" ? String(Number(first) - 1) : first
    const isAbsent = operator === "NotIn" || operator === "DoesNotExist"
    return isAbsent || isOfOneNode(key) ? [] : [[key, value]]
  }))

const systemOf = (labels: Labels): string => labels["kubernetes.io/os"] ?? labels["beta.kubernetes.io/os"] ?? "linux"

/** Sets of labels such that each workload matches one. A DaemonSet gets no set of its own. */
export const labelSetsFor = (demands: ReadonlyArray<Demand>): ReadonlyArray<Labels> => {
  const pools = [{ labels: {} as Labels, users: [] as ReadonlyArray<Demand> }]
  for (const demand of demands.toSorted((a, b) => Number(a.isDaemon) - Number(b.isDaemon))) {
    const joins = (pool: typeof pools[number]): boolean => {
      const users = [...pool.users, demand]
      const labels = [pool.labels, ...demand.terms.map((term) => ({ ...pool.labels, ...labelsFor(term) }))]
        // Many charts have a DaemonSet for each operating system, whether the cluster has such nodes or not.
        .filter((candidate) => !demand.isDaemon || systemOf(candidate) === systemOf(pool.labels))
        .find((candidate) => users.every((user) => admits(candidate, user)))
      if (labels !== undefined) Object.assign(pool, { labels, users })
      return labels !== undefined
    }
    const fresh = { labels: {}, users: [] }
    if (!pools.some(joins) && !demand.isDaemon && joins(fresh)) pools.push(fresh)
  }
  return pools.map(({ labels }) => labels)
}
