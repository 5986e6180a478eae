/**
 * A preemptor whose victims could not be deleted is activated at once, so the scheduler repeats its writes for as long
 * as they fail.
 */
import type { Line } from "#model/events.ts"
import { relayOf } from "#model/events/replaceable.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { patchAttempts } from "#properties/kubernetes/cluster/hot-loops.ts"
import type { History, Part } from "#properties/framework/history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

/** A victim is patched and deleted. */
const writesPerPreemption = patchAttempts + 1

const externalScheduler = relayOf("scheduler")

interface Retries {
  /** The seq of each failure. */
  readonly failures: Array<number>
  /** The number of writes that those failures have explained. */
  explained: number
}

/** Counts the writes that the retries of failed preemptions may add. */
class FailedPreemptions implements Part {
  readonly hears = [
    "preemption.began",
    "preemption.ended",
    "request.sent",
    "request.answered",
    "request.outcomeUnknown",
    "process.crashed",
    "process.stopped"
  ] as const
  readonly #moment: Moment
  readonly #pods: History["now"]["pods"]
  /** By preemptor: the keys of the pods that its latest preemption writes. */
  readonly #concerned = new ByActor<ReadonlySet<string>>()
  /** By request: the key of the pod that an external scheduler is writing. */
  readonly #writing = new ByActor<string>()
  /** By the key of a pod. */
  readonly #retries = new ByActor<Retries>()
  /** The processes that have ended in this batch. The monitor may still ask about their earlier writes. */
  readonly #ended = new Map<string, number>()

  constructor(moment: Moment, { now }: History) {
    this.#moment = moment
    this.#pods = now.pods
  }

  onEvent(line: Line): void {
    const { actor, entity, event, seq } = line
    if (event.type === "preemption.began") {
      const victims = event.victims.flatMap((uid) => this.#pods.known(uid) ?? [])
      const nominated = this.#pods.all().filter((pod) => pod.status.nominatedNodeName === event.node)
      this.#concerned.set(actor, entity, new Set([event.pod, ...victims.map(keyOf), ...nominated.map(keyOf)]))
    } else if (event.type === "preemption.ended") {
      const keys = this.#concerned.take(actor, entity) ?? []
      if (event.hasFailed) for (const key of keys) this.#recordFailure(line, key)
    } else if (event.type === "process.crashed" || event.type === "process.stopped") {
      this.#concerned.forget(event.process)
      this.#writing.forget(event.process)
      this.#ended.set(event.process, seq)
    } else if (actor === externalScheduler) this.#onExternalRequest(line)
  }

  settle(): void {
    for (const [process, ended] of this.#ended) {
      for (const [actor, key, { failures }] of [...this.#retries]) {
        if (actor === process && failures.at(-1)! < ended) this.#retries.take(actor, key)
      }
    }
    this.#ended.clear()
  }

  /**
   * An external scheduler shows no preemptions. A failed write to a bound pod stands for one whose preemptor may be any
   * pending pod of a higher priority.
   */
  #onExternalRequest(line: Line): void {
    const { actor, entity, event } = line
    if (event.type === "request.sent") {
      if (event.verb !== "create" && event.resource === "pods") this.#writing.set(actor, entity, event.key)
      return
    }
    const key = event.type === "request.answered" ? this.#writing.take(actor, entity) : this.#writing.get(actor, entity)
    if (key === undefined || (event.type === "request.answered" && event.code < 400)) return
    const victim = this.#pods.named(key)
    if (!victim?.spec.nodeName) return
    const mayPreempt = ({ spec }: Pod): boolean => !spec.nodeName && (spec.priority ?? 0) > (victim.spec.priority ?? 0)
    const preemptors = this.#pods.all().filter(mayPreempt)
    if (preemptors.length === 0) return
    for (const pod of [victim, ...preemptors]) this.#recordFailure(line, keyOf(pod))
  }

  #recordFailure({ actor, seq }: Line, key: string): void {
    const retries = this.#retries.get(actor, key) ?? { failures: [], explained: 0 }
    retries.failures.push(seq)
    this.#retries.set(actor, key, retries)
  }

  /** Returns true if the failures up to the current event explain one more write of the pod, and counts that write. */
  explain(actor: string, key: string): boolean {
    const retries = this.#retries.get(actor, key)
    if (retries === undefined) return false
    const failures = retries.failures.findLastIndex((seq) => seq <= this.#moment.seq) + 1
    if (retries.explained >= failures * writesPerPreemption) return false
    retries.explained++
    return true
  }
}

const cause = ({ line }: Finding, history: History): boolean => {
  if (line?.event.type !== "request.sent" || line.event.resource !== "pods") return false
  return history.part(FailedPreemptions).explain(line.actor, line.event.key)
}

export const preemptionWithoutBackoff: KnownDefect = {
  name: "preemption-without-backoff",
  says: "the scheduler retries a preemption without a backoff for as long as the API server rejects its writes",
  requires: "A preemption that concerns the pod has failed, once for every five such writes",
  source: "pkg/scheduler/framework/preemption/executor.go prepareCandidateAsync",
  scenario: "examples/known-defects/preemption-without-backoff.scenario.yaml",
  isSimulated: true,
  breaks: ["cluster.no-hot-loop"],
  uses: [FailedPreemptions],
  cause
}
