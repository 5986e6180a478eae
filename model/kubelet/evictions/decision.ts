/**
 * Which pod a kubelet may evict.
 *
 * States: idle, limits, pressure (initial: idle). The chart kubelet.shortage says when a threshold counts as crossed.
 * Time:   the eviction manager makes a pass every evictionPeriod_ms. After an eviction for pressure it waits for that
 *         pod, for at most evictionCleanup_ms_max.
 * Errors: none. The pod's worker carries the eviction out.
 * Source: synchronize and localStorageEviction in pkg/kubelet/eviction/eviction_manager.go; rankMemoryPressure,
 *         rankPIDPressure and rankDiskPressureFunc in helpers.go, v1.36.
 */
import { decisionChart } from "#model/decision-chart.ts"
import type { Condition } from "#model/described.ts"
import { evictionCleanup_ms_max, evictionPeriod_ms } from "#model/limits/kubelet.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface Candidate {
  readonly priority: number
  readonly isCritical: boolean
  readonly hasStatistics: boolean
  readonly exceedsRequest: boolean
  readonly usage: number
}

export interface View {
  readonly resource?: "memory" | "disk" | "pid" | undefined
  readonly pod: Candidate
  readonly others: ReadonlyArray<Candidate>
  readonly volumeOverLimit?: string | undefined
  readonly exceedsStorageLimit?: boolean
  readonly hasEvictedForLimit: boolean
  readonly isAwaitingCleanup: boolean
}

export interface Write {
  readonly type: "pod.evicted"
  readonly volume?: string | undefined
}

/** Negative if the first pod is evicted before the second. */
const byRequestAndPriority = (first: Candidate, second: Candidate): number =>
  Number(second.exceedsRequest) - Number(first.exceedsRequest) || first.priority - second.priority

/** Kubernetes ranks the pods without statistics before all others. */
const rivalsOf = ({ others, pod }: View): ReadonlyArray<Candidate> =>
  pod.hasStatistics ? others.filter(({ isCritical }) => !isCritical) : []

const isNotCritical: Condition<View, Write> = {
  requires: "the pod is not critical",
  holds: ({ pod }) => !pod.isCritical
}

const ranksFirst: Condition<View, Write> = {
  requires: `no rival ranks before the pod. A pod that exceeds its request ranks before one that does not, and among
    those alike a pod with a lower priority ranks first`,
  holds: (view) => rivalsOf(view).every((rival) => byRequestAndPriority(rival, view.pod) >= 0)
}

const usesMost: Condition<View, Write> = {
  requires: "no rival with the same priority and the same exceedsRequest has a greater usage than the pod",
  holds: (view) =>
    rivalsOf(view).every((rival) => byRequestAndPriority(rival, view.pod) !== 0 || rival.usage <= view.pod.usage)
}

const isFirstOfPass: Condition<View, Write> = {
  requires: "hasEvictedForLimit is false",
  holds: ({ hasEvictedForLimit }) => !hasEvictedForLimit
}

const followsCleanup: Condition<View, Write> = {
  requires: "isAwaitingCleanup is false",
  holds: ({ isAwaitingCleanup }) => !isAwaitingCleanup
}

const exceedsLimit: Condition<View, Write> = {
  requires: "event.volume is volumeOverLimit, or the event names no volume and exceedsStorageLimit is true",
  holds: ({ exceedsStorageLimit = false, volumeOverLimit }, { volume }) =>
    volume ? volume === volumeOverLimit : exceedsStorageLimit
}

const due = ({ exceedsStorageLimit = false, pod, volumeOverLimit }: View): ReadonlyArray<Work<Write>> => {
  if ((volumeOverLimit === undefined && !exceedsStorageLimit) || pod.isCritical) return []
  const detail =
    volumeOverLimit === undefined
      ? "it exceeds its ephemeral-storage limit"
      : `its volume ${volumeOverLimit} exceeds its sizeLimit`
  return [{ name: "limit", write: "pod.evicted", timer_ms: evictionPeriod_ms + evictionCleanup_ms_max, detail }]
}

const chart = decisionChart<View, Write>({
  view: {
    resource: "The resource that is short. Absent while the pass checks the limits of storage, which it does first.",
    pod: `The pod: its priority, whether it is static or critical, and whether the kubelet has statistics of it. For
      memory and disk space, usage is the bytes by which it exceeds its request. For PIDs, usage is its number of
      processes, and exceedsRequest is false.`,
    others: "The same for the other pods that the kubelet has admitted and does not terminate.",
    volumeOverLimit: "The name of an emptyDir volume of the running pod that exceeds its sizeLimit.",
    exceedsStorageLimit: "True if the pod or one of its containers uses more than its ephemeral-storage limit.",
    hasEvictedForLimit: "True if this pass has evicted a pod for either kind of limit.",
    isAwaitingCleanup: `True if a pod was evicted for pressure less than evictionCleanup_ms_max ago, and it is not
      cleaned up yet.`
  },
  writes: { "pod.evicted": "Has the pod's worker terminate it. event.volume names the volume that is over its limit." },
  work: {
    limit: `A pod that is not critical has a volumeOverLimit, or exceedsStorageLimit is true. It is due after the
      next pass, which may first wait for an earlier eviction.`
  },
  terms: { rival: "One of the others that is not critical. A pod without statistics has no rivals." },
  states: {
    limits: {
      when: { requires: "resource is absent", holds: ({ resource }) => resource === undefined },
      description: "The kubelet evicts each pod that exceeds a limit of local storage, with or without pressure.",
      allows: { "pod.evicted": { evictsForLimit: { isNotCritical, exceedsLimit } } }
    },
    pressure: {
      description: "The kubelet evicts one pod, and waits for it before the next.",
      allows: {
        "pod.evicted": { evictsForPressure: { isNotCritical, ranksFirst, usesMost, isFirstOfPass, followsCleanup } }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
