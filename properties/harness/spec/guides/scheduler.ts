/** The scheduler's guide. */
import type { Guide } from "#harness/spec/shape.ts"

export const schedulerGuide: Guide = {
  purpose: `The scheduler gives each new pod a node. It finds the nodes on which the pod fits, chooses one, and binds
    the pod to it. If there is none, it says so in the pod's status, and tries again when the cluster changes.`,
  topics: [
    {
      title: "An unfinished scheduler",
      text: `A scheduler without preemption or volumes skips their cases with
        \`--skip-group preemption --skip-group volumes\`. It must not bind a pod that has PVCs, or an ephemeral volume.`
    },
    {
      title: "What applies to your scheduler",
      text: `The steps and the rules apply, and so do the properties that need neither internal scheduler events nor
        client-side events. The event charts, the events and the other properties describe Plimsoll's own scheduler.`
    }
  ]
}
