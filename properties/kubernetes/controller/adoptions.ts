/**
 * An adoption or release carries the observed uid, so it never affects another object that has since taken the name.
 *
 * No event contains a request body, so the check uses the result: the object whose controller the patch changed must
 * have been in the informer cache when the sync began. The garbage collector uses its graph and live reads instead.
 * Source: pkg/controller/controller_ref_manager.go (ownerRefControllerPatch, GenerateDeleteOwnerRefStrategicMergeBytes:
 * both name metadata.uid), v1.36; invariant 81.
 */
import { controllerOf } from "#model/controller.ts"
import { isCollectors } from "#properties/kubernetes/controller/description.ts"
import { always } from "#properties/framework/property.ts"

/** The resources that controllers adopt by selector. */
type Claimed = "pods" | "replicasets"

export const adoptsObservedObject = always({
  id: "controller.adoption-targets-observed-object",
  says: "an adoption or release affects only the object whose UID the controller observed",
  trust: { taken: "that it made the patch: its client must have received that response, and every response must be "
    + "reported" },
  invariants: [81], each: "sync.wrote", recalls: ["sync.began"], needs: ["informers"],
  while: ({ resource, revision, subresource, uid, verb }, { entity, history, now }) => {
    if (verb !== "patch" || subresource !== undefined || revision === undefined || isCollectors(entity)) return false
    if (resource !== "pods" && resource !== "replicasets") return false
    const after = now[resource].written(uid, revision)?.object
    const before = history.at(revision - 1)[resource].get(uid)
    return after !== undefined && before !== undefined && controllerOf(after)?.uid !== controllerOf(before)?.uid
  },
  check: ({ resource, revision, uid }, { actor, entity, history, last, now }) => {
    const after = now[resource as Claimed].written(uid, revision!)!.object!
    const began = last("sync.began")
    return history.view(actor, resource === "pods" ? "pods" : "replicasets", began).get(uid) !== undefined
      || `${controllerOf(after) === undefined ? "releases" : "adopts"} ${after.metadata.name} (${uid}) for ${entity}, `
        + "but its informer cache had no object with that uid when the sync began"
  }
})
