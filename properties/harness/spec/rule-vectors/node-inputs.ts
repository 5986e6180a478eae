/** Inputs for the scheduler plugins that compare a pod with one node: names, taints, labels, ports and resources. */
import type { Node } from "#model/objects/node.ts"
import type { GivenContainer, NodeSelectorTerm, Pod, Toleration } from "#model/objects/pod.ts"
import { container, node, pod, type PodSpec, sidecar } from "#harness/spec/rule-vectors/objects.ts"
import type { Inputs, Random } from "#harness/spec/rule-vectors/rule-file.ts"

export interface Cluster {
  readonly pod: Pod
  readonly nodes: ReadonlyArray<Node>
  /** The pods that are bound to the nodes. */
  readonly pods: ReadonlyArray<Pod>
}
const cluster = (spec: PodSpec, nodes: ReadonlyArray<Node>, pods: ReadonlyArray<Pod> = []): Cluster =>
  ({ pod: pod("new", spec), nodes, pods })
const named = (i: number): string => `node-${i + 1}`

const bare = [node("node-1"), node("node-2")]
export const nodeNames: Inputs<Cluster> = {
  chosen: {
    "no nodeName": cluster({}, bare),
    "the name of one node": cluster({ nodeName: "node-2" }, bare),
    "a prefix of the nodes' names": cluster({ nodeName: "node" }, bare)
  }
}

const cordon = "node.kubernetes.io/unschedulable"
const cordoned = (...tolerations: ReadonlyArray<Toleration>): Cluster =>
  cluster({ tolerations }, [node("open"), node("cordoned", undefined, { unschedulable: true })])
export const cordons: Inputs<Cluster> = {
  chosen: {
    "no toleration": cordoned(),
    "a toleration of the unschedulable taint": cordoned({ key: cordon, operator: "Exists", effect: "NoSchedule" }),
    "a toleration of every taint": cordoned({ operator: "Exists" }),
    "a toleration with another effect": cordoned({ key: cordon, operator: "Exists", effect: "NoExecute" }),
    "a toleration of the empty value": cordoned({ key: cordon, operator: "Equal" }),
    "a toleration of another value": cordoned({ key: cordon, operator: "Equal", value: "true" })
  }
}

const effects = ["NoSchedule", "PreferNoSchedule", "NoExecute"] as const
const tainted = (...tolerations: ReadonlyArray<Toleration>): Cluster => cluster({ tolerations }, [
  node("untainted"),
  ...effects.map((effect) => node(effect.toLowerCase(), undefined, { taints: [{ key: "a", value: "1", effect }] })),
  node("three-soft", undefined, { taints: ["a", "b", "c"].map((key) => ({ key, value: "1", effect: effects[1] })) })
])
const anyTaints = (random: Random, among: ReadonlyArray<string>): object => ({
  taints: ["a", "b", "c"].filter(() => random.chance(0.5))
    .map((key) => ({ key, value: random.pick(["1", "2"]), effect: random.pick(among) }))
})
const anyTolerations = (random: Random): ReadonlyArray<Toleration> => random.list(0, 3, () => ({
  key: random.pick(["a", "b", "c"]), ...random.chance(0.5) && { effect: random.pick(effects) },
  ...random.chance(0.5) ? { operator: "Exists" } : { operator: "Equal", value: random.pick(["1", "2"]) }
}))
export const taints = (among: ReadonlyArray<string>): Inputs<Cluster> => ({
  chosen: {
    "no toleration": tainted(),
    "an empty key with Exists tolerates every taint": tainted({ operator: "Exists" }),
    "an empty effect matches every effect": tainted({ key: "a", operator: "Exists" }),
    "a toleration of one effect": tainted({ key: "a", operator: "Exists", effect: "NoExecute" }),
    "the default operator is Equal": tainted({ key: "a", value: "1" }),
    "a toleration of another value": tainted({ key: "a", operator: "Equal", value: "2" })
  },
  generated: [20, (random) => cluster({ tolerations: anyTolerations(random) },
    random.list(2, 4, (i) => node(named(i), undefined, anyTaints(random, among))))]
})

const labelled = [node("unlabelled"), node("ssd-8", { disk: "ssd", cores: "8" }),
  node("hdd-16", { disk: "hdd", cores: "16" }), node("ssd-many", { disk: "ssd", cores: "many" })]
type Expression = NonNullable<NodeSelectorTerm["matchExpressions"]>[number]
const is = (key: string, operator: Expression["operator"], ...values: ReadonlyArray<string>): Expression =>
  ({ key, operator, ...values.length > 0 && { values } })
const term = (...matchExpressions: ReadonlyArray<Expression>): NodeSelectorTerm => ({ matchExpressions })
const requires = (...nodeSelectorTerms: ReadonlyArray<NodeSelectorTerm>): PodSpec =>
  ({ affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } })
const prefers = (...terms: ReadonlyArray<readonly [number, NodeSelectorTerm]>): PodSpec => ({
  affinity: { nodeAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: terms.map(([weight, preference]) => ({ weight, preference }))
  } }
})
const [ssd, large] = [is("disk", "In", "ssd"), is("cores", "Gt", "8")]
const anyTerm = (random: Random): NodeSelectorTerm => term(...random.list(1, 2, () => random.pick([
  ssd, is("disk", "In", "ssd", "hdd"), is("disk", "NotIn", "hdd"), is("disk", "Exists"), is("cores", "DoesNotExist"),
  large, is("cores", "Lt", "16")])))
const anyLabelled = (random: Random): ReadonlyArray<Node> => random.list(2, 4, (i) => node(named(i),
  { disk: random.pick(["ssd", "hdd", undefined]), cores: random.pick(["4", "8", "16", undefined]) }))

export const requiredNodeAffinity: Inputs<Cluster> = {
  chosen: {
    "no selector": cluster({}, labelled),
    "a nodeSelector needs all its labels": cluster({ nodeSelector: { disk: "ssd", cores: "8" } }, labelled),
    "NotIn matches a node without the label": cluster(requires(term(is("disk", "NotIn", "ssd"))), labelled),
    "Gt compares integers strictly": cluster(requires(term(large)), labelled),
    "Lt compares integers strictly": cluster(requires(term(is("cores", "Lt", "16"))), labelled),
    "a term needs all its expressions": cluster(requires(term(ssd, large)), labelled),
    "one of several terms is enough": cluster(requires(term(ssd), term(large)), labelled),
    "an empty term matches no node": cluster(requires({}), labelled),
    "matchFields selects by name": cluster(requires({ matchFields: [is("metadata.name", "In", "ssd-8")] }), labelled),
    "both nodeSelector and affinity must match":
      cluster({ nodeSelector: { disk: "ssd" }, ...requires(term(is("cores", "Gt", "4"))) }, labelled),
    "a preference rejects no node": cluster(prefers([100, term(ssd)]), labelled)
  },
  generated: [20, (random) => cluster(requires(...random.list(1, 2, () => anyTerm(random))), anyLabelled(random))]
}
export const preferredNodeAffinity: Inputs<Cluster> = {
  chosen: {
    "no preference": cluster({}, labelled),
    "the highest sum scores 100, whatever its weight": cluster(prefers([1, term(ssd)]), labelled),
    "scores are rounded down": cluster(prefers([2, term(ssd)], [3, term(large)]), labelled),
    "weights add up": cluster(prefers([10, term(ssd)], [30, term(is("disk", "Exists"))]), labelled),
    "no node matches": cluster(prefers([50, term(is("disk", "In", "tape"))]), labelled)
  },
  generated: [20, (random) => cluster(
    prefers(...random.list(1, 3, () => [random.between(1, 100), anyTerm(random)] as const)), anyLabelled(random))]
}

type Port = Partial<NonNullable<GivenContainer["ports"]>[number]>
const listening = (port: Port): Partial<GivenContainer> =>
  ({ ports: [{ containerPort: 80, protocol: "TCP", ...port }] })
const onPort = (port: Port): PodSpec => ({ containers: [container(listening(port))] })
const beside = (own: PodSpec, other: PodSpec): Cluster =>
  cluster(own, bare, [pod("other", { ...other, nodeName: "node-1" })])
const http = { hostPort: 80 }
const anyPort = (random: Random): PodSpec => onPort({ hostPort: random.pick([80, 80, 443]),
  protocol: random.pick(["TCP", "TCP", "UDP"]), hostIP: random.pick(["0.0.0.0", "10.0.0.1", "10.0.0.2"]) })
export const ports: Inputs<Cluster> = {
  chosen: {
    "the same host port": beside(onPort(http), onPort(http)),
    "the same container port without a host port": beside(onPort({}), onPort({})),
    "another protocol": beside(onPort(http), onPort({ ...http, protocol: "UDP" })),
    "another address": beside(onPort({ ...http, hostIP: "10.0.0.1" }), onPort({ ...http, hostIP: "10.0.0.2" })),
    "an absent address means every address": beside(onPort({ ...http, hostIP: "10.0.0.1" }), onPort(http)),
    "a sidecar keeps its port": beside(onPort(http), { initContainers: [sidecar(listening(http))] }),
    "an init container does not keep its port":
      beside(onPort(http), { initContainers: [container({ name: "init", ...listening(http) })] })
  },
  generated: [15, (random) => cluster(anyPort(random), bare,
    random.list(1, 3, (i) => pod(`other-${i + 1}`, { ...anyPort(random), nodeName: named(random.between(0, 1)) })))]
}

type Requests = Readonly<Record<string, string>>
const gpu = "example.com/gpu"
const requesting = (requests: Requests): Partial<GivenContainer> =>
  ({ resources: { requests, ...gpu in requests && { limits: { [gpu]: requests[gpu]! } } } })
const uses = (requests: Requests): PodSpec => ({ containers: [container(requesting(requests))] })
const capacity = (cpu: string, memory: string, more: Requests = {}): object =>
  ({ allocatable: { cpu, memory, pods: "110", ...more } })
/** Four nodes of 2 CPUs and 4Gi, of which "half" has 1 CPU and 1Gi left. */
const sized = (spec: PodSpec): Cluster => cluster(spec,
  [node("empty", undefined, {}, capacity("2", "4Gi", { [gpu]: "1" })),
    node("half", undefined, {}, capacity("2", "4Gi")),
    node("one-pod", undefined, {}, capacity("2", "4Gi", { pods: "1" })),
    node("overcommitted", undefined, {}, capacity("2", "4Gi"))],
  [pod("a", { ...uses({ cpu: "1", memory: "3Gi" }), nodeName: "half" }), pod("b", { nodeName: "one-pod" }),
    pod("c", { ...uses({ cpu: "3", memory: "1Gi" }), nodeName: "overcommitted" })])
const anyRequests = (random: Random): PodSpec =>
  uses({ cpu: `${random.between(1, 15) * 100 + 50}m`, memory: `${random.between(1, 11) * 250}Mi` })
const anyCapacity = (random: Random): object =>
  capacity(random.pick(["1", "2", "4"]), random.pick(["2Gi", "4Gi", "8Gi"]))
const anyPods = (random: Random, nodes: ReadonlyArray<Node>): ReadonlyArray<Pod> => random.list(0, 3, (i) =>
  pod(`other-${i + 1}`, { ...anyRequests(random), nodeName: random.pick(nodes).metadata.name }))
const init = (cpu: string): GivenContainer => container({ name: "init", ...requesting({ cpu }) })
export const resources: Inputs<Cluster> = {
  chosen: {
    "no requests": sized({}),
    "exactly the remaining resources": sized(uses({ cpu: "1", memory: "1Gi" })),
    "one millicore more": sized(uses({ cpu: "1001m", memory: "1Gi" })),
    "one byte more": sized(uses({ cpu: "1", memory: "1073741825" })),
    "too much of both": sized(uses({ cpu: "1500m", memory: "2Gi" })),
    "only memory": sized(uses({ memory: "512Mi" })),
    "an extended resource": sized(uses({ cpu: "100m", [gpu]: "1" })),
    "containers add up": sized({ containers: ["a", "b"].map((name) =>
      container({ name, ...requesting({ cpu: "600m" }) })) }),
    "an init container counts if it is the largest":
      sized({ ...uses({ cpu: "600m" }), initContainers: [init("1100m")] }),
    "an init container does not add to the containers":
      sized({ ...uses({ cpu: "600m" }), initContainers: [init("1")] }),
    "a sidecar adds to the containers":
      sized({ ...uses({ cpu: "600m" }), initContainers: [sidecar(requesting({ cpu: "600m" }))] }),
    "a sidecar adds to a later init container":
      sized({ ...uses({ cpu: "100m" }), initContainers: [sidecar(requesting({ cpu: "600m" })), init("600m")] }),
    "overhead adds to the requests": sized({ ...uses({ cpu: "1" }), overhead: { cpu: "100m" } })
  },
  generated: [20, (random) => {
    const nodes = random.list(2, 3, (i) => node(named(i), undefined, {}, anyCapacity(random)))
    return cluster(anyRequests(random), nodes, anyPods(random, nodes))
  }]
}

const mb = 1024 * 1024
const holding = (name: string, sizes_mb: Readonly<Record<string, number>>): Node => node(name, undefined, {},
  { images: Object.entries(sizes_mb).map(([image, size_mb]) => ({ names: [image], sizeBytes: size_mb * mb })) })
const running = (...images: ReadonlyArray<string>): PodSpec =>
  ({ containers: images.map((image, i) => container({ name: `c${i + 1}`, image })) })
const onOneOfTwo = (size_mb: number, spec: PodSpec = running("app:1"), image = "app:1"): Cluster =>
  cluster(spec, [holding("with", { [image]: size_mb }), holding("without", {})])
export const images: Inputs<Cluster> = {
  chosen: {
    "23 MiB after scaling scores 0": onOneOfTwo(46),
    "1000 MiB after scaling scores 100": onOneOfTwo(2_000),
    "just below the upper threshold": onOneOfTwo(1_999),
    "above the upper threshold": onOneOfTwo(5_000),
    "each container raises the upper threshold": onOneOfTwo(2_000, running("app:1", "tool:1")),
    "init containers count": onOneOfTwo(2_000, { ...running("tool:1"), initContainers: [container({ name: "init" })] }),
    "an image without a tag means latest": onOneOfTwo(1_000, running("app"), "app:latest"),
    "another tag does not count": onOneOfTwo(1_000, running("app:2"))
  },
  generated: [15, (random) => {
    const sizes = ["app:1", "db:1", "tool:1"].map((image) => [image, random.between(20, 1_500)] as const)
    return cluster(running(...sizes.slice(0, random.between(1, 3)).map(([image]) => image)),
      random.list(2, 4, (i) => holding(named(i), Object.fromEntries(sizes.filter(() => random.chance(0.6))))))
  }]
}

const alike = (i: number, spec: object = {}): Node => node(named(i), undefined, spec, capacity("2", "4Gi"))
const small = uses({ cpu: "500m", memory: "1Gi" })
/** Inputs for a whole scheduling cycle. */
export const cycles: Inputs<Cluster> = {
  chosen: {
    "equal nodes tie": cluster(small, [alike(0), alike(1), alike(2)]),
    "the emptier nodes tie":
      cluster(small, [alike(0), alike(1), alike(2)], [pod("other", { ...small, nodeName: "node-1" })]),
    "no node is feasible": cluster(uses({ cpu: "3" }), [alike(0), alike(1)]),
    "a taint outweighs a preference": cluster(
      { ...small, ...prefers([100, { matchFields: [is("metadata.name", "In", "node-1")] }]) },
      [alike(0, { taints: [{ key: "a", effect: "PreferNoSchedule" }] }), alike(1)])
  },
  generated: [25, (random) => {
    const nodes = anyLabelled(random).map(({ metadata }) => node(metadata.name, metadata.labels,
      anyTaints(random, [...effects, effects[1], effects[1]]), anyCapacity(random)))
    return cluster({ ...anyRequests(random), tolerations: anyTolerations(random),
      ...prefers([random.between(1, 100), anyTerm(random)]) }, nodes, anyPods(random, nodes))
  }]
}
