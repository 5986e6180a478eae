/**
 * A Job finishes when its programs exit. Only the simulated cluster knows what a program does.
 *
 * Exemptions: an unschedulable pod, and a program that keeps failing or being stopped, since nothing runs between its
 * attempts.
 */
import { isFinished } from "#model/controllers/job/laws.ts"
import type { Pod } from "#model/objects/pod.ts"
import { programOf } from "#model/objects/programs.ts"
import { isActive } from "#model/pod/phase.ts"
import { isForeign } from "#properties/controllers/job/fields.ts"
import type { History } from "#properties/history.ts"
import type { Said } from "#properties/property.ts"

/** The name of a container that exits by itself and, according to the pod's status, is still running. */
const atWork = ({ spec, status }: Pod): string | undefined => spec.containers.find((container) => {
  const { exitCode = 0, kind } = programOf(container) ?? {}
  return kind === "job" && exitCode === 0
    && status.containerStatuses?.find(({ name }) => name === container.name)?.state.running !== undefined
})?.name

export const areDone = ({ now }: History) => ({
  holds: (): Said => {
    let held = 0
    for (const job of now.jobs.all()) {
      if (isForeign(job)) continue
      held++
      if (isFinished(job)) continue
      for (const pod of now.pods.by("owner", job.metadata.uid)) {
        const working = isActive(pod) ? atWork(pod) : undefined
        if (working !== undefined) return `container ${working} of ${pod.metadata.name} is still running`
      }
    }
    return held
  }
})
