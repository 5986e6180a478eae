/** The cases of the filters that read the pods of other nodes too: each clause, on both sides. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { createPod, type Fields, labelled, remove, type Steps } from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import {
  a,
  boundPod,
  closedNode,
  fits,
  hostname,
  inOtherNamespace,
  type Layout,
  preferred,
  rack,
  required,
  waits
} from "#properties/cases/components/scheduler/layout.ts"
import { expression, parseExpression } from "#properties/cases/components/scheduler/node-filters.ts"
import { elsewhere, manual, own, patchStatus, range, renamed, toleratesReserved } from "#properties/cases/objects.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"

export const db = { labels: labelled("db") }
export const b = own("b")
const c = own("c")

export const podTerm = (app: string, rest: Fields = {}): Fields => ({
  topologyKey: rack,
  labelSelector: { matchLabels: labelled(app) },
  ...rest
})
export const near = (...terms: ReadonlyArray<Fields>): Fields => ({ affinity: { podAffinity: { [required]: terms } } })
export const apartFrom = (...terms: ReadonlyArray<Fields>): Fields => ({
  affinity: { podAntiAffinity: { [required]: terms } }
})

/** The node `a` is in the rack r1. */
const dbIn = (inRack: string | undefined): Steps => [closedNode("b", inRack), boundPod("db", db, b)]
const dbElsewhere = inOtherNamespace(boundPod("db", db))
const withoutRack = { labels: { [rack]: undefined } }
const selecting = (labelSelector: Fields | undefined): Fields => podTerm("db", { labelSelector })
const versioned = (app: string, version: string): Layout => ({ labels: { ...labelled(app), version } })

/** Each operator of a label selector, for a pod that has only the label app=db. */
const expressions: ReadonlyArray<{ readonly text: string; readonly matches: boolean }> = [
  { text: "app In cache db", matches: true },
  { text: "app In cache", matches: false },
  { text: "absent In db", matches: false },
  { text: "app NotIn cache", matches: true },
  { text: "app NotIn cache db", matches: false },
  { text: "absent NotIn db", matches: true },
  { text: "app Exists", matches: true },
  { text: "absent Exists", matches: false },
  { text: "absent DoesNotExist", matches: true },
  { text: "app DoesNotExist", matches: false }
]

/** A case for each expression. The constraint that `specWith` makes keeps the pod waiting if its selector matches. */
const casesOfExpressions = (says: string, specWith: (labelSelector: Fields) => Fields): ReadonlyArray<Situation> =>
  expressions.map(({ matches, text }) =>
    (matches ? waits : fits)(`if its ${says} has "${text}", and a pod on the node has app=db`, {
      ...db,
      others: [closedNode("b", "r2"), boundPod("db", db)],
      spec: specWith({ matchExpressions: [parseExpression(text)] })
    })
  )

/** Whether a term finds a pod in the rack of the node `a`. Affinity then binds the pod, and anti-affinity does not. */
const terms: ReadonlyArray<Layout & { readonly says: string; readonly term: Fields; readonly finds: boolean }> = [
  { says: "a pod on the node", term: podTerm("db"), others: [boundPod("db", db)], finds: true },
  { says: "a pod on another node of the rack", term: podTerm("db"), others: dbIn("r1"), finds: true },
  { says: "a pod in another rack", term: podTerm("db"), others: dbIn("r2"), finds: false },
  { says: "a pod on a node without a rack", term: podTerm("db"), others: dbIn(undefined), finds: false },
  {
    says: "a pod on the node, which has no rack",
    term: podTerm("db"),
    node: withoutRack,
    others: [boundPod("db", db)],
    finds: false
  },
  { says: "a label that no pod has", term: podTerm("cache"), others: [boundPod("db", db)], finds: false },
  { says: "a pod that is not bound", term: podTerm("db"), others: [createPod("db", manual(), db)], finds: false },
  {
    says: "a pod that has Succeeded",
    checks: ["sched.filter/finished"],
    term: podTerm("db"),
    others: [boundPod("db", db), patchStatus("pods", "db", { phase: "Succeeded" })],
    finds: false
  },
  {
    says: "a terminating pod",
    checks: ["sched.filter/terminating"],
    term: podTerm("db"),
    others: [boundPod("db", db), remove("pods", "db", { gracePeriodSeconds: 3_600 })],
    finds: true
  },
  {
    says: "the labels of a pod in another namespace",
    checks: ["sched.filter.pods/namespaces"],
    term: podTerm("db"),
    others: dbElsewhere,
    finds: false
  },
  {
    says: "a pod in a namespace that it lists",
    checks: ["sched.filter.pods/namespaces"],
    term: podTerm("db", { namespaces: [elsewhere] }),
    others: dbElsewhere,
    finds: true
  },
  {
    says: "a pod in its own namespace, which it does not list",
    checks: ["sched.filter.pods/namespaces"],
    term: podTerm("db", { namespaces: [elsewhere] }),
    others: [boundPod("db", db)],
    finds: false
  },
  {
    says: "a pod in any namespace",
    checks: ["sched.filter.pods/namespaces"],
    term: podTerm("db", { namespaceSelector: {} }),
    others: dbElsewhere,
    finds: true
  },
  {
    says: "a pod by an expression",
    checks: ["sched.filter.pods/selector"],
    term: selecting({ matchExpressions: [expression("app", "NotIn", "web")] }),
    others: dbIn("r1"),
    finds: true
  },
  {
    says: "an expression that the pod on the node fails",
    checks: ["sched.filter.pods/selector"],
    term: selecting({ matchLabels: db.labels, matchExpressions: [expression("version", "Exists")] }),
    others: [boundPod("db", db)],
    finds: false
  },
  {
    says: "all pods by an empty selector",
    checks: ["sched.filter.pods/selector"],
    term: selecting({}),
    others: dbIn("r1"),
    finds: true
  },
  {
    says: "no pod, for lack of a selector",
    checks: ["sched.filter.pods/selector"],
    term: selecting(undefined),
    others: dbIn("r1"),
    finds: false
  },
  {
    says: "by matchLabelKeys a version that the pod on the node lacks",
    term: podTerm("db", { matchLabelKeys: ["version"] }),
    ...versioned("web", "2"),
    others: [boundPod("db", versioned("db", "1"))],
    finds: false
  },
  {
    says: "by matchLabelKeys a label that it lacks itself",
    term: podTerm("db", { matchLabelKeys: ["version"] }),
    others: [boundPod("db", versioned("db", "1"))],
    finds: true
  },
  {
    says: "by mismatchLabelKeys the other version of the pod on the node",
    term: podTerm("db", { mismatchLabelKeys: ["version"] }),
    ...versioned("web", "2"),
    others: [boundPod("db", versioned("db", "1"))],
    finds: true
  },
  {
    says: "by mismatchLabelKeys other versions, which no pod has",
    term: podTerm("db", { mismatchLabelKeys: ["version"] }),
    ...versioned("web", "1"),
    others: [boundPod("db", versioned("db", "1"))],
    finds: false
  },
  {
    says: "a pod in its rack, whose name is empty",
    term: podTerm("db"),
    node: { labels: { [rack]: "" } },
    others: dbIn(""),
    finds: true
  },
  {
    says: "a pod without a rack, and the name of its own rack is empty",
    term: podTerm("db"),
    node: { labels: { [rack]: "" } },
    others: dbIn(undefined),
    finds: false
  },
  {
    says: "a pod whose node was deleted",
    term: podTerm("db"),
    others: [...dbIn("r1"), remove("nodes", b)],
    finds: false
  }
]

const avoiding = (term: Fields, node = a): SessionStep => boundPod("db", { ...db, spec: apartFrom(term) }, node)
const preferring = (kind: string): Fields => ({
  affinity: { [kind]: { [preferred]: [{ weight: 100, podAffinityTerm: podTerm("db") }] } }
})

export const podAffinity: ReadonlyArray<Situation> = [
  ...terms.flatMap(({ finds, says, term, ...layout }) => [
    withChecks(
      ["sched.filter.pods/affinity"],
      (finds ? fits : waits)(`if its affinity names ${says}`, { ...layout, spec: near(term) })
    ),
    withChecks(
      ["sched.filter.pods/anti-affinity"],
      (finds ? waits : fits)(`if its anti-affinity names ${says}`, { ...layout, spec: apartFrom(term) })
    )
  ]),
  ...checking(
    ["sched.filter.pods/selector"],
    casesOfExpressions("anti-affinity", (labelSelector) => apartFrom(selecting(labelSelector)))
  ),
  fits("as the first pod that its own affinity selects", {
    checks: ["sched.filter.pods/first"],
    spec: near(podTerm("web"))
  }),
  waits("as the first pod that its own affinity selects, if the node has no rack", {
    checks: ["sched.filter.pods/key"],
    node: withoutRack,
    spec: near(podTerm("web"))
  }),
  waits("if its own affinity selects it, and also a pod in another rack", {
    checks: ["sched.filter.pods/first"],
    others: [closedNode("b", "r2"), boundPod("first", {}, b)],
    spec: near(podTerm("web"))
  }),
  waits("if only one of its two affinity terms finds a pod", {
    checks: ["sched.filter.pods/affinity"],
    others: [boundPod("db", db)],
    spec: near(podTerm("db"), podTerm("cache"))
  }),
  waits("if only the second of its anti-affinity terms finds a pod", {
    checks: ["sched.filter.pods/anti-affinity"],
    others: [boundPod("db", db)],
    spec: apartFrom(podTerm("cache"), podTerm("db"))
  }),
  ...checking(
    ["sched.filter.pods/symmetry"],
    [
      waits("if the anti-affinity of a pod on the node selects it", { others: [avoiding(podTerm("web"))] }),
      waits("if the anti-affinity of a pod elsewhere in the rack selects it", {
        others: [closedNode("b", "r1"), avoiding(podTerm("web"), b)]
      }),
      fits("if the anti-affinity of a pod in another rack selects it", {
        others: [closedNode("b", "r2"), avoiding(podTerm("web"), b)]
      }),
      fits("if the anti-affinity of a pod on the node selects other pods", { others: [avoiding(podTerm("cache"))] })
    ]
  ),
  fits("if a pod of another namespace avoids pods with its labels", {
    checks: ["sched.filter.pods/namespaces"],
    others: inOtherNamespace(avoiding(podTerm("web")))
  }),
  ...checking(
    ["sched.filter.pods/affinity"],
    [
      fits("although the affinity of a pod on the node does not select it", {
        others: [boundPod("db", { ...db, spec: near(podTerm("cache")) })]
      }),
      fits("although its preferred affinity finds no pod", { spec: preferring("podAffinity") })
    ]
  ),
  fits("although its preferred anti-affinity finds a pod", {
    checks: ["sched.filter.pods/anti-affinity"],
    others: dbIn("r1"),
    spec: preferring("podAntiAffinity")
  }),
  ...checking(
    ["sched.filter.pods/affinity"],
    [
      waits("if each of its two affinity terms finds another pod", {
        others: [boundPod("db", db), boundPod("cache", { labels: labelled("cache") })],
        spec: near(podTerm("db"), podTerm("cache"))
      }),
      waits("if its affinity finds a pod in the rack, but also needs it on the host", {
        others: dbIn("r1"),
        spec: near(podTerm("db"), podTerm("db", { topologyKey: hostname }))
      })
    ]
  ),
  waits("if its anti-affinity names a pod on another node with the same hostname label", {
    checks: ["sched.filter.pods/anti-affinity"],
    others: [closedNode("b", "r2", { [hostname]: a }), boundPod("db", db, b)],
    spec: apartFrom(podTerm("db", { topologyKey: hostname }))
  }),
  waits("if a pod of another namespace avoids the pods of its namespace", {
    checks: ["sched.filter.pods/symmetry", "sched.filter.pods/namespaces"],
    others: inOtherNamespace(avoiding(podTerm("web", { namespaces: [caseId] })))
  }),
  ...checking(
    ["sched.filter.pods/symmetry"],
    [
      waits("if only the second anti-affinity term of a pod on the node selects it", {
        others: [boundPod("db", { ...db, spec: apartFrom(podTerm("cache"), podTerm("web")) })]
      }),
      waits("if one of two pods that avoid it is gone", {
        others: [avoiding(podTerm("web")), renamed("second", avoiding(podTerm("web"))), remove("pods", "db")]
      })
    ]
  )
]

export const constraint = (rest: Fields = {}): Fields =>
  podTerm("web", { maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", ...rest })
export const spreading = (...topologySpreadConstraints: ReadonlyArray<Fields>): Fields => ({
  topologySpreadConstraints
})

const podsOn = (node: string, count: number): Steps =>
  range(count).map((index) => boundPod(`on-${node.at(-1)}-${index}`, {}, node))
const emptyRack = closedNode("b", "r2")
/** The numbers of selected pods in the racks of the nodes `a` and `b`. */
const racks = (inOwn: number, inOther: number, rest: Fields = {}): Layout => ({
  others: [emptyRack, ...podsOn(a, inOwn), ...podsOn(b, inOther)],
  spec: spreading(constraint(rest))
})
const withOthers = (...others: Steps): Layout => ({ others: [emptyRack, ...others], spec: spreading(constraint()) })
const onlyOnA = (policy: Fields): Layout => ({
  ...racks(1, 0),
  spec: { ...spreading(constraint(policy)), nodeSelector: { [hostname]: a } }
})

export const topologySpread: ReadonlyArray<Situation> = [
  ...checking(
    ["sched.filter.spread/skew"],
    [
      fits("if both racks have equally many pods", racks(1, 1)),
      waits("if its rack would have two pods more than another, with maxSkew 1", racks(1, 0)),
      fits("if its rack would have two pods more than another, with maxSkew 2", racks(1, 0, { maxSkew: 2 })),
      waits("if its rack would have three pods more than another, with maxSkew 2", racks(3, 1, { maxSkew: 2 })),
      fits("to the rack with the fewest pods, although the skew stays too large", racks(0, 3)),
      fits("in spite of the skew with ScheduleAnyway", racks(2, 0, { whenUnsatisfiable: "ScheduleAnyway" }))
    ]
  ),
  waits("if the node lacks the topology key of its spread constraint", {
    checks: ["sched.filter.spread/key"],
    ...racks(0, 0),
    node: withoutRack
  }),
  ...checking(
    ["sched.filter.spread/skew"],
    [
      fits("if its spread constraint does not select it, so that it adds no skew", { ...racks(1, 0), ...db }),
      waits("if its spread constraint does not select it, and the skew is too large already", { ...racks(2, 0), ...db })
    ]
  ),
  withChecks(
    ["sched.filter.spread/skew", "sched.filter.spread/count"],
    waits("if a pod on another node of its rack causes the skew", withOthers(closedNode("c", "r1"), ...podsOn(c, 1)))
  ),
  fits("if only a node without the topology key has no pods", {
    checks: ["sched.filter.spread/eligible"],
    others: [closedNode("b", undefined), ...podsOn(a, 1)],
    spec: spreading(constraint())
  }),
  ...checking(
    ["sched.filter.spread/count"],
    casesOfExpressions("spread constraint", (labelSelector) => spreading(constraint({ labelSelector })))
  ),
  withChecks(
    ["sched.filter.spread/count"],
    fits("if only pods with other labels would cause a skew", withOthers(boundPod("db", db)))
  ),
  withChecks(
    ["sched.filter.spread/namespace"],
    fits("if only a pod of another namespace would cause a skew", withOthers(...inOtherNamespace(boundPod("web"))))
  ),
  withChecks(
    ["sched.filter.spread/terminating"],
    fits(
      "if only a terminating pod would cause a skew",
      withOthers(boundPod("old"), remove("pods", "old", { gracePeriodSeconds: 3_600 }))
    )
  ),
  ...checking(
    ["sched.filter.spread/min-domains"],
    [
      fits("if there are as many racks as minDomains", racks(1, 1, { minDomains: 2 })),
      waits("if there are fewer racks than minDomains, and each has a pod", racks(1, 1, { minDomains: 3 }))
    ]
  ),
  withChecks(
    ["sched.filter.spread/taints-policy"],
    fits("if nodeTaintsPolicy Honor leaves out the empty rack", racks(1, 0, { nodeTaintsPolicy: "Honor" }))
  ),
  ...checking(
    ["sched.filter.spread/affinity-policy"],
    [
      fits("if its nodeSelector leaves out the empty rack", onlyOnA({})),
      waits("if nodeAffinityPolicy Ignore counts the empty rack", onlyOnA({ nodeAffinityPolicy: "Ignore" }))
    ]
  ),
  fits("if matchLabelKeys leaves out the pod that would cause a skew", {
    checks: ["sched.filter.spread/label-keys"],
    ...versioned("web", "2"),
    others: [emptyRack, boundPod("old", versioned("web", "1"))],
    spec: spreading(constraint({ matchLabelKeys: ["version"] }))
  }),
  waits("if only its second spread constraint would be violated", {
    checks: ["sched.filter.spread/skew"],
    others: [closedNode("b", "r1"), ...podsOn(a, 1)],
    spec: spreading(constraint(), constraint({ topologyKey: hostname }))
  }),
  withChecks(
    ["sched.filter.spread/affinity-policy"],
    fits("if nodeAffinityPolicy Honor leaves out the empty rack", onlyOnA({ nodeAffinityPolicy: "Honor" }))
  ),
  ...checking(
    ["sched.filter.spread/taints-policy"],
    [
      waits("if nodeTaintsPolicy Ignore counts the empty rack", racks(1, 0, { nodeTaintsPolicy: "Ignore" })),
      waits("if nodeTaintsPolicy Honor counts an empty rack whose taint it tolerates", {
        ...racks(1, 0),
        spec: {
          ...spreading(constraint({ nodeTaintsPolicy: "Honor", nodeAffinityPolicy: "Ignore" })),
          nodeSelector: { [hostname]: a },
          tolerations: [toleratesReserved]
        }
      })
    ]
  ),
  fits("if its nodeSelector leaves out the node of its rack that would cause a skew", {
    checks: ["sched.filter.spread/affinity-policy"],
    node: { labels: { disk: "ssd" } },
    others: [closedNode("b", "r2", { disk: "ssd" }), closedNode("c", "r1"), ...podsOn(c, 1)],
    spec: { ...spreading(constraint()), nodeSelector: { disk: "ssd" } }
  }),
  withChecks(
    ["sched.filter.spread/min-domains", "sched.filter.spread/taints-policy"],
    waits(
      "if nodeTaintsPolicy Honor leaves fewer racks than minDomains",
      racks(1, 1, { nodeTaintsPolicy: "Honor", minDomains: 2 })
    )
  ),
  ...checking(
    ["sched.filter.spread/empty"],
    [
      fits("if its spread constraint has an empty selector, which counts no pod", racks(2, 0, { labelSelector: {} })),
      fits("if its spread constraint has no selector", racks(2, 0, { labelSelector: undefined }))
    ]
  ),
  withChecks(
    ["sched.filter.spread/label-keys"],
    waits(
      "if it lacks the label in the matchLabelKeys of its spread constraint",
      racks(1, 0, { matchLabelKeys: ["version"] })
    )
  ),
  ...checking(
    ["sched.filter.spread/minimum"],
    [
      waits(
        "if only the third rack has fewer pods",
        withOthers(closedNode("c", "r3"), ...podsOn(a, 1), ...podsOn(b, 2))
      ),
      waits("if the rack with fewer pods has an empty name", {
        others: [closedNode("b", ""), ...podsOn(a, 1)],
        spec: spreading(constraint())
      })
    ]
  ),
  fits("if the empty rack's node lacks the key of its second spread constraint", {
    checks: ["sched.filter.spread/eligible"],
    others: [closedNode("b", "r2", { [hostname]: undefined }), ...podsOn(a, 1)],
    spec: spreading(constraint(), constraint({ topologyKey: hostname }))
  }),
  fits("if only the optional one of two spread constraints with one key is violated", {
    checks: ["sched.filter.spread/skew"],
    ...racks(1, 0),
    spec: spreading(constraint({ whenUnsatisfiable: "ScheduleAnyway" }), constraint({ maxSkew: 2 }))
  })
]
