/**
 * Reads audit logs as one history. Alone they give changes (audit/changes.ts) and requests. Beside a recording or a
 * watch they give only requests: the client, the expected version, the grace period and the preconditions.
 */
import type { Line } from "#model/events.ts"
import { AuditChanges } from "#harness/recordings/read/formats/audit/changes.ts"
import type { TimelineEntry } from "#harness/recordings/read/formats/audit/timeline.ts"
import type { Write } from "#harness/recordings/read/formats/audit/write.ts"
import {
  type Change, type Observation, isStored, revisionOf, type RequestSeen
} from "#harness/recordings/read/observations.ts"
import type { Facts } from "#harness/recordings/read/facts.ts"

const agents_min = 50_000 // ASSUMED: more writes than are read ahead of the checks.

/** No property reads the requests for these resources, and they are most of a log. */
const ignoredResources: ReadonlySet<string> = new Set(["leases", "events"])
/** A revision in the log that is older than this no longer places a request among a recording's changes. */
const revisionMaxAge_ms = 5_000

/** True of the writes that the chart api-server.write checks: deletions, and writes with a resourceVersion. */
const isConditional = ({ expected, options, resource, verb }: Write): boolean => !ignoredResources.has(resource) &&
  (verb === "delete" ? options !== undefined : (verb === "update" || verb === "patch") && expected > 0)

/** True if the write may have forced the removal of a pod, without a request event that says so. */
const hidesForce = ({ agent, options, outcome, resource, subresource, verb }: Write): boolean =>
  resource === "pods" && outcome !== "rejected" && agent !== "kubelet" &&
  (verb.startsWith("delete") || subresource === "eviction") &&
  (options === undefined || (verb !== "delete" && options.grace_s === 0))

export class AuditReader {
  readonly #facts: Facts
  /** Undefined if a recording or a watch supplies the changes. */
  readonly #changes: AuditChanges | undefined
  #revision = 0
  #revisionAt_ms = -Infinity
  #hasHiddenForce = false

  constructor(facts: Facts, isBesideOthers: boolean) {
    this.#facts = facts
    this.#changes = isBesideOthers ? undefined : new AuditChanges(facts)
    facts.sources.add("requests")
  }

  read(entry: TimelineEntry): ReadonlyArray<Observation> {
    if (entry.is === "damage") {
      return this.#changes?.damage(entry.at_ms, entry.where)
        ?? this.#markRequestsIncomplete(entry, "a record is damaged")
    }
    const { write } = entry
    if (this.#changes === undefined) {
      const [from_ms, to_ms] = this.#facts.audited ?? [entry.at_ms, entry.at_ms]
      this.#facts.audited = [Math.min(from_ms, entry.at_ms), Math.max(to_ms, entry.at_ms + revisionMaxAge_ms)]
    }
    if (entry.is === "request") {
      const observations = this.#changes?.request(write) ?? []
      return !hidesForce(write) ? observations
        : [...observations,
          ...this.#markRequestsIncomplete(write, "the log does not show which pods were deleted by force")]
    }
    this.#noteAgent(write)
    if (write.outcome !== "rejected" && this.#changes !== undefined) {
      const observations = this.#changes.response(write)
      this.#revision = this.#changes.revision
      const last = observations.findLast((one) => one.what === "change")
      return isConditional(write) ? this.#withRequest(write, observations, last, false) : observations
    }
    if (write.outcome === "done" && write.resource !== "events" && isStored(write.response) &&
      revisionOf(write.response) > this.#revision) {
      this.#revision = revisionOf(write.response)
      this.#revisionAt_ms = write.at_ms
    }
    if (isConditional(write)) return this.#withRequest(write, [], undefined, true)
    const isBodiless = write.response === undefined && write.outcome !== "rejected"
    return write.account.skip(write.isTruncated ? "truncated" : isBodiless ? "no-body"
      : write.outcome === "rejected" ? "rejected" : "in-recording", write.where)
  }

  end(): void {
    this.#changes?.end()
  }

  /** A write that changes nothing returns the revision of an earlier one. */
  #noteAgent({ agent, outcome, resource, response, verb }: Write): void {
    const { agents } = this.#facts
    if (outcome !== "done" || resource === "events" || verb === "delete" || !isStored(response)) return
    if (!agents.has(revisionOf(response))) agents.set(revisionOf(response), agent)
    if (agents.size < 2 * agents_min) return
    for (const revision of [...agents.keys()].slice(0, agents_min)) agents.delete(revision)
  }

  #markRequestsIncomplete({ at_ms, where }: Pick<Write, "at_ms" | "where">, why: string): ReadonlyArray<Observation> {
    if (this.#hasHiddenForce) return []
    this.#hasHiddenForce = true
    this.#facts.shortfalls.push({ resource: "requests", why, where })
    return [{ what: "incomplete", at_ms, where, need: "requests", revision: this.#revision }]
  }

  /**
   * Puts the request before the write's changes and the response after them. If `countsForRecord` is true, the request
   * is accounted for as the audit record, because no change is.
   */
  #withRequest(
    write: Write, observations: ReadonlyArray<Observation>, change: Change | undefined, countsForRecord: boolean
  ): ReadonlyArray<Observation> {
    const { account, agent, at_ms, code, id, name, options, outcome, reason, resource, response, where } = write
    const isBeside = this.#changes === undefined
    const hasResult = outcome === "done" && isStored(response) && write.subresource !== "scale"
    const resultRevision = change?.revision ?? (isBeside && hasResult ? revisionOf(response) : undefined)
    // A write that changed nothing returns an old revision.
    const revision = resultRevision === undefined || resultRevision === write.expected ? this.#revision : resultRevision
    const isPlacedByTime = isBeside && resultRevision === undefined && at_ms - this.#revisionAt_ms > revisionMaxAge_ms
    const requestEvent = (offset: number, event: object): RequestSeen => ({
      what: "told", at_ms: isPlacedByTime ? write.received_ms : at_ms, where,
      revision: resultRevision === revision ? revision + offset : revision,
      line: { at_ms, clock_ms: at_ms, actor: "api-server/audit", chart: "api-server.write", entity: id,
        event: { ...event, resource, key: `/registry/${resource}/${name}` } as Line["event"] },
      ...isBeside ? { isBeside } : {}, ...isPlacedByTime ? { isPlacedByTime } : {}
    })
    const request = requestEvent(-0.75, {
      type: "write.requested", agent, verb: write.verb, expected: options?.resourceVersion ?? write.expected,
      uid: options?.uid ?? "",
      ...options?.grace_s === undefined ? {} : { grace: options.grace_s }
    })
    // The response of a write that is not a step from the known version cannot be compared with that version.
    const isComparable = hasResult && resultRevision !== undefined && !observations.some((one) => "isAfterHole" in one)
    const responseEvent = outcome === "rejected" ? { type: "write.refused", code, reason }
      : !isComparable ? { type: "write.outcomeUnknown" }
        : { type: "write.done", uid: response.metadata.uid, revision: resultRevision,
          removed: change?.type === "deleted" }
    return [countsForRecord ? { ...request, account } : request, ...observations, requestEvent(0, responseEvent)]
  }
}
