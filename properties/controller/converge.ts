/**
 * Eventually stable reconciliation: each owner reaches its desired number of dependents, adopts the orphans that it
 * selects, and has a correct status at quiescence. During and after faults it only has to converge eventually. In a
 * fault-free cluster it must converge within seconds, which exposes a lost wake-up, an orphan that enqueues no owner,
 * or a delayed status update even if the next event would have repaired it.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, kinds } from "#model/kinds.ts"
import { controllerRate_per_s } from "#model/limits/client.ts"
import { equal } from "#model/objects/equality.ts"
import { type Counts, dependentCounts } from "#properties/controller/dependent-counts.ts"
import { type Controller, identityOf, objectsOf, ownersAffected } from "#properties/controller/description.ts"
import { noExcessCreations } from "#properties/controller/overshoot.ts"
import {
  creationRejected, mayBeRejected, onRestrictions, recovery_ms, restrictingKinds, Restrictions
} from "#properties/controller/rejections.ts"
import { unsatisfiedExpectations, PendingExpectations } from "#properties/controller/waiting.ts"
import { type History, isChange } from "#properties/history.ts"
import { caughtUp_ms, retried_ms, sync_ms } from "#properties/history/bounds.ts"
import { awaitsAvailability } from "#properties/history/deadlines.ts"
import {
  about, always, eventually, leadsTo, type MonitorResult, needing, type Property, satisfied, type Unless
} from "#properties/property.ts"

/** The controller's client is rate limited. */
const perDependent_ms = 1_000 / controllerRate_per_s

type CountsPart = ReturnType<typeof dependentCounts>

/** The non-terminating owner that should adopt the object, if it is an active orphan. */
const adopterOf = ({ counts, of, selects }: Controller, { now }: History, orphan: ApiObject): ApiObject | undefined =>
  selects === undefined || controllerOf(orphan) !== undefined || !counts(orphan) ? undefined
    : objectsOf(now, of).by("namespace", orphan.metadata.namespace ?? "")
      .find((owner) => !hasDeletionTimestamp(owner) && selects(owner, orphan))

/** The objects whose adopter may have changed, because this owner was created or deleted. */
const orphansAffected = ({ owns }: Controller, { now }: History, { event }: Line): ReadonlyArray<ApiObject> =>
  !isChange(event) || (event.type === "object.updated"
    && hasDeletionTimestamp(event.object) === hasDeletionTimestamp(event.previous)) ? []
    : objectsOf(now, owns).by("namespace", (event.object as ApiObject).metadata.namespace ?? "")

export const orphanAdopted = (controller: Controller): Property => {
  const { component, name, of, owns, queue } = controller
  return leadsTo({
    id: `${component}.orphan-adopted`,
    says: `a ${kinds[owns].kind} without a controller is eventually adopted if ${name} selects it`,
    trust: { taken: "that it had a stale cache or got a conflict, which allows a backoff: compared with its "
      + "informers and its client" },
    invariants: [81], each: owns, uses: [Restrictions],
    while: (orphan, { history }) => adopterOf(controller, history, orphan) !== undefined,
    restarts: (orphan, previous) => !equal(orphan.metadata.labels, previous.metadata.labels),
    related: { [of]: (_: unknown, { history, line }: { history: History; line: Line }) =>
      orphansAffected(controller, history, line) },
    by: "controller-manager", reads: [of, owns],
    queue, queueKey: (orphan, { history }) => keyOf(adopterOf(controller, history, orphan) ?? orphan),
    // If the owner's creations were rejected and its first adoption fails, the retry waits for that backoff.
    within_ms: (orphan, { history }) => caughtUp_ms + recovery_ms(history, orphan, queue),
    detail: (orphan, { history }) =>
      `it has no controller, expected ${keyOf(adopterOf(controller, history, orphan) ?? orphan)}`
  })
}

/**
 * A relist shows no trace of a dependent that was created and deleted while the informer had no watch. A controller
 * without expectations then does not replace it until another event triggers a sync.
 * Source: client-go tools/cache/the_real_fifo.go Replace; serviceaccounts_controller.go, v1.36.
 */
const missedByRelist = (controller: Controller): Unless<ApiObject> => ({
  name: "missed-by-relist",
  when: (owner, { history: { able, informers }, now }) => {
    const leader = controller.isStateless && able.actor("controller-manager")
    if (leader === undefined) return false
    const owned = objectsOf(now, controller.owns)
    const last = [...owned.changedBy("namespace", identityOf(controller, owner), 0)].map((uid) => owned.versions(uid))
      .filter(([first]) => first !== undefined && controller.counts(first.object!))
      .toSorted((a, b) => a[0]!.revision - b[0]!.revision).at(-1)
    return last !== undefined && last.at(-1)!.object === undefined
      && informers.skipped(leader, controller.owns, last[0]!.revision, last.at(-1)!.revision)
  }
})

const desiredCountReached = (controller: Controller, Counted: CountsPart): Property => {
  const { component, name, of, owns, queue, wants } = controller
  const lacking = (owner: ApiObject, history: History): number => wants(owner) - history.part(Counted).of(owner).active
  const whileLacking = ({ when, ...exemption }: Unless<ApiObject>): Unless<ApiObject> =>
    ({ ...exemption, when: (owner, context) => lacking(owner, context.history) > 0 && when(owner, context) })
  /** A pod that tolerates its node's memory or disk pressure is evicted at once, and so is its replacement. */
  const evictedAgain: Unless<ApiObject> =
    { name: "pods-evicted", when: (owner, { history }) => history.part(Counted).of(owner).evicted_ms + retried_ms }
  return leadsTo({
    id: `${component}.desired-count-reached`, says: `${name} eventually has its desired number of ${kinds[owns].kind}s`,
    trust: { taken: "that it awaits its writes, had a stale cache or got a conflict: compared with its informers and "
      + "its client" },
    invariants: [79], each: of, uses: [Counted, Restrictions, PendingExpectations],
    optional: restrictingKinds.filter((kind) => kind !== of && kind !== owns),
    while: (owner, { history }) => !hasDeletionTimestamp(owner) && lacking(owner, history) !== 0,
    related: { ...onRestrictions(of), [owns]: (_: unknown, { history, line }: { history: History; line: Line }) =>
      ownersAffected(controller, history, line) },
    by: "controller-manager", reads: [of, owns], queue,
    within_ms: (owner, { history }) =>
      caughtUp_ms + recovery_ms(history, owner, queue) + perDependent_ms * Math.abs(lacking(owner, history)),
    unless: [...[creationRejected, missedByRelist(controller), evictedAgain].map(whileLacking),
      unsatisfiedExpectations(queue)],
    detail: (owner, { history }) => `it has ${history.part(Counted).of(owner).active}, expected ${wants(owner)}`
  })
}

interface Reported {
  readonly metadata: { readonly generation?: number }
  readonly status?: Readonly<Record<string, number | undefined>>
}
/**
 * Describes how a non-terminating owner differs from its desired state. `isSettled` also checks the status fields that
 * depend on time. `mayLack` permits too few dependents.
 */
const mismatch = (
  controller: Controller, owner: ApiObject, counts: Counts, isSettled: boolean, mayLack: () => boolean
): string | undefined => {
  const desired = controller.wants(owner)
  if (counts.active > desired || (counts.active < desired && !mayLack())) {
    return `has ${counts.active} active dependents, expected ${desired}`
  }
  if (counts.unselected > 0) return `controls ${counts.unselected} dependents that do not match its selector`
  const { metadata: { generation }, status = {} } = owner as Reported
  if (controller.status.length > 0 && generation !== undefined && status["observedGeneration"] !== generation) {
    return `has observedGeneration ${status["observedGeneration"] ?? "unset"}, expected ${generation}`
  }
  const i = controller.status.findIndex(({ field, isTimed }, place) =>
    (status[field] ?? 0) !== counts.status[place] && (isSettled || isTimed?.(owner) !== true))
  const field = controller.status[i]?.field
  return field && `has status.${field} ${status[field] ?? 0}, expected ${counts.status[i]}`
}

interface Mismatch {
  readonly objects: readonly [subject: ApiObject, adopter?: ApiObject | undefined]
  readonly since_ms: number
  readonly within_ms: number
  readonly find: () => string | undefined
}

/** In a fault-free cluster an owner converges within one sync. Consecutive mismatches share one deadline. */
const convergesPromptly = (controller: Controller, Counted: CountsPart) => (history: History) => {
  const { of, owns, queue, wants } = controller
  const counted = history.part(Counted)
  history.part(Restrictions)
  /** After a rejected creation the controller may still be in backoff. */
  const mayLack = (owner: ApiObject): boolean => mayBeRejected(history, owner) || recovery_ms(history, owner, queue) > 0
  /** By the uid of an owner or orphan, oldest first. `find` describes the mismatch as it was at the last change. */
  const mismatches = new Map<string, Mismatch>()
  const track = (objects: Mismatch["objects"], at_ms: number, within_ms: number, find: Mismatch["find"]): void => {
    const { uid } = objects[0].metadata
    if (find() === undefined) mismatches.delete(uid)
    else mismatches.set(uid, { since_ms: mismatches.get(uid)?.since_ms ?? at_ms, within_ms, objects, find })
  }
  return (line: Line): MonitorResult => {
    const { at_ms, entity, event } = line
    for (const [uid, { find, objects, since_ms, within_ms }] of mismatches) {
      if (at_ms - since_ms <= sync_ms) break
      if (at_ms - since_ms <= within_ms || !history.faultFree.wasCaughtUp(since_ms)) continue
      const found = find()
      if (found !== undefined) return about(objects, `${found}, for ${Math.round(at_ms - since_ms)} ms`)
      mismatches.delete(uid)
    }
    if (!isChange(event) || (event.resource !== of && event.resource !== owns)) return undefined
    if (event.type === "object.deleted") mismatches.delete(entity)
    const before = mismatches.size
    for (const owner of ownersAffected(controller, history, line)) {
      const counts = counted.of(owner)
      track([owner], at_ms, sync_ms + perDependent_ms * Math.abs(counts.active - wants(owner)), () => {
        const found = hasDeletionTimestamp(owner) ? undefined
          : mismatch(controller, owner, counts, false, () => mayLack(owner))
        return found && `${owner.kind} ${keyOf(owner)} ${found}`
      })
    }
    const orphans = event.resource === of ? orphansAffected(controller, history, line)
      : event.type === "object.deleted" ? [] : [event.object as ApiObject]
    for (const orphan of orphans) {
      const adopter = adopterOf(controller, history, orphan)
      track([orphan, adopter], at_ms, sync_ms,
        () => adopter && `${keyOf(orphan)} has no controller, expected ${keyOf(adopter)}`)
    }
    return mismatches.size < before ? satisfied : undefined
  }
}

export const convergence = (controller: Controller): ReadonlyArray<Property> => {
  const { component, minReadySeconds, name, of, owns, status } = controller
  const Counted = dependentCounts(controller)
  const desired = `has its desired number of ${kinds[owns].kind}s${status.length > 0 ? " and a correct status" : ""}`
  const missed = missedByRelist(controller)
  return [
    desiredCountReached(controller, Counted),
    eventually({
      id: `${component}.converges`, says: `at quiescence ${name} ${desired}`,
      invariants: [79], each: of, needs: [owns, "times"], optional: ["pods"], uses: [Counted, Restrictions],
      while: (owner) => !hasDeletionTimestamp(owner),
      check: (owner, context) => {
        const { at_ms, history } = context
        const counts = history.part(Counted).of(owner)
        const seconds = minReadySeconds?.(owner) ?? 0
        const settled_ms = 2 * sync_ms + (history.end_ms === undefined ? 1_000 * seconds : 0)
        const isSettled = history.faultFree.doClocksAgree && at_ms - counts.at_ms > settled_ms
          && !awaitsAvailability(history, owner.metadata.uid, seconds)
        const exemption = counts.active >= controller.wants(owner) ? undefined
          : [creationRejected, missed].find(({ when }) => when(owner, context))
        return mismatch(controller, owner, counts, isSettled, () => exemption !== undefined) ?? exemption
      }
    }),
    needing([of, owns, "faults", "times"], always(`${component}.converges-promptly`,
      `while no fault is active, ${name} ${desired} within 10 s`, [79], convergesPromptly(controller, Counted),
      ["object."], { renewals: "ticks" })),
    noExcessCreations(controller, Counted)
  ]
}
