/**
 * replica-set: keeps the number of a ReplicaSet's active pods at spec.replicas.
 *
 * States: absent, unobserved, observed, terminating, removed (initial: absent): the committed lifecycle.
 * Time:   none; availability depends on the clocks of the nodes and the controller.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes.io, "ReplicaSet"; pod-safety.md in design proposals. The controller's rules are in replica-set/;
 *         the shared controller sync is in model/controller.ts.
 */
import { setup } from "xstate"
import { absent, live, objectActions, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, type Remembered } from "#model/api-server/object-laws.ts"
import { stages } from "#model/api-server/stages.ts"
import { observesByName } from "#model/api-server/status-laws.ts"
import { isSelected } from "#model/controller.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"

/** The replica counts in the status are consistent with each other. */
const addsUp = ({ status }: ReplicaSet): boolean => {
  const { availableReplicas = 0, fullyLabeledReplicas: labelled = 0, readyReplicas = 0, replicas } = status
  return labelled <= replicas && readyReplicas <= replicas && availableReplicas <= readyReplicas
}
const { becomes, createdAs, ends, seenAs, terms } = stages<ReplicaSet, "unobserved" | "observed">({
  stageOf: ({ metadata, status }) => status.observedGeneration === metadata.generation ? "observed" : "unobserved",
  isSound: [["the replica counts in its status contradict each other", addsUp]],
  isFresh: ({ status }) => (status.observedGeneration ?? 0) === 0,
  mayBecome: [["status.observedGeneration is ahead of metadata.generation", (before, { metadata, status }) =>
    observesByName(before.status, status, metadata.generation)]],
  inWords: {
    stage: `"unobserved" if status.observedGeneration differs from metadata.generation. Otherwise "observed".`,
    always: "fullyLabeledReplicas ≤ status.replicas, and availableReplicas ≤ readyReplicas ≤ status.replicas.",
    atCreation: "status.observedGeneration is 0.",
    atUpdate: "status.observedGeneration exceeds metadata.generation only if it is unchanged or was 0."
  }
})

const replicaSet = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("unobserved"),
    isSeenObserved: seenAs("observed"),
    isSeenLive: seenAs("unobserved"),
    isReported: becomes("observed"),
    staysLive: becomes("unobserved"),
    ...ends
  },
  actions: objectActions
}).createMachine({
  id: "replicaSet",
  meta: { terms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "unobserved" }, {
      isSeenObserved: "observed", isSeenLive: "unobserved", isSeenTerminating: "terminating"
    }),
    unobserved: live("status.observedGeneration differs from metadata.generation: the status is stale.", {
      isReported: "observed", staysLive: "unobserved"
    }),
    observed: live("The status reflects the current generation.", {
      isReported: "observed", staysLive: "unobserved"
    }),
    terminating,
    removed
  }
})

export const charts = { "replica-set.replicaSet": replicaSet } as const

export const selects = (set: ReplicaSet, pod: Pod): boolean =>
  pod.metadata.namespace === set.metadata.namespace && isSelected(set.spec.selector, pod)
