/**
 * Invariant 81: dependents gain and lose their controllers only in valid ways. Checked on committed objects and on the
 * writes that controllers report.
 * Source: controller_ref_manager.go AdoptPod and ReleasePod, v1.36: a patch that adds or removes one reference.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { type ApiObject, apiVersionOf, kinds, resourceOfKind } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { isRace } from "#properties/controller/dependents.ts"
import { type Controller, isCollectors, keyIn, objectsOf } from "#properties/controller/description.ts"
import { longestPause_ms } from "#properties/controller/staleness.ts"
import { retried_ms } from "#properties/history/bounds.ts"
import type { History } from "#properties/history.ts"
import { always, type Exemption, type LeadsTo, leadsTo, type Obligation, type Property } from "#properties/property.ts"

const ownersOf = (object: ApiObject): ReadonlyArray<OwnerReference> => object.metadata.ownerReferences ?? []

/** No live GET precedes a creation, so a controller that was paused or has a stale cache may create one much later. */
const faultSinceDeletion: Exemption = { name: "fault-since-deletion" }

/**
 * A write adds or removes one ownerReference and preserves the others. The garbage collector may, in one write, remove
 * or unblock all references to owners that are deleted or terminating.
 */
const checkOwners = ({ of }: Controller, { now }: History, object: ApiObject, previous: ApiObject) => {
  const [before, after] = [ownersOf(previous), ownersOf(object)]
  const added = after.filter((owner) => !before.some((other) => equal(owner, other)))
  const removed = before.filter((owner) => !after.some((other) => equal(owner, other)))
  const isDeleted = ({ apiVersion, kind, uid }: OwnerReference): boolean => {
    const resource = resourceOfKind(apiVersion, kind)
    const owner = resource && now[resource].get(uid)
    return owner === undefined || hasDeletionTimestamp(owner)
  }
  const areUnblocked = added.every(({ blockOwnerDeletion, uid }) =>
    blockOwnerDeletion === false && removed.some((owner) => owner.uid === uid))
  if (areUnblocked && removed.length > 0 && removed.every(isDeleted)) return undefined
  if (added.length + removed.length > 1 || before.length + added.length !== after.length + removed.length) {
    return `changed its ownerReferences from ${JSON.stringify(before)} to ${JSON.stringify(after)}, `
      + "expected one addition or removal"
  }
  const wrong = added.find((owner) => owner.kind === kinds[of].kind && (
    owner.apiVersion !== apiVersionOf(kinds[of]) || owner.controller !== true || owner.blockOwnerDeletion !== true
    || (now[of].known(owner.uid)?.metadata.name ?? owner.name) !== owner.name))
  return wrong && `gained the invalid ownerReference ${JSON.stringify(wrong)}`
}

const abandoned: Pick<Obligation, "exempt"> =
  { exempt: [{ exemption: { name: "abandoned-request" }, until_ms: Infinity }] }

/**
 * Every adoption or release is reported by the controller, or by the garbage collector, which removes references to
 * deleted owners. The writer is exempt if it exited or received no response.
 */
const changeIsReported = ({ of, owns, queue }: Controller): LeadsTo["make"] => (history) => {
  const open = new Map<string, Obligation>()
  /** When a controller last abandoned a request, which may still commit. A paused server may delay it indefinitely. */
  let abandoned_ms = -Infinity
  return {
    line: (line) => {
      const { actor, at_ms, entity, event, seq } = line
      if (event.type === "object.updated") {
        const [before, after] = [controllerOf(event.previous), controllerOf(event.object)]
        if (event.resource !== owns || before?.uid === after?.uid || (after ?? before)!.kind !== kinds[of].kind) return
        const mayBeAbandoned = history.origins.requestedAt_ms(line) - abandoned_ms
          <= retried_ms + longestPause_ms(history, abandoned_ms, at_ms)
        open.set(`${entity} ${event.revision}`, { objects: [event.object],
          entity: event.key, since_ms: at_ms, seq, within_ms: retried_ms,
          detail: `its controller changed at revision ${event.revision}, and no sync reported that patch`,
          ...mayBeAbandoned ? abandoned : {} })
        return 1
      }
      if (event.type === "sync.wrote") {
        if (event.verb === "patch" && (keyIn(queue, entity) !== undefined || isCollectors(entity))) {
          open.delete(`${event.uid} ${event.revision}`)
        }
      } else if (("process" in event ? event.process : actor).startsWith("controller-manager/")) {
        abandoned_ms = at_ms
        for (const [key, obligation] of open) open.set(key, { ...obligation, ...abandoned })
      }
    },
    open: () => open.values()
  }
}

export const ownership = (controller: Controller): ReadonlyArray<Property> => {
  const { component, counts, name, of, owns } = controller
  const owned = kinds[owns].kind
  const isGained = (object: ApiObject, { previous }: { readonly previous: ApiObject | undefined }): boolean =>
    controllerOf(object)?.kind === kinds[of].kind
    && (previous === undefined || controllerOf(previous)?.uid !== controllerOf(object)!.uid)
  return [
    always({
      id: `${component}.owner-exists`,
      says: `a ${owned} is created for or adopted by ${name} only if that owner exists`,
      invariants: [81], each: [`${owns}.created`, `${owns}.updated`], needs: [of, "times"], while: isGained,
      check: (object, { at_ms, history, now, previous }) => {
        const { name: owner, uid } = controllerOf(object)!
        if (now[of].get(uid) !== undefined) return true
        const gone_ms = now[of].versions(uid).at(-1)?.at_ms
        if (gone_ms === undefined) return `was created for or adopted by ${owner} (${uid}), which never existed`
        if (isRace(history, gone_ms, at_ms)) return true
        return previous === undefined && !history.faultFree.hadLasted(at_ms - gone_ms, at_ms) ? faultSinceDeletion
          : `was created for or adopted by ${owner} (${uid}), which was deleted at ${Math.round(gone_ms)} ms`
      }
    }),
    always({
      id: `${component}.inactive-not-adopted`, says: `${name} does not adopt an inactive ${owned}`,
      invariants: [81], each: `${owns}.updated`, needs: ["times"], while: isGained,
      check: (object, { at_ms, entity, history, now }) => {
        const since_ms = objectsOf(now, owns).since(entity, (a, b) => counts(a) === counts(b))!.at_ms
        return counts(object) || isRace(history, since_ms, at_ms)
          || `was adopted by ${controllerOf(object)!.name} although inactive since ${Math.round(since_ms)} ms`
      }
    }),
    always({
      id: `${component}.other-owners-preserved`,
      says: `when ${name} adopts or releases a ${owned}, the ${owned}'s other ownerReferences are unchanged`,
      invariants: [81], each: `${owns}.updated`, needs: [of],
      // The other owner is mostly a ReplicaSet. One that the input lacks counts as deleted.
      optional: of === "replicasets" ? [] : ["replicasets"],
      while: (object, { previous }) => !equal(ownersOf(object), ownersOf(previous)),
      unless: [{ name: "client-changed-other-owner", when: (object, { line: { event }, previous }) =>
        "writer" in event && event.writer?.endsWith("kube-controller-manager") === false
        && equal(controllerOf(object), controllerOf(previous)) }],
      check: (object, { history, previous }) => checkOwners(controller, history, object, previous)
    }),
    leadsTo(`${component}.ownership-changed-by-controller`,
      `every adoption or release of a ${owned} by ${name} is a write that its controller reports`, [81],
      changeIsReported(controller),
      [`${owns}.updated`, "sync.wrote", "request.outcomeUnknown", "process.crashed", "process.stopped"], {
        trust: { taken: "that it made the patch: its client must have received a response with that uid and revision" }
      })
  ]
}
