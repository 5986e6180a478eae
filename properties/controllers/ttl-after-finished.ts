/**
 * Properties of the TTL controller: a finished Job is kept for ttlSecondsAfterFinished and then deleted.
 * Exemption: clock skew, because one component timestamps the end and another counts from it.
 */
import { isGoing } from "#model/api-server/life.ts"
import { expiresAt_ms } from "#model/controllers/ttl-after-finished.ts"
import { epoch_ms } from "#model/limits.ts"
import { converge_ms } from "#properties/controller/converge.ts"
import { keyIn } from "#properties/controller/description.ts"
import { committed } from "#properties/history.ts"
import { always, kept, leadsTo, needing, type Obligation, type Property, sometimes } from "#properties/property.ts"

const queue = "ttl_jobs_to_delete"

const staysForItsTime = needing(["jobs", "times"], always(
  "ttl-after-finished.no-early-deletion",
  "the TTL controller deletes a finished Job no earlier than ttlSecondsAfterFinished allows", [],
  (history) => ({ at_ms, entity, event }) => {
    if (event.type !== "sync.wrote" || event.verb !== "delete" || keyIn(queue, entity) === undefined) return undefined
    if (!history.calm.doClocksAgree) return undefined
    const job = history.now.jobs.versions(event.uid).findLast(({ object }) => object !== undefined && !isGoing(object))
    if (job?.object === undefined) return undefined
    const due_ms = expiresAt_ms(job.object)
    const name = keyIn(queue, entity)!
    if (due_ms === undefined) return `${name} was deleted, but has not finished or has no TTL`
    return due_ms - epoch_ms <= at_ms ? kept : `${name} was deleted before its TTL expired at ${due_ms - epoch_ms} ms`
  }, ["sync.wrote"]))

const goesInTime = needing(["jobs", "times"], leadsTo(
  "ttl-after-finished.expired-job-deleted",
  "a finished Job is eventually deleted after its ttlSecondsAfterFinished have passed", [], (history) => {
    const open = new Map<string, Obligation>()
    return {
      line: (line) => {
        const change = committed(line, "jobs")
        if (change === undefined) return 0
        const { object, type } = change
        const due_ms = type === "object.deleted" || isGoing(object) ? undefined : expiresAt_ms(object)
        const wasOpen = open.delete(line.entity)
        if (due_ms === undefined) return 0
        open.set(line.entity, { entity: `job ${object.metadata.namespace}/${object.metadata.name}`,
          since_ms: Math.max(line.at_ms, due_ms - epoch_ms), seq: line.seq, within_ms: converge_ms })
        return wasOpen ? 0 : 1
      },
      open: () => history.calm.doClocksAgree ? open.values() : []
    }
  }, ["jobs."]))

export const properties: ReadonlyArray<Property> = [
  staysForItsTime, goesInTime,
  sometimes("ttl-after-finished.job-deleted", "a finished Job is deleted because its TTL has expired",
    () => ({ entity, event }) =>
      event.type === "sync.wrote" && event.verb === "delete" && keyIn(queue, entity) !== undefined, ["sync.wrote"])
]
