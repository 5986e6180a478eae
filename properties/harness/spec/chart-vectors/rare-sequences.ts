/** Candidates for transitions that the harvested runs miss and the search cannot assemble. */
import type { Event } from "#model/events.ts"
import type { DaemonSetView } from "#model/events/controllers/daemon-set.ts"
import type { StatefulSetView } from "#model/events/controllers/stateful-set.ts"
import type { Harvest } from "#harness/spec/chart-vectors/harvest.ts"
import type { Sequence } from "#harness/spec/chart-vectors/sequence.ts"

const sequence = (...events: ReadonlyArray<Event>): Sequence =>
  events.map((event) => ({ clock_ms: 0, actor: "controller-manager/0", entity: "web", event }))

const running = { phase: "Running", isAvailable: true, isTerminating: false, isUpdated: false }

const statefulSetWith = (...pods: StatefulSetView["pods"]): Extract<Event, { type: "statefulSet.observed" }> => ({
  type: "statefulSet.observed",
  view: {
    start: 0,
    replicas: 1,
    isTerminating: false,
    podManagementPolicy: "Parallel",
    updateStrategy: "RollingUpdate",
    partition: 0,
    keptAtCurrent: 0,
    hasUpdate: true,
    pods
  }
})
const deleting = (ordinal: number): Event => ({ type: "statefulSet.deletionChosen", ordinal, isForced: false })

const twoOutdated = statefulSetWith({ ...running, ordinal: 0 }, { ...running, ordinal: 1 })
const replacingTwo: Event = { ...twoOutdated, view: { ...twoOutdated.view, replicas: 2, maxUnavailable: 2 } }

const daemonPod = { ...running, node: "a", isBound: true, isReady: true }
const surged: DaemonSetView = {
  observedGeneration: 2,
  updateStrategy: "RollingUpdate",
  maxSurge: 1,
  maxUnavailable: 0,
  nodes: [{ name: "a", fit: "eligible" }],
  pods: [
    { ...daemonPod, name: "old", created_ms: 0 },
    { ...daemonPod, name: "new", created_ms: 1_000, isUpdated: true }
  ]
}

export const rareSequences: Harvest = {
  "stateful-set.decision": [
    sequence(statefulSetWith({ ...running, ordinal: 0, phase: "Failed", isAvailable: false }), deleting(0)),
    sequence(statefulSetWith({ ...running, ordinal: 0 }, { ...running, ordinal: 1 }), deleting(1), deleting(0)),
    sequence(replacingTwo, deleting(1), deleting(0))
  ],
  "daemon-set.decision": [
    sequence({ type: "daemonSet.observed", view: surged }, { type: "daemonSet.deletionChosen", pod: "old" })
  ]
}
