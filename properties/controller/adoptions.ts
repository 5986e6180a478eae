/**
 * An adoption or release carries the observed uid, so it never affects another object that has since taken the name.
 * This applies to every controller that owns objects.
 *
 * No event contains a request body, so the check uses the result: the object whose controller the patch changed must
 * have been in the informer cache when the sync began. The garbage collector is exempt, because it uses its graph and
 * live reads.
 * Source: pkg/controller/controller_ref_manager.go (ownerRefControllerPatch, GenerateDeleteOwnerRefStrategicMergeBytes:
 * both name metadata.uid), v1.36; invariant 81.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import type { Resource } from "#model/kinds.ts"
import { ByActor } from "#properties/by-actor.ts"
import { isCollectors } from "#properties/controller/description.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

/** The resources that controllers adopt by selector. */
const claimed = ["pods", "replicasets"] as const satisfies ReadonlyArray<Resource>
type Claimed = (typeof claimed)[number]
const isClaimed = (resource: string): resource is Claimed => claimed.includes(resource as Claimed)
/** The revision of each informer cache. */
type Shown = Readonly<Partial<Record<Claimed, number>>>

export const heardByAdoptions = ["sync.began", "sync.wrote", "sync.ended", "reflector.listed", "reflector.reported",
  "process.crashed", "process.stopped"]

export const claimsWhatItSaw = (history: History): (line: Line) => Said => {
  const shown = new Map<string, Shown>()
  const atBeginning = new ByActor<Shown>()
  return ({ actor, entity, event }) => {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        shown.delete(event.process)
        atBeginning.forget(event.process)
        return undefined
      case "reflector.listed":
      case "reflector.reported":
        if (isClaimed(entity)) shown.set(actor, { ...shown.get(actor), [entity]: event.resourceVersion })
        return undefined
      case "sync.began":
        atBeginning.set(actor, entity, shown.get(actor) ?? {})
        return undefined
      case "sync.ended":
        atBeginning.take(actor, entity)
        return undefined
      case "sync.wrote": {
        const { resource, revision, subresource, uid, verb } = event
        if (verb !== "patch" || subresource !== undefined || revision === undefined) return undefined
        if (!isClaimed(resource) || isCollectors(entity)) return undefined
        const after = history.now[resource].written(uid, revision)?.object
        const before = history.at(revision - 1)[resource].get(uid)
        if (after === undefined || before === undefined) return undefined
        const owner = controllerOf(after)
        if (owner?.uid === controllerOf(before)?.uid) return undefined
        const view = atBeginning.get(actor, entity)?.[resource] ?? 0
        return history.at(view)[resource].get(uid) !== undefined ? kept
          : `${actor} ${owner === undefined ? "releases" : "adopts"} ${after.metadata.name} (${uid}) for ${entity}, ` +
            `but its informer cache had no object with that uid at revision ${view}`
      }
      default:
        return undefined
    }
  }
}
