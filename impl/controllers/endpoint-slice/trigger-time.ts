/**
 * endpoint-slice/trigger-time: computes the last-change-trigger-time annotation, the time of the earliest change since
 * the Service's previous sync. Proxies use it to measure network programming latency.
 *
 * Source: staging/src/k8s.io/endpointslice/util/trigger_time_tracker.go; utils.go addTriggerTimeAnnotation, v1.36.
 */
import type { Pod } from "#model/objects/pod.ts"
import type { Service } from "#model/objects/service.ts"

export const triggerTimeAnnotation = "endpoints.kubernetes.io/last-change-trigger-time"

interface Timestamps {
  readonly service: string
  /** The lastTransitionTime of the Ready condition, by pod name. */
  readonly pods: ReadonlyMap<string, string>
}

/** Timestamps are RFC 3339 strings with a resolution of one second, so they compare as strings. */
export class TriggerTimes {
  readonly #lastSynced = new Map<string, Timestamps>()

  /** Returns the trigger time, or undefined if no timestamp has advanced since the previous sync. */
  of(key: string, { metadata: { creationTimestamp } }: Service, pods: Iterable<Pod>): string | undefined {
    const before = this.#lastSynced.get(key)
    const timestamps = new Map<string, string>()
    const newTimestamps: Array<string> = []
    for (const { metadata: { name }, status: { conditions } } of pods) {
      const timestamp = conditions?.find(({ type }) => type === "Ready")?.lastTransitionTime ?? ""
      if (timestamp === "") continue
      timestamps.set(name, timestamp)
      if (timestamp > (before?.pods.get(name) ?? "")) newTimestamps.push(timestamp)
    }
    this.#lastSynced.set(key, { service: creationTimestamp, pods: timestamps })
    if (before === undefined) return creationTimestamp
    if (creationTimestamp > before.service) newTimestamps.push(creationTimestamp)
    return newTimestamps.toSorted()[0]
  }

  forget(key: string): void {
    this.#lastSynced.delete(key)
  }
}
