/**
 * daemon-set: one pod on each eligible node. One chart follows a DaemonSet's committed versions, and the other says
 * what each sync may and must do.
 *
 * States: absent, unobserved, rolling, current, terminating, removed (initial: absent). The live states say whether,
 *         according to the status, every eligible node has a pod of the current template.
 * Time:   none.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes apis/apps/validation ValidateDaemonSetUpdate, ValidateDaemonSetStatusUpdate;
 *         registry/apps/daemonset/strategy.go; apis/apps/v1/conversion.go (the generation of the template is an
 *         annotation); pkg/controller/daemon/daemon_controller.go updateDaemonSetStatus, v1.36.
 */
import { setup } from "xstate"
import { absent, live, objectActions, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, type Remembered } from "#model/api-server/object-laws.ts"
import { type ChangeRules, ofStatus, stages } from "#model/api-server/stages.ts"
import { areNatural, keeps, observesByName } from "#model/api-server/status-laws.ts"
import { decision } from "#model/controllers/daemon-set/decision.ts"
import { equal } from "#model/objects/equality.ts"
import type { ObservedObjects } from "#model/observed.ts"

type DaemonSet = ObservedObjects["daemonsets"]

type Progress = "unobserved" | "rolling" | "current"
const progressOf = ({ metadata, status }: DaemonSet): Progress =>
  (status.observedGeneration ?? 0) !== metadata.generation ? "unobserved"
    : (status.updatedNumberScheduled ?? 0) < status.desiredNumberScheduled ? "rolling" : "current"

/** Every count except numberMisscheduled is over the eligible nodes, and counts each node once. */
const addsUp = ({ status }: DaemonSet): boolean => {
  const { collisionCount, currentNumberScheduled: current, desiredNumberScheduled: desired, numberAvailable = 0,
    numberMisscheduled, numberReady, numberUnavailable = 0, updatedNumberScheduled = 0 } = status
  return areNatural(collisionCount, current, desired, numberAvailable, numberMisscheduled, numberReady,
    numberUnavailable, updatedNumberScheduled)
    && current <= desired && numberReady <= current && updatedNumberScheduled <= current
    && numberAvailable <= numberReady && numberUnavailable === desired - numberAvailable
}
const isFresh = ({ status }: DaemonSet): boolean => status.desiredNumberScheduled === 0
  && status.currentNumberScheduled === 0 && status.numberMisscheduled === 0 && status.observedGeneration === undefined

const templateGenerationOf = ({ metadata: { annotations = {} } }: DaemonSet): number =>
  Number(annotations["deprecated.daemonset.template.generation"])
/** The API server maintains the template generation and ignores the client's value. */
const countsTemplates = (before: DaemonSet, set: DaemonSet): boolean => templateGenerationOf(set)
  === templateGenerationOf(before) + (equal(before.spec.template, set.spec.template) ? 0 : 1)

const statusRules: ChangeRules<DaemonSet> = [
  ["status.observedGeneration is ahead of metadata.generation", (before, { metadata, status }) =>
    observesByName(before.status, status, metadata.generation)],
  ["status.collisionCount decreased", (before, { status }) =>
    (status.collisionCount ?? 0) >= (before.status.collisionCount ?? 0)]
]

const { becomes, createdAs, ends, seenAs, terms } = stages<DaemonSet, Progress>({
  stageOf: progressOf, isSound: [["the node counts in its status contradict each other", addsUp]],
  isFresh: [
    ["it is created with a status", isFresh],
    ["it is created without a template generation", (set) => templateGenerationOf(set) >= 1]
  ],
  mayBecome: [
    ["spec.selector changed", (before, set) => keeps(before.spec, set.spec, ["selector"])],
    ["its template generation annotation does not count the changes of its template", countsTemplates],
    ...ofStatus(statusRules)
  ],
  inWords: {
    stage: `"unobserved" if status.observedGeneration differs from metadata.generation. Otherwise "rolling" if
      status.updatedNumberScheduled < status.desiredNumberScheduled, else "current".`,
    always: `no count of the status is negative. numberAvailable ≤ numberReady ≤ currentNumberScheduled ≤
      desiredNumberScheduled, updatedNumberScheduled ≤ currentNumberScheduled, and numberUnavailable is
      desiredNumberScheduled − numberAvailable.`,
    atCreation: `desiredNumberScheduled, currentNumberScheduled and numberMisscheduled are 0, observedGeneration is
      absent, and the annotation "deprecated.daemonset.template.generation" is at least 1.`,
    atUpdate: `spec.selector is unchanged. That annotation rises by 1 if spec.template changes, and otherwise stays. If
      the status changes: status.observedGeneration exceeds metadata.generation only if it is unchanged or was 0;
      collisionCount does not decrease.`
  }
})

const daemonSet = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("unobserved"),
    isSeenUnobserved: seenAs("unobserved"),
    isSeenRolling: seenAs("rolling"),
    isSeenCurrent: seenAs("current"),
    isUnobserved: becomes("unobserved"),
    isRolling: becomes("rolling"),
    isCurrent: becomes("current"),
    ...ends
  },
  actions: objectActions
}).createMachine({
  id: "daemonSet",
  meta: { terms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "unobserved" }, {
      isSeenUnobserved: "unobserved", isSeenRolling: "rolling", isSeenCurrent: "current",
      isSeenTerminating: "terminating"
    }),
    unobserved: live("status.observedGeneration differs from metadata.generation: the status is stale.", {
      isUnobserved: "unobserved", isRolling: "rolling", isCurrent: "current"
    }),
    rolling: live("An eligible node has no pod yet, or a pod of an older template.", {
      isRolling: "rolling", isCurrent: "current", isUnobserved: "unobserved"
    }),
    current: live("Every eligible node has a pod of the current template, until a node is added or a pod is lost.", {
      isCurrent: "current", isRolling: "rolling", isUnobserved: "unobserved"
    }),
    terminating,
    removed
  }
})

export const charts = {
  "daemon-set.daemonSet": daemonSet,
  "daemon-set.decision": decision
} as const
