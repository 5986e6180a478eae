/**
 * The cases in which one change lets a waiting pod fit. A scheduler has separate code for each pair of a constraint and
 * a change, and any later event may hide that it missed one.
 */
import {
  after,
  container,
  type Fields,
  jsonPatch,
  labelled,
  patch,
  remove,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  a,
  boundPod,
  closedNode,
  inOtherNamespace,
  isBound,
  isOn,
  type Layout,
  newPod,
  openNode,
  prompt_ms,
  promptly,
  rack,
  requesting,
  waiting
} from "#properties/cases/components/scheduler/layout.ts"
import { byName, expression, nodeAffinityOf } from "#properties/cases/components/scheduler/node-filters.ts"
import { cpu, gpus, oneGpu, onPort } from "#properties/cases/components/scheduler/capacity.ts"
import {
  apartFrom,
  b,
  constraint,
  db,
  near,
  podTerm,
  spreading
} from "#properties/cases/components/scheduler/pod-filters.ts"
import { change, elsewhere, inNamespace, own, patchStatus, relabel } from "#properties/cases/objects.ts"
import { never, sometime, unlessDefect } from "#properties/cases/outcomes.ts"
import type { RequirementId } from "#model/steps.ts"

export interface Obstacle extends Layout {
  /** Completes "A pod that waits for ...". */
  readonly says: string
  /** By what completes "... is bound when ...". The first is the one of the cases with two obstacles. */
  readonly remedies: Readonly<Record<string, Steps>>
  /** Further remedies, for which kube-scheduler does not requeue the pod. Their cases have no deadline. */
  readonly unnoticed?: Readonly<Record<string, Steps>>
  /** True if a new node is such a remedy. */
  readonly missesNewNode?: boolean
  /** Kubernetes misses the deadline of each remedy because of this defect. */
  readonly knownDefect?: string
}

const labelNode = (node: string, labels: Fields): Steps => [relabel("nodes", node, labels)]
const labelPod = (name: string, app: string): Steps => [relabel("pods", name, labelled(app))]
const deleted = (name: string): Steps => [remove("pods", name)]
export const tolerate = (key: string): Steps => [
  patch("pods", "pod", [{ op: "add", path: "/spec/tolerations/-", value: { key, operator: "Exists" } }], jsonPatch)
]
export const closed: Fields & { readonly key: string } = { key: "team", value: "db", effect: "NoSchedule" }
const affine = (term: Fields): Fields => nodeAffinityOf({ matchExpressions: [term] })

/** The ways in which the pod of this name stops using its node. */
const endsOf = (name: string): Obstacle["remedies"] => ({
  "the other pod is deleted": deleted(name),
  "the other pod has Succeeded": [patchStatus("pods", name, { phase: "Succeeded" })],
  "the other pod has Failed": [patchStatus("pods", name, { phase: "Failed" })]
})

const far = own("far")
const spare = own("spare")
const spreadOverShelves = constraint({
  topologyKey: `${rack}-shelf`,
  labelSelector: { matchLabels: { spread: "true" } }
})
const shelf = (name: string | null): Fields => ({ [`${rack}-shelf`]: name })
const spreadPod = { labels: { spread: "true" } }

/** Each has objects of its own, so that any two can be combined. */
export const obstacles: ReadonlyArray<Obstacle> = [
  {
    says: "a tainted node",
    checks: ["sched.filter.taints/effects"],
    node: { spec: { taints: [closed] } },
    remedies: {
      "the taint is removed": [change("nodes", a, { taints: null })],
      "the taint's effect becomes PreferNoSchedule": [
        change("nodes", a, { taints: [{ ...closed, effect: "PreferNoSchedule" }] })
      ],
      "one write removes the taint and adds a label": [
        patch("nodes", a, { metadata: { labels: { disk: "ssd" } }, spec: { taints: null } })
      ],
      "it gets a toleration": tolerate(closed.key)
    }
  },
  {
    says: "a cordoned node",
    checks: ["sched.filter.taints/cordon"],
    node: { spec: { unschedulable: true } },
    remedies: {
      "the node is uncordoned": [change("nodes", a, { unschedulable: null })],
      "it gets a toleration": tolerate("node.kubernetes.io/unschedulable")
    }
  },
  {
    says: "a node's label",
    checks: ["sched.filter.affinity/selector"],
    spec: { nodeSelector: { disk: "ssd" } },
    remedies: {
      "the node gets the label": labelNode(a, { disk: "ssd" }),
      "one write adds the label and changes the node's allocatable": [
        patch(
          "nodes",
          a,
          { metadata: { labels: { disk: "ssd" } }, status: { allocatable: { cpu: "3" } } },
          { subresource: "status" }
        )
      ]
    }
  },
  {
    says: "a node that its affinity allows",
    checks: ["sched.filter.affinity/expressions"],
    node: { labels: { pool: "batch" } },
    spec: affine(expression("pool", "NotIn", "batch")),
    remedies: {
      "the node's label changes": labelNode(a, { pool: "web" }),
      "the node's label is removed": labelNode(a, { pool: null })
    }
  },
  {
    says: "CPU",
    checks: ["sched.filter.resources/fit"],
    others: [boundPod("large", { labels: {}, main: cpu("4") })],
    main: cpu("1"),
    remedies: {
      ...endsOf("large"),
      "the node's allocatable grows": [patchStatus("nodes", a, { allocatable: { cpu: "5" } })],
      "the other pod is replaced by a smaller namesake": [...deleted("large"), boundPod("large", { labels: {} })]
    }
  },
  {
    says: "an extended resource",
    checks: ["sched.filter.resources/allocatable"],
    main: gpus("1"),
    remedies: { "the node reports it": [patchStatus("nodes", a, { allocatable: { "example.com/gpu": "1" } })] }
  },
  {
    says: "a host port",
    checks: ["sched.filter.ports/free"],
    others: [boundPod("listener", { labels: {}, main: onPort() })],
    main: onPort(),
    remedies: endsOf("listener")
  },
  {
    says: "a pod that its affinity selects",
    checks: ["sched.filter.pods/affinity"],
    others: [
      closedNode("far", "r2"),
      boundPod("far-cache", { labels: labelled("cache") }, far),
      boundPod("plain", { labels: {} })
    ],
    spec: near(podTerm("cache")),
    remedies: {
      "such a pod is created on the node": [boundPod("cache", { labels: labelled("cache") })],
      "such a pod is scheduled to the node": [newPod({ labels: labelled("cache") }, "cache")],
      "a pod on the node gets the label": labelPod("plain", "cache"),
      "the node moves to that pod's rack": labelNode(a, { [rack]: "r2" }),
      "that pod's node moves to the rack": labelNode(far, { [rack]: "r1" })
    }
  },
  {
    says: "a rack without a pod that its anti-affinity selects",
    checks: ["sched.filter.pods/anti-affinity"],
    others: [closedNode("b", "r1"), boundPod("db", db, b)],
    spec: apartFrom(podTerm("db")),
    remedies: {
      ...endsOf("db"),
      "the other pod's label changes": labelPod("db", "other"),
      "the node moves to another rack": labelNode(a, { [rack]: "r3" }),
      "the node loses its rack": labelNode(a, { [rack]: null }),
      "the other pod's node moves to another rack": labelNode(b, { [rack]: "r3" })
    },
    unnoticed: { "the other pod's node is deleted": [remove("nodes", b)] }
  },
  {
    says: "a rack without a pod that avoids it",
    checks: ["sched.filter.pods/symmetry"],
    others: [boundPod("loner", { labels: {}, spec: apartFrom(podTerm("web")) })],
    remedies: {
      "the other pod is deleted": deleted("loner"),
      "its own label changes": labelPod("pod", "other")
    },
    unnoticed: { "the node loses its rack": labelNode(a, { [rack]: null }) },
    missesNewNode: true
  },
  {
    says: "a smaller skew",
    checks: ["sched.filter.spread/skew"],
    node: { labels: shelf("s1") },
    others: [
      closedNode("spare", "r4", shelf("s2")),
      boundPod("twin", spreadPod),
      boundPod("idle", { labels: {} }, spare)
    ],
    spec: spreading(spreadOverShelves),
    ...spreadPod,
    remedies: {
      "the pod in its domain is deleted": deleted("twin"),
      "the pod in its domain loses its label": [relabel("pods", "twin", null)],
      "the empty domain gets a pod": [boundPod("third", spreadPod, spare)],
      "a pod in the empty domain gets the label": [relabel("pods", "idle", spreadPod.labels)],
      "its own label is removed": [relabel("pods", "pod", { spread: null })],
      "the empty domain's node is deleted": [remove("nodes", spare)],
      "the empty domain's node loses the topology key": labelNode(spare, shelf(null)),
      "the empty domain's node joins its domain": labelNode(spare, shelf("s1"))
    }
  }
]

/** They need a cluster that the others would change. */
const singleObstacles: ReadonlyArray<Obstacle> = [
  {
    says: "a node with room for one more pod",
    checks: ["sched.filter.resources/pods"],
    node: { allocatable: { pods: "1" } },
    others: [boundPod("only")],
    remedies: {
      "the other pod is deleted": deleted("only"),
      "the node allows more": [patchStatus("nodes", a, { allocatable: { pods: "2" } })]
    }
  },
  {
    says: "the end of its scheduling gates",
    spec: { schedulingGates: [{ name: "plimsoll.test/gate" }] },
    remedies: { "the gate is removed": [change("pods", "pod", { schedulingGates: null })] }
  },
  {
    says: "a node with the topology key of its spread constraint",
    checks: ["sched.filter.spread/key"],
    spec: spreading(spreadOverShelves),
    remedies: { "the node gets the key": labelNode(a, shelf("s1")) }
  },
  {
    says: "a smaller skew among untainted nodes",
    checks: ["sched.filter.spread/skew"],
    others: [openNode(b, { labels: { [rack]: "r2" }, allocatable: { cpu: "0" } }), boundPod("twin")],
    main: cpu("1"),
    spec: spreading(constraint({ nodeTaintsPolicy: "Honor" })),
    remedies: { "the empty domain's node is tainted": [change("nodes", b, { taints: [closed] })] }
  },
  {
    says: "a node outside the rack of the first pod that its affinity selects",
    others: [closedNode("b", "r2"), boundPod("first", {}, b)],
    spec: near(podTerm("web")),
    remedies: { "that pod is deleted": deleted("first"), "that pod's label changes": labelPod("first", "other") },
    knownDefect: "no-wake-up-for-last-affinity-match"
  },
  {
    says: "a rack without a pod that one of its two anti-affinity terms selects",
    others: [boundPod("db", db)],
    spec: apartFrom(podTerm("db"), podTerm("cache")),
    remedies: { "the other pod is deleted": deleted("db"), "the other pod's label changes": labelPod("db", "other") },
    knownDefect: "no-wake-up-for-one-of-several-terms"
  },
  {
    says: "a rack without a pod that avoids it by one of two terms",
    others: [boundPod("loner", { labels: {}, spec: apartFrom(podTerm("web"), podTerm("cache")) })],
    remedies: { "the other pod is deleted": deleted("loner") },
    knownDefect: "no-wake-up-for-one-of-several-terms"
  },
  ...["memory", "ephemeral-storage"].map((name) => ({
    says: name,
    main: requesting({ [name]: "11Gi" }),
    remedies: { "the node's allocatable grows": [patchStatus("nodes", a, { allocatable: { [name]: "11Gi" } })] }
  })),
  {
    says: "a node with the topology key of its affinity",
    node: { labels: { [rack]: undefined } },
    others: [boundPod("db", db)],
    spec: near(podTerm("db")),
    remedies: { "the node gets the key": labelNode(a, { [rack]: "r1" }) }
  },
  {
    says: "a pod of another namespace",
    others: inOtherNamespace(boundPod("plain")),
    spec: near(podTerm("db", { namespaces: [elsewhere] })),
    remedies: { "such a pod is created on the node": [inNamespace(elsewhere, boundPod("db", db))] }
  },
  {
    says: "the host port of another pod's sidecar",
    checks: ["sched.filter.ports/containers"],
    others: [
      boundPod("listener", {
        spec: { initContainers: [container({ name: "sidecar", restartPolicy: "Always", ...onPort() })] }
      })
    ],
    main: onPort({ hostIP: "192.0.2.1" }),
    remedies: { "the other pod is deleted": deleted("listener") }
  },
  {
    says: "as many untainted racks as minDomains",
    checks: ["sched.filter.spread/min-domains"],
    others: [
      openNode(b, { labels: { [rack]: "r2" }, allocatable: { pods: "1" }, spec: { taints: [closed] } }),
      boundPod("twin"),
      boundPod("third", {}, b)
    ],
    spec: spreading(constraint({ nodeTaintsPolicy: "Honor", minDomains: 2 })),
    remedies: {
      "it gets a toleration": tolerate(closed.key),
      "the taint is removed": [change("nodes", b, { taints: null })]
    }
  }
]

/** The kind of change that a remedy makes last. */
const wakeUpBy = (remedy: Steps): RequirementId => {
  const { request } = remedy.at(-1)!
  if (request.resource === "nodes") return "sched.retry/node"
  if (request.resource === "namespaces") return "sched.retry/namespace"
  if (request.resource !== "pods") return "sched.retry/storage"
  return "name" in request && request.name === "pod" ? "sched.retry/itself" : "sched.retry/pod"
}

export const wokenBy = (obstacle: Obstacle, deadline_ms = prompt_ms): ReadonlyArray<Situation> => {
  const { checks = [], knownDefect, remedies, says, unnoticed = {} } = obstacle
  const ends = isBound()
  const deadline = sometime(knownDefect === undefined ? ends : unlessDefect(knownDefect, ends), {
    until_ms: deadline_ms
  })
  return Object.entries({ ...remedies, ...unnoticed }).map(([remedy, when]) => ({
    name: `A pod that waits for ${says} is bound when ${remedy}`,
    checks: [wakeUpBy(when), ...checks],
    given: waiting(obstacle),
    when,
    ends,
    timeline: [...never(ends, { until_ms: 0 }), ...(remedy in unnoticed ? [] : deadline)]
  }))
}

const newcomer = own("new")
/** The new node has what any of the obstacles asks for. */
const suitable = { ...oneGpu, labels: { disk: "ssd", [rack]: "r2", ...shelf("s2") } }

/** A real node has a taint until it is ready, so the event that lets the pod fit is not about its obstacle. */
const wokenByNewNode = (obstacle: Omit<Obstacle, "remedies">): ReadonlyArray<Situation> => {
  const name = `A pod that waits for ${obstacle.says} is bound when a node is added`
  const checks = ["sched.retry/node-added"] as const
  const given = waiting(obstacle)
  const when = [openNode(newcomer, suitable)]
  if (obstacle.missesNewNode === true) return [{ name, checks, given, when, ends: isOn(newcomer) }]
  const outcome = promptly(isOn(newcomer))
  return [
    { name, checks, given, when, ...outcome },
    {
      name: `${name} with a taint, which is then removed`,
      checks: ["sched.retry/node"],
      given: [...given, after(2_000, openNode(newcomer, { ...suitable, spec: { taints: [closed] } }))],
      when: [change("nodes", newcomer, { taints: null })],
      ...outcome
    }
  ]
}

export const wakeUps: ReadonlyArray<Situation> = [
  ...[...obstacles, ...singleObstacles].flatMap((obstacle) => wokenBy(obstacle)),
  ...obstacles.flatMap(wokenByNewNode),
  ...wokenByNewNode({ says: "the node that its matchFields name", spec: nodeAffinityOf(byName("In", newcomer)) })
]

const isRecord = (value: unknown): value is Fields => typeof value === "object" && value !== null

/** Joins lists, and merges objects. */
const merged = (first: unknown, second: unknown): unknown => {
  if (Array.isArray(first) && Array.isArray(second)) return [...first, ...second]
  if (!isRecord(first) || !isRecord(second)) return second ?? first
  const keys = Object.keys({ ...first, ...second })
  return Object.fromEntries(keys.map((key) => [key, merged(first[key], second[key])]))
}

const firstRemedy = ({ remedies }: Obstacle): Steps => Object.values(remedies)[0]!

/**
 * The first obstacle ends, and the pod must go on waiting for the second. So the scheduler must apply both filters to
 * one pod, and must remember the second when it tries again.
 */
const pairOf = (first: Obstacle, second: Obstacle): Situation => {
  const layout = merged({ labels: labelled("web") }, merged(first, second)) as Layout
  const [step, ...rest] = firstRemedy(first)
  return {
    name: `A pod that waits for ${first.says} and for ${second.says} is bound when the second wait ends`,
    checks: [...(second.checks ?? []), wakeUpBy(firstRemedy(second))],
    given: [...waiting(layout), after(2_000, step!), ...rest],
    when: firstRemedy(second),
    ...promptly(isBound())
  }
}

export const pairs: ReadonlyArray<Situation> = obstacles.flatMap((first, index) =>
  obstacles.slice(index + 1).map((second, offset) => (offset % 2 === 0 ? pairOf(first, second) : pairOf(second, first)))
)
