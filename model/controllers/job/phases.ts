/** The phases of a Job, as substates of its controller's chart. */
import { censusOf, missingPods, surplusOf } from "#model/controllers/job/census.ts"
import { nextCreation_ms } from "#model/controllers/job/due.ts"
import type { View } from "#model/controllers/job/view.ts"
import type { Phases } from "#model/decision-chart.ts"

export const runningPhases: Phases<View> = {
  suspended: {
    when: { requires: "spec.suspend is true", holds: ({ cached }) => cached.owner.spec.suspend === true },
    description: "The sync deletes the active pods, and sets the condition Suspended.",
    next: { "running.creating": "the Job is resumed" }
  },
  scalingDown: {
    when: { requires: "there is a surplus", holds: (view) => surplusOf(view).count > 0 },
    description: "The sync removes the finalizers of the surplus pods, and then deletes them.",
    next: { "running.working": "the surplus is gone" }
  },
  backingOff: {
    when: {
      requires: "a pod is missing, and no missing pod's back-off has ended",
      holds: (view) => missingPods(view) > 0 && view.now_ms < nextCreation_ms(view)
    },
    description: "A pod has failed. Its replacement waits.",
    next: { "running.creating": "the back-off ends" }
  },
  creating: {
    when: { requires: "a pod is missing", holds: (view) => missingPods(view) > 0 },
    description: "The sync creates the missing pods.",
    next: { "running.working": "the pods exist" }
  },
  working: {
    description: "The Job has the pods that it wants. The sync counts those that finish.",
    next: {
      "running.backingOff": "a pod fails",
      "running.scalingDown": "parallelism is lowered",
      "running.suspended": "the Job is suspended",
      finishing: "the Job has an outcome"
    }
  }
}

export const finishingPhases: Phases<View> = {
  stoppingPods: {
    when: { requires: "a pod is active", holds: (view) => censusOf(view).active.length > 0 },
    description: "The sync deletes the active pods, and then writes FailureTarget or SuccessCriteriaMet.",
    next: { "finishing.counting": "no pod is active" }
  },
  counting: {
    description: "The sync counts the last pods. Once all have ended, it writes Failed or Complete.",
    next: { finished: "all pods are counted" }
  }
}
