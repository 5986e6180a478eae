/**
 * How long the DaemonSet controller may wait before it deletes a failed pod. Each attempt doubles the back-off of the
 * pod's node, whether or not the deletion succeeds, and a sync during the back-off waits for a whole one again.
 * Source: pkg/controller/daemon/daemon_controller.go podsShouldBeOnNode, v1.36.
 */
import { exponentialBackoff_ms } from "#model/backoff.ts"
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { failedPodBackoff_max_ms, failedPodBackoff_ms } from "#model/limits/controllers/daemon-set.ts"
import type { DaemonSet } from "#properties/kubernetes/controllers/daemon-set/pods.ts"
import { retryBackoff } from "#properties/framework/exemptions.ts"
import type { History, Part } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import type { Postponement } from "#properties/framework/specification/component.ts"

const queue = "daemonset"

const delayAfter_ms = (attempts: number): number =>
  exponentialBackoff_ms(failedPodBackoff_ms, failedPodBackoff_max_ms, attempts)

/**
 * How many of the requests at these times can have been attempts. Half of a delay allows for latency and clock rates.
 */
const attemptsAmong = (times_ms: ReadonlyArray<number>): number => {
  let attempts = 0
  let next_ms = -Infinity
  for (const at_ms of times_ms.toSorted((a, b) => a - b)) {
    if (at_ms >= next_ms) next_ms = at_ms + delayAfter_ms(++attempts) / 2
  }
  return attempts
}

const append = (times: Map<string, Array<number>>, key: string, at_ms: number): void => {
  if (!times.has(key)) times.set(key, [])
  times.get(key)!.push(at_ms)
}

export class FailedPods implements Part {
  readonly hears = ["request.answered", "request.outcomeUnknown", "request.unreached"] as const
  readonly #history: History
  /** By the key of a pod: when the controller sent each deletion that did not succeed. */
  readonly #unsuccessful_ms = new Map<string, Array<number>>()
  /** By the key of a DaemonSet: when a request could not be sent. Such a request names no object. */
  readonly #unsent_ms = new Map<string, Array<number>>()

  constructor(_: Moment, history: History) {
    this.#history = history
  }

  onEvent(line: Line): void {
    const { actor, at_ms, event } = line
    if (event.type === "request.answered" && event.code < 300) return
    const { requests } = this.#history
    const request = requests.at(line)
    const sync = request?.sync ?? requests.syncAt(line)
    if (sync?.queue !== queue && actor !== externalActor) return
    if (request?.event.verb === "delete" && request.event.resource === "pods") {
      append(this.#unsuccessful_ms, request.event.key, request.at_ms)
    } else if (request === undefined && sync !== undefined) append(this.#unsent_ms, sync.key, at_ms)
  }

  /** Until the longest back-off among the DaemonSet's nodes has surely ended. */
  waitOf(set: DaemonSet): Postponement {
    const { pods } = this.#history.now
    const unsent_ms = this.#unsent_ms.get(keyOf(set)) ?? []
    const byNode = new Map<string | undefined, { readonly attempts: number; readonly last_ms: number }>()
    for (const uid of pods.changedBy("owner", set.metadata.uid, -Infinity)) {
      const pod = pods.known(uid)
      if (pod?.status.phase !== "Failed") continue
      const versions = pods.versions(uid)
      const changed_ms = versions.at(-1)!.at_ms
      const failed_ms = versions.find(({ object }) => object?.status.phase === "Failed")?.at_ms ?? changed_ms
      const removed_ms = pods.get(uid) === undefined ? changed_ms : Infinity
      const failures_ms = [...(this.#unsuccessful_ms.get(keyOf(pod)) ?? []), ...unsent_ms].filter(
        (at_ms) => at_ms >= failed_ms && at_ms <= removed_ms
      )
      const { attempts = 0, last_ms = 0 } = byNode.get(targetOf(pod)) ?? {}
      byNode.set(targetOf(pod), {
        attempts: attempts + 1 + attemptsAmong(failures_ms),
        last_ms: Math.max(last_ms, changed_ms, ...failures_ms)
      })
    }
    const ends_ms = Array.from(byNode.values(), ({ attempts, last_ms }) => last_ms + 2 * slow(delayAfter_ms(attempts)))
    return { exemption: retryBackoff, until_ms: Math.max(...ends_ms) }
  }
}
