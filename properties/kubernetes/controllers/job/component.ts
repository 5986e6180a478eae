/** The Job controller as the checks see it, with the back-off that its process must remember. */
import type { OwnerView } from "#model/controller/owner-view.ts"
import { type BackOff, endOf_ms, noBackOff } from "#model/controllers/job/back-off.ts"
import { censusOf } from "#model/controllers/job/census.ts"
import { specification } from "#model/controllers/job/decision.ts"
import type { Job } from "#model/controllers/job/laws.ts"
import { deadlineOf_ms } from "#model/controllers/job/outcome.ts"
import { actionFor, hasFailed, hasSucceeded, indexOf, uncountedOf } from "#model/controllers/job/pods.ts"
import { backOffIn, type View, type Write } from "#model/controllers/job/view.ts"
import { batch_ms } from "#model/limits/controllers/job.ts"
import { trackingFinalizer } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { type Memory, type Origin, ownerComponent } from "#properties/kubernetes/controller/owner.ts"
import { isSuccess, type OwnWrite } from "#properties/kubernetes/controller/owner/own-writes.ts"
import type { History } from "#properties/framework/history.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Component } from "#properties/framework/specification/component.ts"
import { isOn } from "#model/kinds/releases.ts"

/** The back-off after one write of the status. */
interface Entry {
  readonly process: string | undefined
  readonly isExact: boolean
  readonly request: Request | undefined
  /** The process keeps this one unless it is told that the write has succeeded. */
  readonly before: BackOff
  readonly after: BackOff
}

const ignoresFailures = ({ spec }: Job): boolean =>
  spec.podFailurePolicy?.rules.some(({ action }) => action === "Ignore") === true

const runningIn = ({ active = 0, terminating = 0 }: Job["status"]): number => active + terminating

/** The shortest back-off of all possible views that allow a write of this status. `view` is one of them. */
const shortestBackOff = (view: View, status: Job["status"], { now }: History): BackOff => {
  const { owner: job, pods } = view.cached
  if (pods.some(hasSucceeded)) return noBackOff
  const { failed } = censusOf(view).newly
  if (failed.length === 0) return view.remembered
  // The end of a deleted pod changes while it stops.
  const earliestEnd_ms = (pod: Pod): number => {
    const versions = now.pods.versions(pod.metadata.uid).flatMap(({ object }) => object ?? [])
    return Math.min(...[pod, ...versions].filter((version) => hasFailed(job, version)).map(endOf_ms))
  }
  // The status lists no ignored failure, so only its lower counts show that the sync has observed one.
  const countsFewer = runningIn(job.status) - runningIn(status) >= failed.length
  const observed = failed.filter((pod) =>
    actionFor(job, pod) === "Ignore" ? countsFewer : status.uncountedTerminatedPods?.failed?.includes(pod.metadata.uid)
  )
  const { failures, last_ms } = view.remembered
  if (observed.length === 0) return { failures, last_ms: Math.min(last_ms, ...failed.map(earliestEnd_ms)) }
  return { failures: failures + observed.length, last_ms: Math.max(...observed.map(earliestEnd_ms)) }
}

class BackOffs implements Memory<Job, View> {
  readonly #history: History
  /** By the uid of the Job, and by process. */
  readonly #entries = new Map<string, Map<string | undefined, Entry>>()
  /** The back-off with which each simulated sync began. */
  readonly #atStart = new WeakMap<object, BackOff>()

  constructor(history: History) {
    this.#history = history
  }

  viewOf(given: OwnerView<Job>, origin?: Origin): View {
    const removesStartTime = isOn(
      "MutableSchedulingDirectivesForSuspendedJobs",
      this.#history.releaseOf("job-controller")
    )
    const view = removesStartTime ? given : { ...given, keepsStartTime: true as const }
    const job = view.cached.owner
    if (origin === undefined) return { ...view, remembered: this.#longest(job) }
    if (!origin.isExact) return { ...view, remembered: this.#known(job, origin) }
    if (!this.#atStart.has(view.unobserved)) this.#atStart.set(view.unobserved, this.#known(job, origin))
    return { ...view, remembered: this.#atStart.get(view.unobserved)! }
  }

  #known({ metadata }: Job, { process }: Origin): BackOff {
    const entry = process === undefined ? undefined : this.#entries.get(metadata.uid)?.get(process)
    if (entry === undefined) return noBackOff
    if (entry.request === undefined || isSuccess(entry.request)) return entry.after
    return entry.isExact ? entry.before : noBackOff
  }

  /** The longest back-off that the leader can remember. */
  #longest(job: Job): BackOff {
    const { able, now } = this.#history
    const entries = [...(this.#entries.get(job.metadata.uid)?.values() ?? [])]
    if (entries.some(({ isExact }) => isExact)) {
      const leader = `${able.actor("controller-manager")} `
      const entry = entries.findLast(({ process }) => process!.startsWith(leader))
      if (entry === undefined) return noBackOff
      return isSuccess(entry.request) || entry.after.failures >= entry.before.failures ? entry.after : entry.before
    }
    const counted = (job.status.failed ?? 0) + uncountedOf(job, "failed").length
    if (counted === 0 && !ignoresFailures(job)) return noBackOff
    const pods = [...now.pods.changedBy("owner", job.metadata.uid, -Infinity)].flatMap(
      (uid) => now.pods.known(uid) ?? []
    )
    const ended = pods.filter((pod) => !isActive(pod) && !hasSucceeded(pod))
    // A recording may begin after the failed pods were removed.
    const seen_ms = this.#history.epoch_ms + (this.#history.origins.seen_ms(job.metadata.uid) ?? -Infinity)
    const failures = ignoresFailures(job) ? Math.max(counted, 2 * ended.length) : counted
    return { failures, last_ms: Math.max(seen_ms, ...ended.map(endOf_ms)) }
  }

  remember(view: View, { request, write }: OwnWrite, { isExact, process }: Origin): void {
    if (write.type !== "status.written" || view.sync.written !== undefined) return
    // The back-off is saved by the write that lists the finished pods, which comes before they lose their finalizers.
    const { newly } = censusOf(view)
    if (isExact && [...newly.failed, ...newly.succeeded].some(({ metadata }) => view.sync.patched.has(metadata.uid)))
      return
    const { uid } = view.cached.owner.metadata
    const after = isExact ? backOffIn(view) : shortestBackOff(view, (write.owner as Job).status, this.#history)
    const entries = this.#entries.get(uid) ?? new Map<string | undefined, Entry>()
    entries.delete(process)
    this.#entries.set(uid, entries.set(process, { process, isExact, request, before: view.remembered, after }))
  }
}

/** Of two equal failed pods of an index, the later one awaits the replacement. */
const reordered = (view: View): ReadonlyArray<View> => {
  const { owner, pods } = view.cached
  if (owner.spec.backoffLimitPerIndex === undefined) return []
  const failed = pods.filter((pod) => hasFailed(owner, pod))
  const rivals = [...Map.groupBy(failed, (pod) => indexOf(owner, pod)).values()].flatMap((group) => group.slice(0, -1))
  return rivals.map((last) => ({
    ...view,
    cached: { ...view.cached, pods: [...pods.filter((pod) => pod !== last), last] }
  }))
}

export const jobController: Component<View, Write> = ownerComponent<Job, View>({
  name: "the Job controller",
  part: "job-controller",
  of: "jobs",
  queues: ["job", "job_orphan_pod"],
  finalizer: trackingFinalizer,
  reaction_ms: 2 * batch_ms,
  specification,
  instantsOf: ({ cached }) => [deadlineOf_ms(cached.owner)],
  reordered,
  memory: (history) => new BackOffs(history)
})
