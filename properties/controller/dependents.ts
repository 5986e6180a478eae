/**
 * Checks common to the controllers of a recorded cluster, from committed objects alone: a dependent is created only for
 * an owner that exists (invariant 81), and the status reports on every generation.
 *
 * Exemptions: a creation that races with the owner's deletion, or that is based on a stale copy of the owner.
 */
import { isGoing } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { apiVersionOf } from "#model/kinds.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { queueBackoff_max_ms, queueBackoff_ms } from "#model/limits/client.ts"
import { kindOf, type KeptResource } from "#model/observed.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import { type History, isChange } from "#properties/history.ts"
import { namespaceMayBeTerminating } from "#properties/history/deadlines.ts"
import { kept, type Obligation, type Said } from "#properties/property.ts"

interface Meta {
  readonly name: string
  readonly namespace?: string
  readonly uid: string
  readonly generation?: number
  readonly deletionTimestamp?: string
  readonly labels?: Readonly<Record<string, string>>
  readonly ownerReferences?: ReadonlyArray<OwnerReference>
}
/** The fields of an object that these checks read. */
interface Thing {
  readonly metadata: Meta
  readonly status?: { readonly observedGeneration?: number }
}

/**
 * The live GET precedes the write. The owner may be deleted between the two, but not long before the write unless a
 * process was paused.
 */
const crossing_ms = 130_000 // ASSUMED: two requests of at most 60 s, and what lies between.

/**
 * A new dependent's controller exists and has the name in the ownerReference, which sets blockOwnerDeletion. `wrong`
 * adds further checks.
 */
export const createdForExistingOwner = (
  of: KeptResource, owns: KeptResource,
  wrong?: (owner: unknown, made: unknown, line: Line, history: History) => string | undefined
) => (history: History) => {
  const kind = kindOf(of)!
  const eyes = history.part(WriteOrigins)
  return (line: Line): Said => {
    const { event } = line
    if (event.type !== "object.created" || event.resource !== owns) return undefined
    const made = event.object as unknown as Thing
    const reference = controllerOf(made)
    if (reference?.kind !== kind.kind || reference.apiVersion !== apiVersionOf(kind)) return undefined
    const owner = history.now[of].known(reference.uid) as Thing | undefined
    const what = `${owns} ${made.metadata.name}`
    if (owner === undefined) {
      return `${what} was created for ${reference.name} (${reference.uid}), which never existed`
    }
    const gone = history.now[of].versions(reference.uid).findLast(({ object }) => object === undefined)
    const asked_ms = eyes.askedAt_ms(line)
    // No live GET precedes a creation, so a controller with a stale cache may create a dependent much later.
    if (gone !== undefined && asked_ms - gone.at_ms > crossing_ms + eyes.stoodStill_ms(gone.at_ms, asked_ms)
      && eyes.areClear(line, reference.uid)) {
      return `${what} was created for ${reference.name}, which was deleted at ${Math.round(gone.at_ms)} ms`
    }
    if (owner.metadata.name !== reference.name || owner.metadata.namespace !== made.metadata.namespace) {
      return `${what} names its controller ${reference.name}, ` +
        `but that uid belongs to ${owner.metadata.namespace}/${owner.metadata.name}`
    }
    if (reference.blockOwnerDeletion !== true) return `${what} lacks blockOwnerDeletion for ${reference.name}`
    return wrong?.(owner, made, line, history) ?? kept
  }
}

/** Allows 21 s for a new leader, plus time for its informers and a backoff. */
const reports_ms = 60_000 // ASSUMED

/** The work queues of the controllers whose backoffs appear in simulated traces. */
const queues: Readonly<Partial<Record<KeptResource, string>>> =
  { deployments: "deployment", poddisruptionbudgets: "disruption" }

/**
 * Opens an obligation while status.observedGeneration differs from metadata.generation. Terminating objects are exempt,
 * because some controllers stop updating them. A sync that failed on a stale cache extends the deadline by its backoff.
 */
export const isReportedOn = (
  of: KeptResource, isExcused: (object: unknown) => boolean = () => false
) => (history: History) => {
  const open = new Map<string, Obligation>()
  const postponed = (key: string, failures: number, at_ms: number): void => {
    const uid = (history.now[of].named(key) as Thing | undefined)?.metadata.uid ?? ""
    const one = open.get(uid)
    if (one === undefined) return
    const wait_ms = Math.min(queueBackoff_max_ms, queueBackoff_ms * 2 ** (failures - 1))
    open.set(uid, { ...one, within_ms: Math.max(one.within_ms, at_ms - one.since_ms + wait_ms + reports_ms) })
  }
  return {
    line: ({ at_ms, entity, event, seq }: Line): number | void => {
      if (event.type === "retry.postponed") {
        const [queue, key] = entity.split(":") as [string, string]
        return queue === queues[of] ? postponed(key, event.failures, at_ms) : undefined
      }
      if (event.type !== "object.seen" && !isChange(event)) return
      if (event.resource !== of) return
      const { metadata, status } = event.object as unknown as Thing
      const isSettled = status?.observedGeneration === metadata.generation || isGoing({ metadata })
        || isEnding(history, metadata.namespace)
      if (event.type === "object.deleted" || isSettled || isExcused(event.object)) {
        open.delete(entity)
      } else if (!open.has(entity)) {
        open.set(entity, { entity: `${of} ${metadata.name}`, since_ms: at_ms, seq, within_ms: reports_ms })
        return 1
      }
    },
    open: () => [...open].flatMap(([uid, obligation]) => {
      const { namespace = "" } = (history.now[of].known(uid) as Thing).metadata
      return namespaceMayBeTerminating(history, namespace) ? [] : [obligation]
    })
  }
}
/** True if the namespace is terminating, so that every creation in it is rejected. */
export const isEnding = (history: History, namespace = ""): boolean => {
  const its = history.now.namespaces.named(namespace)
  return its === undefined ? namespaceMayBeTerminating(history, namespace) : isGoing(its)
}

/** observedGeneration never decreases, except that a paused former leader may write an older status. */
export const reportsInOrder = (of: KeptResource) => (history: History) => {
  const eyes = history.part(WriteOrigins)
  return (line: Line): Said => {
    const { entity, event } = line
    if (event.type !== "object.updated" || event.resource !== of) return undefined
    const [before, after] = [event.previous as unknown as Thing, event.object as unknown as Thing]
    const [was = 0, is = 0] = [before.status?.observedGeneration, after.status?.observedGeneration]
    if (was === is || was > (before.metadata.generation ?? 0)) return undefined
    return is > was ? kept : !eyes.areClear(line, entity) ? undefined
      : `${of} ${after.metadata.name}: observedGeneration decreased from ${was} to ${is}`
  }
}
