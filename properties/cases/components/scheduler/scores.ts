/**
 * The cases in which two nodes fit, and the default plugins prefer the node `a`. The outcome allows both nodes. The
 * choice is judged by the profile "scores".
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import {
  container,
  create,
  type Fields,
  kept,
  labelled,
  named,
  ownerReference,
  workload
} from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import {
  a,
  arrival,
  boundPod,
  closedNode,
  hostname,
  type Layout,
  newPod,
  openNode,
  podWith,
  preferred,
  rack,
  requesting
} from "#properties/cases/components/scheduler/layout.ts"
import { byName, expression } from "#properties/cases/components/scheduler/node-filters.ts"
import { cpu } from "#properties/cases/components/scheduler/capacity.ts"
import { b, constraint, db, near, podTerm, spreading } from "#properties/cases/components/scheduler/pod-filters.ts"
import { createNode, type NodeFields, own } from "#properties/cases/objects.ts"
import { checking } from "#properties/cases/requirements.ts"

const preferring = (says: string, layout: Layout, other: NodeFields = {}): Situation =>
  arrival(
    `A pod is bound to the node ${says}`,
    { ...layout, others: [openNode(b, other), ...(layout.others ?? [])] },
    podWith({ spec: { nodeName: { $oneOf: [a, b] } } })
  )
const inOtherRack = { labels: { [rack]: "r2" } }
const weighted = (kind: string, entry: Fields): Fields => ({
  affinity: { [kind]: { [preferred]: [{ weight: 100, ...entry }] } }
})

const discouraged = (key: string): Fields => ({ key, effect: "PreferNoSchedule" })
const withWeight = (weight: number, node: string): Fields => ({ weight, preference: byName("In", node) })
const withImage = (name: string): NodeFields => ({ images: [{ names: [name], sizeBytes: 50_000_000_000 }] })
/** Without its preference the pod would go to the node `b`, which has a little more room. */
const ballast = boundPod("ballast", { labels: {}, main: cpu("500m") })
const withoutLabels = createNode(own("bare"), {
  isReady: true,
  labels: { [hostname]: undefined, [zoneLabel]: undefined }
})

const emptySet = workload("web", { replicas: 0 })
const owners: Readonly<Record<string, SessionStep>> = {
  ReplicaSet: create("replicasets", emptySet),
  StatefulSet: create("statefulsets", emptySet),
  ReplicationController: create("replicationcontrollers", workload("web", { replicas: 0, selector: labelled("web") }))
}
const withoutSelector = create("services", named("external", { spec: { clusterIP: "None" } }))

const ownedBy = ({ request }: SessionStep): SessionStep => {
  const { metadata, ...rest } = (request as unknown as { readonly object: { readonly metadata: Fields } }).object
  const ownerReferences = [ownerReference("owner", { controller: true })]
  return create("pods", { ...rest, metadata: { ...metadata, ownerReferences } })
}

export const scores: ReadonlyArray<Situation> = [
  ...checking(
    ["sched.score/resources"],
    [
      preferring("with more room", { others: [boundPod("large", { main: cpu("3") }, b)], main: cpu("500m") }),
      preferring("without a large pod-level request", {
        others: [ballast, boundPod("large", { spec: requesting({ cpu: "3" }) }, b)]
      })
    ]
  ),
  preferring(
    "that its pod affinity prefers in a selected namespace",
    {
      checks: ["sched.score/pod-affinity"],
      others: [ballast, boundPod("db", db)],
      spec: weighted("podAffinity", {
        podAffinityTerm: podTerm("db", {
          namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": caseId } }
        })
      })
    },
    inOtherRack
  ),
  preferring(
    "without a PreferNoSchedule taint",
    { checks: ["sched.score/taints"] },
    { spec: { taints: [{ key: "team", effect: "PreferNoSchedule" }] } }
  ),
  preferring("that its node affinity prefers", {
    checks: ["sched.score/node-affinity"],
    spec: weighted("nodeAffinity", { preference: { matchExpressions: [expression(hostname, "In", a)] } })
  }),
  ...checking(
    ["sched.score/pod-affinity"],
    [
      preferring(
        "that its pod affinity prefers",
        { others: [boundPod("db", db)], spec: weighted("podAffinity", { podAffinityTerm: podTerm("db") }) },
        inOtherRack
      ),
      preferring(
        "that its pod affinity prefers, although a selected pod is on a node without labels",
        {
          others: [ballast, boundPod("db", db), withoutLabels, boundPod("far", db, own("bare"))],
          spec: weighted("podAffinity", { podAffinityTerm: podTerm("db") })
        },
        inOtherRack
      ),
      preferring(
        "that its anti-affinity prefers",
        { others: [boundPod("db", db, b)], spec: weighted("podAntiAffinity", { podAffinityTerm: podTerm("db") }) },
        inOtherRack
      )
    ]
  ),
  preferring(
    "that ScheduleAnyway prefers",
    {
      checks: ["sched.score/spread"],
      others: [boundPod("twin", {}, b)],
      spec: spreading(constraint({ whenUnsatisfiable: "ScheduleAnyway" }))
    },
    inOtherRack
  ),
  preferring(
    "whose PreferNoSchedule taint it tolerates",
    {
      checks: ["sched.score/taints"],
      node: { spec: { taints: [discouraged("team")] } },
      others: [ballast],
      spec: { tolerations: [discouraged("team")] }
    },
    { spec: { taints: [discouraged("other")] } }
  ),
  preferring("whose preference has the higher weight", {
    checks: ["sched.score/node-affinity"],
    others: [ballast],
    spec: { affinity: { nodeAffinity: { [preferred]: [withWeight(10, b), withWeight(90, a)] } } }
  }),
  ...checking(
    ["sched.score/images"],
    [
      preferring("that has its image", {
        node: withImage(own("image:1")),
        others: [ballast],
        main: { image: own("image:1") }
      }),
      preferring("that has the latest tag of its untagged image", {
        node: withImage(own("image:latest")),
        others: [ballast],
        main: { image: own("image") }
      }),
      preferring("that has the image of its init container", {
        node: withImage(own("image:1")),
        others: [ballast],
        spec: { initContainers: [container({ name: "init", image: own("image:1") })] }
      })
    ]
  ),
  preferring("whose use of CPU and memory it balances", {
    checks: ["sched.score/balance"],
    others: [
      boundPod("cache", { main: requesting({ cpu: "100m", memory: "2Gi" }) }),
      boundPod("solver", { main: requesting({ cpu: "1800m", memory: "100Mi" }) }, b)
    ],
    main: requesting({ cpu: "2", memory: "100Mi" })
  }),
  ...checking(
    ["sched.score/symmetry"],
    [
      preferring(
        "of a pod that prefers it",
        { others: [boundPod("db", { ...db, spec: weighted("podAffinity", { podAffinityTerm: podTerm("web") }) })] },
        inOtherRack
      ),
      preferring(
        "of a pod that requires it",
        { others: [boundPod("db", { ...db, spec: near(podTerm("web")) })] },
        inOtherRack
      ),
      preferring(
        "without a pod that prefers to avoid it",
        {
          others: [
            ballast,
            boundPod("db", { ...db, spec: weighted("podAntiAffinity", { podAffinityTerm: podTerm("web") }) }, b)
          ]
        },
        inOtherRack
      )
    ]
  ),
  preferring(
    "that has the topology key of ScheduleAnyway",
    {
      checks: ["sched.score/spread-key"],
      others: [ballast],
      spec: spreading(constraint({ whenUnsatisfiable: "ScheduleAnyway" }))
    },
    { labels: { [rack]: undefined } }
  ),
  preferring("without another pod of its Service", {
    checks: ["sched.score/spread-default"],
    others: [
      ballast,
      create("services", named("web", { spec: { clusterIP: "None", selector: labelled("web") } })),
      boundPod("twin", {}, b)
    ]
  }),
  ...checking(
    ["sched.score/resources"],
    [
      preferring("with room, although the other one reports no memory", {}, { allocatable: { memory: "0" } }),
      preferring(
        "with room for its CPU, although the other one reports no memory",
        { main: cpu("1") },
        { allocatable: { cpu: "1", memory: "0" } }
      ),
      preferring("with room, although the other one reports nothing", {}, { allocatable: { cpu: "0", memory: "0" } }),
      preferring("with room, although the other one's memory is overcommitted", {
        others: [boundPod("large", { main: requesting({ cpu: "2", memory: "5Gi" }) }, b)],
        main: cpu("500m")
      })
    ]
  ),
  preferring(
    "whose NoSchedule taint it tolerates, and not to one with a PreferNoSchedule taint",
    {
      checks: ["sched.score/highest", "sched.score/taints"],
      node: { spec: { taints: [{ key: "team", effect: "NoSchedule" }] } },
      spec: { tolerations: [{ key: "team", operator: "Exists" }] }
    },
    { spec: { taints: [discouraged("other")] } }
  ),
  preferring(
    "whose rack has two nodes with pods that its affinity prefers",
    {
      checks: ["sched.score/pod-affinity"],
      others: [closedNode("c", "r1"), boundPod("db", db), boundPod("replica", db, own("c")), boundPod("third", db, b)],
      spec: weighted("podAffinity", { podAffinityTerm: podTerm("db") })
    },
    inOtherRack
  ),
  ...Object.entries(owners).map(([kind, owner]) => ({
    ...preferring(`without another pod of its ${kind}`, {
      checks: ["sched.score/spread-default"] as const,
      others: [ballast, withoutSelector, kept("owner", owner), ownedBy(boundPod("twin", {}, b))]
    }),
    when: [ownedBy(newPod())]
  }))
]
