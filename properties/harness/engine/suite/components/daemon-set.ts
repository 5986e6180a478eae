/** The cases of the DaemonSet controller. Each has two machines of its own, which its DaemonSet selects. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  container,
  type Fields,
  kept,
  labelled,
  list,
  nthPod,
  patch,
  podSpecWith,
  remove
} from "#properties/harness/engine/generators/sessions/steps.ts"
import { caseId, type EndState, type Situation, type Suite } from "#properties/harness/engine/suite/case.ts"
import {
  brokenImage,
  creates,
  createWorkload,
  deletes,
  earlyNamesakesOf,
  lifeOf,
  reports,
  setImage,
  webPod,
  webPods,
  withImage,
  type Workload
} from "#properties/harness/engine/suite/components/shared/workloads.ts"
import {
  change,
  controllerManager,
  counted,
  createNode,
  neverReady,
  own,
  ownWorker,
  pairsOf,
  relabel,
  removeNow,
  reserved,
  toleratesReserved
} from "#properties/harness/engine/suite/objects.ts"
import { addedAndReplaced, firstOf, replaced } from "#properties/harness/engine/suite/watched-objects.ts"

const resource = "daemonsets"
const a = own("a")
const ofCase = { "plimsoll.test/case": caseId }
const workers = ["a", "b"].map((name) => ownWorker(name, { labels: ofCase }))

const set = (spec: Fields = {}, podSpec: Fields = podSpecWith()): SessionStep =>
  createWorkload(resource, spec, { nodeSelector: ofCase, tolerations: [toleratesReserved], ...podSpec })
const rollOut = (image = "web:2"): SessionStep => setImage(resource, image)
const rolling = (maxSurge: number | string, maxUnavailable: number | string): Fields => ({
  updateStrategy: { rollingUpdate: { maxSurge, maxUnavailable } }
})
const setTaints = (...effects: ReadonlyArray<string>): SessionStep =>
  change("nodes", a, { taints: [reserved, ...effects.map((effect) => ({ key: "maintenance", effect }))] })
const pods = (count: number): ReadonlyArray<EndState> => counted("pods", count)
const given = [set()]
const onlyOnA = { key: "kubernetes.io/hostname", operator: "In", values: [a] }

const placement: ReadonlyArray<Situation> = [
  { name: "A node with a NoSchedule taint gets no pod", given: [setTaints("NoSchedule")], when: given, ends: pods(1) },
  {
    name: "A node with a PreferNoSchedule taint gets a pod",
    given: [setTaints("PreferNoSchedule")],
    when: given,
    ends: pods(2)
  },
  {
    name: "A cordoned node gets a pod",
    given: [change("nodes", a, { unschedulable: true })],
    when: given,
    ends: pods(2)
  },
  {
    name: "The template's node affinity limits the nodes",
    given: [
      set(
        {},
        podSpecWith({
          affinity: {
            nodeAffinity: {
              requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [onlyOnA] }] }
            }
          }
        })
      )
    ],
    ends: pods(1)
  },
  { name: "The template names one node", given: [set({}, podSpecWith({ nodeName: a }))], ends: pods(1) },
  {
    name: "A pod that no node has room for is created once",
    given: [set({}, podSpecWith({}, container({ resources: { requests: { cpu: "1000" } } })))],
    ends: pods(2)
  },
  {
    name: "A pod becomes available after minReadySeconds",
    given: [set({ minReadySeconds: 10 })],
    ends: counted(resource, 1, { status: { numberAvailable: 2 } })
  }
]

const bounds = [
  { maxSurge: 0, maxUnavailable: 1 },
  { maxSurge: 0, maxUnavailable: "1%" },
  { maxSurge: 0, maxUnavailable: "100%" },
  { maxSurge: 1, maxUnavailable: 0 },
  { maxSurge: "100%", maxUnavailable: 0 }
]

const rollouts: ReadonlyArray<Situation> = [
  ...bounds.flatMap(({ maxSurge, maxUnavailable }) => {
    const name = `Two pods are rolled out with maxSurge ${maxSurge} and maxUnavailable ${maxUnavailable}`
    const creation = [set(rolling(maxSurge, maxUnavailable))]
    return [
      { name, given: creation, when: [rollOut()], ends: withImage(2, "web:2") },
      { name: `${name}, and no new pod becomes ready`, given: creation, when: [rollOut(brokenImage)] }
    ]
  }),
  {
    name: "Old pods that are not ready are all replaced at once",
    given: [set({}, neverReady)],
    when: [rollOut()],
    ends: withImage(2, "web:2")
  },
  {
    name: "With OnDelete, only a deleted pod gets the new revision",
    given: [set({ updateStrategy: { type: "OnDelete" } }), after(4_000, rollOut())],
    when: [webPods, removeNow("pods", nthPod(0))],
    ends: withImage(1, "web:2")
  },
  {
    name: "A rollback uses the old revision again",
    given: [...given, after(4_000, rollOut())],
    when: [rollOut("web:1")],
    ends: counted("controllerrevisions", 2)
  },
  {
    name: "A node gets a NoSchedule taint before a rollout with a surge",
    given: [set(rolling(1, 0)), after(4_000, setTaints("NoSchedule"))],
    when: [rollOut()]
  }
]

const pairs: ReadonlyArray<Situation> = pairsOf({
  "a surge": rolling(1, 0),
  minReadySeconds: { minReadySeconds: 4 },
  "no history": { revisionHistoryLimit: 0 }
}).map(({ fields, says }) => ({
  name: `A DaemonSet with ${says} loses a pod during a rollout`,
  given: [set(fields)],
  when: [webPods, rollOut(), removeNow("pods", nthPod(1))].map((step) => ({ ...step, mayFail: true })),
  ends: withImage(2, "web:2")
}))

const leave = relabel("nodes", a, { "plimsoll.test/case": null })
const spare = createNode(own("spare"), { labels: ofCase })
const tolerant = [set({}, podSpecWith({ tolerations: [{ operator: "Exists" }], terminationGracePeriodSeconds: 0 }))]

const revisions = "controllerrevisions"
const findRevisions = kept("revisions", list(revisions))
const firstRevision = "{{revisions.items.0.metadata.name}}"
const daemonSets: Workload = { kind: "DaemonSet", resource, creation: (podSpec) => set({}, podSpec) }

const watches: ReadonlyArray<Situation> = [
  { name: "A DaemonSet is added", given: [], when: given, writes: [creates, reports(resource)], ends: pods(2) },
  {
    name: "A DaemonSet's template changes",
    given,
    when: [rollOut()],
    writes: [{ verb: "create", resource: "controllerrevisions", does: "creates a revision" }],
    ends: withImage(2, "web:2")
  },
  { name: "A Node is added", given: tolerant, when: [spare], ends: pods(3) },
  { name: "A Node is deleted", given: [spare, ...tolerant], when: [remove("nodes", own("spare"))] },
  {
    name: "A node's labels change so that it is selected",
    given: [leave, ...given],
    when: [relabel("nodes", a, ofCase)],
    ends: pods(2)
  },
  { name: "A node's labels change so that it is no longer selected", given, when: [leave], writes: [deletes] },
  { name: "A node gets a NoSchedule taint, and keeps its pod", given, when: [setTaints("NoSchedule")], ends: pods(2) },
  { name: "A node gets a NoExecute taint", given, when: [setTaints("NoExecute")] },
  {
    name: "A node loses its taint",
    given: [setTaints("NoSchedule"), after(1_000, set())],
    when: [setTaints()],
    ends: pods(2)
  },
  { name: "A second pod that matches is added to a node", given, when: [webPod("twin", podSpecWith({ nodeName: a }))] },
  {
    name: "A pod's labels change so that it no longer matches",
    given,
    when: [webPods, relabel("pods", nthPod(0), labelled("other"))],
    ends: pods(3)
  },
  {
    name: "The revision is deleted",
    given,
    when: [findRevisions, remove(revisions, firstRevision)],
    ends: counted(revisions, 1)
  },
  {
    name: "An old revision gets the highest number",
    given: [set({ updateStrategy: { type: "OnDelete" } }), after(4_000, findRevisions), rollOut()],
    when: [after(4_000, patch(revisions, firstRevision, { revision: 9 }))],
    ends: counted(revisions, 1, { revision: 10 })
  },
  ...earlyNamesakesOf(daemonSets),
  ...lifeOf(daemonSets),
  ...addedAndReplaced({ says: "The current revision", given, ...firstOf(revisions, ["data", "revision"]) }),
  replaced({ says: "A pod", given, ...firstOf("pods") }),
  replaced({ says: "A Node with a pod", given: tolerant, creation: spare, isAlone: true })
]

const onOwnMachines = (situations: ReadonlyArray<Situation>): ReadonlyArray<Situation> =>
  situations.map((situation) => ({ ...situation, workers }))

export const daemonSetSuite: Suite = {
  component: "daemonset-controller",
  prefix: "daemon-set",
  process: controllerManager,
  subject: resource,
  groups: {
    placement: onOwnMachines(placement),
    rollouts: onOwnMachines(rollouts),
    pairs: onOwnMachines(pairs),
    watches: onOwnMachines(watches)
  }
}
