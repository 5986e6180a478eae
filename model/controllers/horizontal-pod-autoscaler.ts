/**
 * horizontal-pod-autoscaler: scales a workload by its metrics. One chart is the autoscaler's committed lifecycle, and
 * the other says what each sync may and must do.
 *
 * States: absent, inactive, active, terminating, removed (initial: absent).
 * Time:   none; the controller syncs every 15 s.
 * Errors: a rejected request does not change the store.
 * Source: pkg/controller/podautoscaler/horizontal.go, apis/autoscaling/validation, v1.36.
 */
import { setup } from "xstate"
import { absent, live, objectActions, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, type Remembered } from "#model/api-server/object-laws.ts"
import { stages } from "#model/api-server/stages.ts"
import { decision } from "#model/controllers/horizontal-pod-autoscaler/decision.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { HorizontalPodAutoscaler } from "#model/objects/horizontal-pod-autoscaler.ts"

const { becomes, createdAs, ends, seenAs, terms } = stages<HorizontalPodAutoscaler, "inactive" | "active">({
  stageOf: ({ status }) => hasCondition(status, "ScalingActive") ? "active" : "inactive",
  isSound: [["its status has a negative number of replicas", ({ status }) =>
    (status.currentReplicas ?? 0) >= 0 && (status.desiredReplicas ?? 0) >= 0]],
  inWords: {
    stage: `"active" if the condition ScalingActive is True, else "inactive".`,
    always: "status.currentReplicas and status.desiredReplicas are not negative."
  }
})
const either = { isInactive: "inactive", isActive: "active" }

const autoscaler = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("inactive"), isSeenInactive: seenAs("inactive"), isSeenActive: seenAs("active"),
    isInactive: becomes("inactive"), isActive: becomes("active"), ...ends
  },
  actions: objectActions
}).createMachine({
  id: "autoscaler",
  meta: { terms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "inactive" },
      { isSeenInactive: "inactive", isSeenActive: "active", isSeenTerminating: "terminating" }),
    inactive: live("The controller has no usable metric yet, or the target has no replicas.", either),
    active: live("The controller last computed a number of replicas from a metric.", either),
    terminating,
    removed
  }
})

export const charts = {
  "horizontal-pod-autoscaler.autoscaler": autoscaler,
  "horizontal-pod-autoscaler.decision": decision
} as const
