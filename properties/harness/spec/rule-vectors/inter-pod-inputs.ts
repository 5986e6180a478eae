/** Inputs for the scheduler plugins that count pods by topology domain: topology spread and inter-pod affinity. */
import type { GivenPodSpec, Pod } from "#model/objects/pod.ts"
import type { Cluster } from "#harness/spec/rule-vectors/node-inputs.ts"
import { hostname, node, now, pod, type PodSpec, zone } from "#harness/spec/rule-vectors/objects.ts"
import type { Inputs, Random } from "#harness/spec/rule-vectors/rule-file.ts"

/** Two nodes in zone a, a tainted one in zone b, and one without a zone. */
const nodes = [
  node("a1", { [hostname]: "a1", [zone]: "a" }), node("a2", { [hostname]: "a2", [zone]: "a" }),
  node("b1", { [hostname]: "b1", [zone]: "b" }, { taints: [{ key: "dedicated", effect: "NoSchedule" }] }),
  node("x1", { [hostname]: "x1" })
]
type Other = (name: string) => Pod
const on = (nodeName: string, app = "web", spec: PodSpec = {}, metadata: object = {}): Other => (name) =>
  pod(name, { ...spec, nodeName }, { labels: { app }, ...metadata })
/** The new pod has the labels app=web and version=2. */
const cluster = (spec: PodSpec, ...others: ReadonlyArray<Other>): Cluster => ({
  pod: pod("new", spec, { labels: { app: "web", version: "2" } }), nodes,
  pods: others.map((other, i) => other(`other-${i + 1}`))
})
const anyNode = (random: Random): string => random.pick(nodes).metadata.name
const anyApp = (random: Random): string => random.pick(["web", "web", "db"])
const elsewhere = { namespace: "other" }

type Constraint = NonNullable<GivenPodSpec["topologySpreadConstraints"]>[number]
export const topologySpread = (whenUnsatisfiable: Constraint["whenUnsatisfiable"]): Inputs<Cluster> => {
  const spread = (...all: ReadonlyArray<Partial<Constraint>>): PodSpec => ({
    topologySpreadConstraints: all.map((fields) =>
      ({ maxSkew: 1, topologyKey: zone, whenUnsatisfiable, labelSelector: { matchLabels: { app: "web" } }, ...fields }))
  })
  const inZoneA = { nodeSelector: { [zone]: "a" } }
  const otherKind = whenUnsatisfiable === "DoNotSchedule" ? "ScheduleAnyway" : "DoNotSchedule"
  return {
    chosen: {
      "no pods yet": cluster(spread({})),
      "one pod in a zone": cluster(spread({}), on("a1")),
      "one pod in a zone, with maxSkew 2": cluster(spread({ maxSkew: 2 }), on("a1")),
      "one pod in each zone": cluster(spread({}), on("a1"), on("b1")),
      "by hostname": cluster(spread({ topologyKey: hostname }), on("a1"), on("a1"), on("b1")),
      "by zone and hostname": cluster(spread({}, { topologyKey: hostname }), on("a1"), on("b1")),
      "a selector that does not match the new pod":
        cluster(spread({ labelSelector: { matchLabels: { app: "db" } } }), on("a1", "db")),
      "pods of another namespace do not count": cluster(spread({}), on("a1", "web", {}, elsewhere)),
      "terminating pods do not count": cluster(spread({}), on("a1", "web", {}, { deletionTimestamp: now })),
      "matchLabelKeys excludes pods of another version": cluster(spread({ matchLabelKeys: ["version"] }), on("a1")),
      "node affinity is honored by default": cluster({ ...spread({}), ...inZoneA }, on("a1")),
      "nodeAffinityPolicy Ignore": cluster({ ...spread({ nodeAffinityPolicy: "Ignore" }), ...inZoneA }, on("a1")),
      "nodeTaintsPolicy Honor": cluster(spread({ nodeTaintsPolicy: "Honor" }), on("a1"), on("b1")),
      [`${otherKind} is ignored`]: cluster(spread({ whenUnsatisfiable: otherKind }), on("a1")),
      ...whenUnsatisfiable === "DoNotSchedule" && {
        "as many domains as minDomains": cluster(spread({ minDomains: 2 }), on("a1"), on("b1")),
        "fewer domains than minDomains": cluster(spread({ minDomains: 3 }), on("a1"), on("b1"))
      }
    },
    generated: [20, (random) => cluster(
      spread(...random.pick([[zone], [hostname], [zone, hostname]]).map((topologyKey) =>
        ({ topologyKey, maxSkew: random.between(1, 2), nodeTaintsPolicy: random.pick(["Honor", "Ignore"]) }))),
      ...random.list(1, 6, () => on(anyNode(random), anyApp(random))))]
  }
}

type Side = "podAffinity" | "podAntiAffinity"
const term = (app: string, topologyKey = zone, more: object = {}): object =>
  ({ labelSelector: { matchLabels: { app } }, topologyKey, ...more })
const requires = (side: Side, ...terms: ReadonlyArray<object>): PodSpec =>
  ({ affinity: { [side]: { requiredDuringSchedulingIgnoredDuringExecution: terms } } })
const prefers = (side: Side, ...terms: ReadonlyArray<readonly [number, object]>): PodSpec => ({
  affinity: { [side]: {
    preferredDuringSchedulingIgnoredDuringExecution:
      terms.map(([weight, podAffinityTerm]) => ({ weight, podAffinityTerm }))
  } }
})
const anySide = (random: Random): Side => random.pick(["podAffinity", "podAntiAffinity"])
const anyTerm = (random: Random): object => term(anyApp(random), random.pick([zone, hostname]))
/** Generates clusters in which the new pod and some of the others have terms from `anySpec`. */
const anyCluster = (anySpec: (random: Random) => PodSpec) => (random: Random): Cluster => cluster(anySpec(random),
  ...random.list(1, 4, () => on(anyNode(random), anyApp(random), random.chance(0.3) ? anySpec(random) : {})))

export const requiredPodAffinity: Inputs<Cluster> = {
  chosen: {
    "affinity by zone": cluster(requires("podAffinity", term("db")), on("a1", "db")),
    "affinity by hostname": cluster(requires("podAffinity", term("db", hostname)), on("a1", "db")),
    "affinity to a pod that does not exist": cluster(requires("podAffinity", term("db"))),
    "the first pod with affinity to itself": cluster(requires("podAffinity", term("web"))),
    "the second pod with affinity to itself": cluster(requires("podAffinity", term("web")), on("b1")),
    "one pod must match all affinity terms":
      cluster(requires("podAffinity", term("db"), term("cache")), on("a1", "db"), on("a1", "cache")),
    "a term selects the pod's own namespace":
      cluster(requires("podAffinity", term("db")), on("a1", "db", {}, elsewhere)),
    "a term names another namespace":
      cluster(requires("podAffinity", term("db", zone, { namespaces: ["other"] })), on("a1", "db", {}, elsewhere)),
    "an empty namespaceSelector selects all namespaces":
      cluster(requires("podAffinity", term("db", zone, { namespaceSelector: {} })), on("a1", "db", {}, elsewhere)),
    "anti-affinity by zone": cluster(requires("podAntiAffinity", term("web")), on("a1")),
    "anti-affinity to a pod on a node without the key": cluster(requires("podAntiAffinity", term("web")), on("x1")),
    "another pod's anti-affinity": cluster({}, on("a1", "db", requires("podAntiAffinity", term("web")))),
    "another pod's affinity": cluster({}, on("a1", "db", requires("podAffinity", term("web"))))
  },
  generated: [20, anyCluster((random) => requires(anySide(random), anyTerm(random)))]
}
export const preferredPodAffinity: Inputs<Cluster> = {
  chosen: {
    "no terms": cluster({}, on("a1")),
    "affinity by zone": cluster(prefers("podAffinity", [10, term("db")]), on("a1", "db")),
    "anti-affinity by hostname": cluster(prefers("podAntiAffinity", [10, term("web", hostname)]), on("a1")),
    "each matching pod adds the weight": cluster(prefers("podAffinity", [10, term("db", hostname)]),
      on("a1", "db"), on("a1", "db"), on("a1", "db"), on("a2", "db"), on("a2", "db")),
    "another pod's preference": cluster({}, on("b1", "db", prefers("podAntiAffinity", [5, term("web")]))),
    "another pod's required affinity has weight 1": cluster(prefers("podAffinity", [4, term("cache")]),
      on("a1", "cache"), on("b1", "db", requires("podAffinity", term("web"))))
  },
  generated: [20, anyCluster((random) =>
    prefers(anySide(random), ...random.list(1, 2, () => [random.between(1, 100), anyTerm(random)] as const)))]
}
