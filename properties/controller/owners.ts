/**
 * Invariant 81: dependents gain and lose their controllers only in valid ways. Checked on committed objects and on the
 * writes that controllers report.
 * Source: controller_ref_manager.go AdoptPod and ReleasePod, v1.36: a patch that adds or removes one reference.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, apiVersionOf, kinds, type Objects, type Resource, resourceOfKind } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import { changeOf, isCollectors, keyIn, type Controller } from "#properties/controller/description.ts"
import type { History } from "#properties/history.ts"
import { kept, type LeadsTo, type Obligation, type Said } from "#properties/property.ts"

/**
 * The live GET precedes the patch. The owner may be deleted between the two, but not long before the patch unless a
 * process was paused.
 */
const adoptionRace_ms = 130_000 // ASSUMED: two requests of at most 60 s, and what lies between.

type Always = (history: History) => (line: Line) => Said
type Owners = NonNullable<ApiObject["metadata"]["ownerReferences"]>
const ownersOf = (object: ApiObject | undefined): Owners => object?.metadata.ownerReferences ?? []

/** An object has at most one controller. */
export const oneController = (owns: Resource): Always => () => (line) => {
  const change = changeOf(line)
  if (change?.object === undefined || change.resource !== owns) return undefined
  const controllers = ownersOf(change.object).filter(({ controller }) => controller === true)
  return controllers.length === 0 ? undefined : controllers.length === 1 ? kept
    : `${change.object.metadata.name} is controlled by ${controllers.map(({ name }) => name).join(" and ")}`
}

/** The controller reference that the change added, if any. */
const comesTo = (before: ApiObject | undefined, after: ApiObject): Owners[number] | undefined => {
  const owner = controllerOf(after)
  return owner === undefined || (before !== undefined && controllerOf(before)?.uid === owner.uid) ? undefined : owner
}

/** An inactive object is not adopted, unless it became inactive in a race with the adoption. */
export const adoptsWhatCounts = <R extends Resource, W extends Resource>(
  { counts, of, owns }: Controller<R, W>
): Always => (history) => {
  const eyes = history.part(WriteOrigins)
  const endedAt_ms = new Map<string, number>()
  return (line) => {
    const change = changeOf(line)
    if (change === undefined || change.resource !== owns) return undefined
    const { object, previous } = change
    const { at_ms, entity } = line
    if (object === undefined) {
      endedAt_ms.delete(entity)
      return undefined
    }
    const owner = previous === undefined ? undefined : comesTo(previous, object)
    const ended_ms = endedAt_ms.get(entity)
    if (ended_ms === undefined && !counts(object as Objects[W])) endedAt_ms.set(entity, at_ms)
    if (owner === undefined || owner.kind !== kinds[of].kind) return undefined
    return ended_ms === undefined || at_ms - ended_ms <= adoptionRace_ms + eyes.stoodStill_ms(ended_ms, at_ms) ? kept
      : `${object.metadata.name} was adopted by ${owner.name} although inactive since ${Math.round(ended_ms)} ms`
  }
}

/**
 * A dependent is created or adopted only for an owner that exists, apart from races with the owner's deletion. No live
 * GET precedes a creation, so a controller that was paused or has a stale cache may create one much later.
 */
export const livesWithTheLiving = <R extends Resource, W extends Resource>(
  { of, owns }: Controller<R, W>
): Always => (history) => {
  const { calm } = history
  const eyes = history.part(WriteOrigins)
  const live = new Set<string>()
  const goneAt_ms = new Map<string, number>()
  return (line) => {
    const change = changeOf(line)
    if (change === undefined) return undefined
    const { object, previous, resource } = change
    const { at_ms, entity } = line
    if (resource === of) {
      if (object === undefined) {
        live.delete(entity)
        goneAt_ms.set(entity, at_ms)
      } else live.add(entity)
      return undefined
    }
    const owner = resource !== owns || object === undefined ? undefined : comesTo(previous, object)
    if (owner === undefined || owner.kind !== kinds[of].kind) return undefined
    if (live.has(owner.uid)) return kept
    const gone_ms = goneAt_ms.get(owner.uid)
    if (gone_ms !== undefined && previous === undefined && !calm.wasWellFor(at_ms - gone_ms, at_ms)) return undefined
    return gone_ms !== undefined && at_ms - gone_ms <= adoptionRace_ms + eyes.stoodStill_ms(gone_ms, at_ms) ? kept
      : `${object!.metadata.name} was created for or adopted by ${owner.name} (${owner.uid}), which ` +
        (gone_ms === undefined ? "never existed" : `was deleted at ${Math.round(gone_ms)} ms`)
  }
}

/**
 * A write adds or removes one ownerReference and preserves the others. The garbage collector may, in one write, remove
 * or unblock all references to owners that are deleted or terminating.
 */
export const changesOneOwner = <R extends Resource, W extends Resource>(
  { of, owns }: Controller<R, W>
): Always => ({ now }) => {
  const names = new Map<string, string>()
  const isEnding = ({ apiVersion, kind, uid }: Owners[number]): boolean => {
    const resource = resourceOfKind(apiVersion, kind)
    if (resource === undefined) return true
    const owner = now[resource].get(uid)
    return owner === undefined || owner.metadata.deletionTimestamp !== undefined
  }
  const isWrong = (owner: Owners[number]): boolean => owner.kind === kinds[of].kind && (
    owner.apiVersion !== apiVersionOf(kinds[of]) || owner.controller !== true || owner.blockOwnerDeletion !== true
    || (names.has(owner.uid) && names.get(owner.uid) !== owner.name))
  return (line) => {
    const change = changeOf(line)
    if (change?.object === undefined) return undefined
    const { object, previous, resource } = change
    if (resource === of && previous === undefined) names.set(line.entity, object.metadata.name)
    if (resource !== owns || previous === undefined) return undefined
    const [before, after] = [ownersOf(previous), ownersOf(object)]
    if (before === after || (before.length === 0 && after.length === 0)) return undefined
    const come = after.filter((owner) => !before.some((other) => equal(owner, other)))
    const gone = before.filter((owner) => !after.some((other) => equal(owner, other)))
    const areFreed = come.every(({ blockOwnerDeletion, uid }) =>
      blockOwnerDeletion === false && gone.some((owner) => owner.uid === uid))
    if (areFreed && gone.length > 0 && gone.every(isEnding)) return kept
    if (come.length + gone.length > 1 || before.length + come.length !== after.length + gone.length) {
      return `${object.metadata.name} changed its ownerReferences from ${JSON.stringify(before)} ` +
        `to ${JSON.stringify(after)}, expected one addition or removal`
    }
    const wrong = come.find(isWrong)
    return wrong === undefined ? come.length + gone.length === 0 ? undefined : kept
      : `${object.metadata.name} gained the invalid ownerReference ${JSON.stringify(wrong)}`
  }
}

/** The time until the patch gets a response or times out. */
const tell_ms = 75_000 // ASSUMED

/**
 * Every adoption or release is reported by the controller, or by the garbage collector, which removes references to
 * deleted owners. The writer is exempt if it exited or received no response.
 */
export const movesByItsController = <R extends Resource, W extends Resource>(
  { of, owns, queue }: Controller<R, W>
): LeadsTo["make"] => (history) => {
  const eyes = history.part(WriteOrigins)
  const open = new Map<string, Obligation>()
  /**
   * When a controller last abandoned a request. The request may still commit unreported, and a paused server may delay
   * it indefinitely.
   */
  let left_ms = -Infinity
  const leave = (at_ms: number): void => {
    left_ms = at_ms
    open.clear()
  }
  return {
    line: (line) => {
      const { actor, at_ms, entity, event, seq } = line
      switch (event.type) {
        case "object.updated": {
          if (event.resource !== owns) return
          if (eyes.askedAt_ms(line) - left_ms <= tell_ms + eyes.stoodStill_ms(left_ms, at_ms)) return
          const [before, after] = [controllerOf(event.previous), controllerOf(event.object)]
          if (before?.uid === after?.uid || (after ?? before)!.kind !== kinds[of].kind) return
          open.set(`${entity} ${event.revision}`, { entity: event.key, since_ms: at_ms, seq, within_ms: tell_ms })
          return
        }
        case "sync.wrote":
          if (event.verb !== "patch" || (keyIn(queue, entity) === undefined && !isCollectors(entity))) return
          open.delete(`${event.uid} ${event.revision}`)
          return
        case "process.crashed":
        case "process.stopped":
          if (event.process.startsWith("controller-manager/")) leave(at_ms)
          return
        case "request.outcomeUnknown":
          if (actor.startsWith("controller-manager/")) leave(at_ms)
          return
        default:
      }
    },
    open: () => open.values()
  }
}
