/**
 * stateful-set: pods with stable names, managed in order. One chart follows a StatefulSet's committed versions, and the
 * other says what each sync may and must do.
 *
 * States: absent, unobserved, rolling, current, terminating, removed (initial: absent). The live states say whether,
 *         according to the status, all pods have the update revision.
 * Time:   none.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes apis/apps/validation ValidateStatefulSetUpdate, ValidateStatefulSetStatusUpdate;
 *         pkg/controller/statefulset/stateful_set_control.go, stateful_set_utils.go completeRollingUpdate, v1.36.
 */
import { setup } from "xstate"
import { absent, live, objectActions, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, type Remembered } from "#model/api-server/object-laws.ts"
import { type ChangeRules, ofStatus, stages } from "#model/api-server/stages.ts"
import { areNatural, keepsAllBut, observesByName } from "#model/api-server/status-laws.ts"
import { decision } from "#model/controllers/stateful-set/decision.ts"
import type { ObservedObjects } from "#model/observed.ts"

type StatefulSet = ObservedObjects["statefulsets"]

type Progress = "unobserved" | "rolling" | "current"
const progressOf = ({ metadata, status }: StatefulSet): Progress =>
  (status.observedGeneration ?? 0) !== metadata.generation ? "unobserved"
    : status.currentRevision === status.updateRevision ? "current" : "rolling"

const mayChange = ["replicas", "ordinals", "template", "updateStrategy", "revisionHistoryLimit",
  "persistentVolumeClaimRetentionPolicy", "minReadySeconds"] as const

/** The replica counts in the status are consistent, and no pod counts for two revisions. */
const addsUp = ({ status }: StatefulSet): boolean => {
  const { availableReplicas = 0, collisionCount, currentReplicas = 0, readyReplicas = 0, replicas,
    updatedReplicas = 0 } = status
  const isRolling = status.currentRevision !== status.updateRevision
  return areNatural(availableReplicas, collisionCount, currentReplicas, readyReplicas, replicas, updatedReplicas)
    && readyReplicas <= replicas && availableReplicas <= readyReplicas && currentReplicas <= replicas
    && updatedReplicas + (isRolling ? currentReplicas : 0) <= replicas
}
const isFresh = ({ status }: StatefulSet): boolean => status.replicas === 0 && (status.availableReplicas ?? 0) === 0
  && status.observedGeneration === undefined && status.updateRevision === undefined

/** currentRevision may change only to updateRevision. The first status may be that of an updated namesake. */
const revisionsAreValid = (before: StatefulSet, { status }: StatefulSet): boolean =>
  status.currentRevision === before.status.currentRevision || status.currentRevision === status.updateRevision
  || (before.status.observedGeneration === undefined && (status.observedGeneration ?? 0) > 1)
const statusRules: ChangeRules<StatefulSet> = [
  ["status.observedGeneration is ahead of metadata.generation", (before, { metadata, status }) =>
    observesByName(before.status, status, metadata.generation)],
  ["status.currentRevision changed to a revision other than updateRevision", revisionsAreValid],
  ["status.collisionCount decreased", (before, { status }) =>
    (status.collisionCount ?? 0) >= (before.status.collisionCount ?? 0)]
]

const { becomes, createdAs, ends, seenAs, terms } = stages<StatefulSet, Progress>({
  stageOf: progressOf, isFresh, isSound: [["the replica counts in its status contradict each other", addsUp]],
  mayBecome: [
    ["an immutable field of its spec changed", (before, set) => keepsAllBut(before.spec, set.spec, mayChange)],
    ...ofStatus(statusRules)
  ],
  inWords: {
    stage: `"unobserved" if status.observedGeneration differs from metadata.generation. Otherwise "current" if
      status.currentRevision equals status.updateRevision, else "rolling".`,
    always: `no count of the status is negative, and availableReplicas ≤ readyReplicas ≤ status.replicas.
      currentReplicas and updatedReplicas are each at most status.replicas, and so is their sum if the two revisions
      differ.`,
    atCreation: "status.replicas and availableReplicas are 0, and observedGeneration and updateRevision are absent.",
    atUpdate: `of the spec, only replicas, ordinals, template, updateStrategy, revisionHistoryLimit,
      persistentVolumeClaimRetentionPolicy and minReadySeconds change. If the status changes: status.observedGeneration
      exceeds metadata.generation only if it is unchanged or was 0; currentRevision changes only to updateRevision,
      unless observedGeneration goes from absent to above 1; collisionCount does not decrease.`
  }
})

const statefulSet = setup({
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
  id: "statefulSet",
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
    rolling: live("currentRevision differs from updateRevision: some pods are not updated yet.", {
      isRolling: "rolling", isCurrent: "current", isUnobserved: "unobserved"
    }),
    current: live("currentRevision equals updateRevision. Adopting an equal revision can begin a rollout.", {
      isCurrent: "current", isUnobserved: "unobserved", isRolling: "rolling"
    }),
    terminating,
    removed
  }
})

export const charts = {
  "stateful-set.statefulSet": statefulSet,
  "stateful-set.decision": decision
} as const
