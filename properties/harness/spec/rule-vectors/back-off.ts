/** Vectors for the back-offs. Where a chart computes the delay, the case's history is run through that chart. */
import { type AnyMachineSnapshot, type AnyStateMachine, type ContextFrom, initialTransition, transition } from "xstate"
import { backOffAfter, endOfBackOff_ms, noBackOff } from "#model/controllers/job/back-off.ts"
import { charts as informerCharts } from "#model/informer.ts"
import { container, nextPullBackOff_ms, restartDelay_ms } from "#model/kubelet/container.ts"
import * as client from "#model/limits/client.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { chart as queuedPod } from "#model/scheduler/queue-pod.ts"
import { backoff_ms } from "#model/work-queue.ts"
import { ago, now, pod } from "#harness/spec/rule-vectors/objects.ts"
import { exactly, type RuleFile, ruleFile } from "#harness/spec/rule-vectors/rule-file.ts"

/** Sends events to one instance of a chart. Throws if the chart rejects an event. */
class Instance<Chart extends AnyStateMachine> {
  readonly #chart: AnyStateMachine
  #snapshot: AnyMachineSnapshot

  constructor(chart: Chart) {
    this.#chart = chart
    this.#snapshot = initialTransition(this.#chart)[0]
  }
  get context(): ContextFrom<Chart> {
    return this.#snapshot.context
  }
  send(type: string, clock_ms: number, fields: object = {}): void {
    const event = { type, clock_ms, ...fields }
    if (!this.#snapshot.can(event)) throw new Error(`the chart ${this.#chart.id} rejects ${JSON.stringify(event)}`)
    this.#snapshot = transition(this.#chart, this.#snapshot, event)[0]
  }
}

const times = <T>(count: number, value: T): Array<T> => Array.from({ length: count }, () => value)
/** One case for each of the counts. */
const series = <Input>(name: string, counts: ReadonlyArray<number>, input: (count: number) => Input) =>
  Object.fromEntries(counts.map((count) => [`${name} ${count}`, input(count)]))

/** Both sides of each queue's maximum, and counts at which 2^failures overflows an int64 and a float64. */
const failureCounts = [1, 2, 3, 6, 7, 10, 11, 14, 15, 18, 19, 65, 2_000]
const workQueue = (): RuleFile => ruleFile({
  rule: "back-off-work-queue",
  source: "staging/src/k8s.io/client-go/util/workqueue/default_rate_limiters.go (ItemExponentialFailureRateLimiter)",
  description: "The delay before a work queue retries a key: min(base_ms * 2^(failures - 1), max_ms). The queue's "
    + "token bucket, which may delay the key further, is not part of this rule. Input: the `queue`, its `base_ms` and "
    + "`max_ms`, and the key's consecutive `failures`. Output: the delay in milliseconds.",
  chosen: Object.fromEntries(["default", "namespace", "job", "endpoint_slice", "service_lb"].flatMap((queue) =>
    Object.entries(series(`${queue} queue, failure`, failureCounts, (failures) => ({
      queue, base_ms: client.firstRetry_ms[queue] ?? client.queueBackoff_ms,
      max_ms: client.slowestRetry_ms[queue] ?? client.queueBackoff_max_ms, failures
    }))))),
  allowed: ({ failures, queue }) => exactly(backoff_ms(queue, failures))
})

const containerRestart = (): RuleFile => ruleFile({
  rule: "back-off-container-restart", source: "pkg/kubelet/kuberuntime/kuberuntime_manager.go (doBackOff)",
  description: "CrashLoopBackOff: the time from a container's exit until the kubelet may restart it. The first restart "
    + "is immediate. Later ones wait 10 s, doubling up to 300 s. A run of more than 600 s resets the back-off. Input: "
    + "`runs_ms` has the duration of each run so far; each restart happened as early as it was allowed. Output: the "
    + "delay after the last run, in milliseconds.",
  chosen: {
    ...series("exit", [1, 2, 3, 6, 7, 8], (count) => ({ runs_ms: times(count, 1_000) })),
    "a run of exactly 600 s": { runs_ms: [0, 0, 0, 600_000] }, "a run of 600.001 s": { runs_ms: [0, 0, 0, 600_001] },
    "the exit after a reset": { runs_ms: [0, 0, 0, 600_001, 0] }
  },
  generated: [15, (random) => ({ runs_ms: random.list(2, 9, () => 1_000 * random.between(0, 750)) })],
  allowed: ({ runs_ms }) => {
    const chart = new Instance(container)
    let clock_ms = 0
    for (const [restartCount, run_ms] of runs_ms.entries()) {
      const id = `${restartCount}`
      clock_ms += restartDelay_ms(chart.context)
      chart.send("containerStatus.started", clock_ms, { id, restartCount, policy: "Always", decided_ms: clock_ms })
      clock_ms += run_ms
      chart.send("containerStatus.exited", clock_ms, { id, exitCode: 1, finished_ms: clock_ms })
    }
    return exactly(restartDelay_ms(chart.context))
  }
})

/** The times of failures that follow each other at these intervals. */
const failing = (first_ms: number, gaps_ms: ReadonlyArray<number>): { readonly failures_ms: ReadonlyArray<number> } =>
  ({ failures_ms: gaps_ms.reduce((all, gap_ms) => [...all, all.at(-1)! + gap_ms], [first_ms]) })

const imagePull = (): RuleFile => ruleFile({
  rule: "back-off-image-pull", source: "pkg/kubelet/images/image_manager.go, client-go util/flowcontrol/backoff.go",
  description: "ImagePullBackOff: the time from a failed pull until the kubelet may pull that image for that pod "
    + "again. It is 10 s, doubling up to 300 s. More than 600 s between two failures reset it. Input: `failures_ms` "
    + "has the times of the failures so far. Output: the delay after the last one, in milliseconds.",
  chosen: {
    ...series("failure", [1, 2, 5, 6, 7], (count) => failing(0, times(count - 1, 300_000))),
    "exactly 600 s between failures": failing(0, [10_000, 600_000]),
    "600.001 s between failures": failing(0, [10_000, 600_001])
  },
  generated: [15, (random) => failing(0, random.list(1, 8, () => 1_000 * random.between(300, 680)))],
  allowed: ({ failures_ms }) => {
    const chart = new Instance(container)
    for (const at_ms of failures_ms) {
      chart.send("containerStatus.pullFailed", at_ms,
        { image: "app:1", delay_ms: nextPullBackOff_ms(chart.context, at_ms) })
    }
    return exactly(chart.context.pullBackOff_ms)
  }
})

const scheduler = (): RuleFile => ruleFile<{ readonly attempts: ReadonlyArray<string> }>({
  rule: "back-off-scheduler", source: "pkg/scheduler/backend/queue/backoff_queue.go (getBackoffTime)",
  description: "A pod's back-off after a failed scheduling attempt: 1 s, doubling up to 10 s. After an error the "
    + "scheduler counts the consecutive errors, and otherwise all unschedulable attempts. Input: `attempts` has the "
    + "result of each attempt so far, \"unschedulable\" or \"error\". Output: the back-off after the last one in "
    + "milliseconds, before the queue rounds its end to a whole second.",
  chosen: {
    ...series("unschedulable attempt", [1, 2, 4, 5, 6], (count) => ({ attempts: times(count, "unschedulable") })),
    ...series("error", [1, 2, 5], (count) => ({ attempts: times(count, "error") })),
    "an error does not count unschedulable attempts": { attempts: ["unschedulable", "unschedulable", "error"] },
    "an error does not reset unschedulable attempts": { attempts: ["unschedulable", "error", "unschedulable"] },
    "an unschedulable attempt resets errors": { attempts: ["error", "error", "unschedulable", "error"] }
  },
  generated: [15, (random) => ({ attempts: random.list(2, 8, () => random.pick(["unschedulable", "error"])) })],
  allowed: ({ attempts }) => {
    const chart = new Instance(queuedPod)
    chart.send("schedulingQueue.added", 0, { gated: false })
    for (const [i, reason] of attempts.entries()) {
      const { backoffUntil_ms: clock_ms, errors, unschedulable } = chart.context
      if (i > 0) chart.send("schedulingQueue.backoffEnded", clock_ms)
      chart.send("schedulingQueue.popped", clock_ms, { attempts: i + 1 })
      chart.send("schedulingQueue.returned", clock_ms,
        { reason, woken: true, failures: 1 + (reason === "error" ? errors : unschedulable) })
    }
    return exactly(chart.context.backoffUntil_ms - chart.context.returned_ms)
  }
})

const finishedAt = (name: string, age_s: number, exitCode: number): object =>
  ({ name, state: { terminated: { exitCode, finishedAt: ago(age_s) } } })
/** A Job whose pods failed and succeeded that many seconds ago. */
const finished = (failed_s: ReadonlyArray<number>, succeeded_s: ReadonlyArray<number> = []) => {
  const pods = (phase: string, ages_s: ReadonlyArray<number>): ReadonlyArray<Pod> => ages_s.map((age_s, i) =>
    pod(`${phase.toLowerCase()}-${i + 1}`, {}, {},
      { phase, containerStatuses: [finishedAt("main", age_s, phase === "Failed" ? 1 : 0)] }))
  return { now, pods: [...pods("Failed", failed_s), ...pods("Succeeded", succeeded_s)] }
}
const failedWith = (metadata: object, status: object) =>
  ({ now, pods: [pod("failed-1", {}, { creationTimestamp: ago(8), ...metadata }, { phase: "Failed", ...status })] })

const job = (): RuleFile => ruleFile({
  rule: "back-off-job", source: "pkg/controller/job/backoff_utils.go",
  description: "The time until a Job may replace a failed pod: 10 s from the last failure, doubling with each failure "
    + "since the last success, up to 600 s. A pod finished when its last container did; else when it became unready; "
    + "else when its deletion was requested; else when it was created. Input: `pods` are the Job's finished pods, and "
    + "`now` is the controller's time. Output: the remaining time in milliseconds.",
  chosen: {
    ...series("failure", [1, 2, 6, 7, 8], (count) => finished(times(count, 0))),
    "no failure": finished([], [5]), "part of the delay has passed": finished([100, 4]),
    "the delay has just passed": finished([10]), "a success resets the count": finished([50, 40, 1], [30]),
    "a success after the last failure": finished([3], [2]), "a success in the same second": finished([2], [2]),
    "a pod without container statuses that became unready":
      failedWith({}, { conditions: [{ type: "Ready", status: "False", lastTransitionTime: ago(3) }] }),
    "a pod without a status that was deleted":
      failedWith({ deletionTimestamp: ago(-25), deletionGracePeriodSeconds: 30 }, {}),
    "a pod with only a creation time": failedWith({}, {})
  },
  generated: [15, (random) =>
    finished(random.list(1, 6, () => random.between(0, 40)), random.list(0, 1, () => random.between(10, 60)))],
  allowed: ({ pods }) => {
    const inPhase = (phase: string): ReadonlyArray<Pod> => pods.filter(({ status }) => status.phase === phase)
    const backOff = backOffAfter(noBackOff, inPhase("Succeeded"), inPhase("Failed"))
    return exactly(Math.max(0, endOfBackOff_ms(backOff) - millisOf(now)))
  }
})

/** The longest waits after consecutive failures, so that a case's times are possible with any jitter. */
const slowest_ms = [1_600, 3_200, 6_400, 12_800, 25_600, 51_200]
const reflector = (): RuleFile => ruleFile({
  rule: "back-off-reflector", source: "staging/src/k8s.io/client-go/tools/cache/reflector.go",
  description: "The wait after a reflector's failed list or watch. The base is 800 ms, doubling up to 30 s, and jitter "
    + "adds up to as much again. A failure more than 120 s after the start or the last reset resets the base, even "
    + "during an outage. Input: `failures_ms` has the times of the failures so far, counted from the reflector's "
    + "start. Output: the wait after the last one, in milliseconds.",
  chosen: {
    ...series("failure", [1, 2, 3, 6, 7], (count) => failing(0, slowest_ms.slice(0, count - 1))),
    "a failure exactly 120 s after the start": failing(0, [120_000]),
    "a failure 120.001 s after the start": failing(0, [120_001]),
    "the reset does not count from the last failure": failing(100_000, [15_000, 15_000]),
    "the next reset counts from the last reset": failing(130_000, [60_000, 60_000])
  },
  generated: [15, (random) => failing(1_000 * random.between(0, 200),
    slowest_ms.slice(0, random.between(1, 6)).map((gap_ms) => gap_ms + 1_000 * random.between(0, 20)))],
  allowed: ({ failures_ms }) => {
    const chart = new Instance(informerCharts["informer.reflector"])
    for (const at_ms of failures_ms) {
      chart.send("reflector.listStarted", chart.context.notBefore_ms, { atLeast: 0 })
      chart.send("reflector.failed", at_ms, { step: "list", reason: "unreachable" })
    }
    // The chart has only the lower bound. The upper one is defaultBackoffJitter, which is 1.
    const min = chart.context.notBefore_ms - failures_ms.at(-1)!
    return { min, below: 2 * min }
  }
})

export const backOffRules = (): ReadonlyArray<RuleFile> =>
  [workQueue(), containerRestart(), imagePull(), scheduler(), job(), reflector()]
