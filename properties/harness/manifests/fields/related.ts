/** Decides whether the pods of some workloads can affect another object. */
import type { ScriptObject } from "#model/events/steps.ts"
import { type ObjectRef, refOfText, refText } from "#properties/framework/object-ref.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { unlessMalformed } from "#harness/manifests/application/objects.ts"
import { type Labels, selectedBy } from "#harness/manifests/application/selectors.ts"
import type { Sources } from "#harness/manifests/sources.ts"

/** Source: SafeEncodeString and String in k8s.io/apimachinery pkg/util/rand, v0.36. */
const hash = "-[bcdfghjklmnpqrstvwxz2456789]{1,10}"
const random = "-[bcdfghjklmnpqrstvwxz2456789]{5}"

/** By the kinds of an owner and of its dependents: what their names add to its name. */
const suffixes: ReadonlyMap<string, string> = new Map([
  ["CronJob Job", "-.+"],
  ["CronJob Pod", `-.+${random}`],
  ["DaemonSet ControllerRevision", hash],
  ["DaemonSet Pod", random],
  ["Deployment Pod", hash + random],
  ["Deployment ReplicaSet", hash],
  ["Job Pod", `(?:-\\d+)?${random}`],
  ["ReplicaSet Pod", random],
  ["ReplicationController Pod", random],
  ["StatefulSet ControllerRevision", hash],
  ["StatefulSet Pod", "-\\d+"]
])

/** The API server cuts a generateName to this length. */
const prefix_max = 58

const isDependent = (object: ObjectRef, owner: ObjectRef): boolean => {
  const suffix = suffixes.get(`${owner.kind} ${object.kind}`)
  if (suffix === undefined || object.namespace !== owner.namespace) return false
  if (object.name.length > prefix_max) return object.name.startsWith(owner.name.slice(0, prefix_max))
  return object.name.startsWith(owner.name) && new RegExp(`^${suffix}$`).test(object.name.slice(owner.name.length))
}

/** The state of these kinds depends on pods that they do not own. */
const dependOnPods: ReadonlySet<string> = new Set(
  `EndpointSlice Endpoints Event HorizontalPodAutoscaler Node PersistentVolume PersistentVolumeClaim PodDisruptionBudget
  ResourceClaim ResourceQuota Service VolumeAttachment`.split(/\s+/)
)

/** The manifest that says which pods or workload the object follows. */
const manifestOf = (object: ObjectRef, { sources }: Sources): ScriptObject | undefined => {
  if (!object.kind.startsWith("Endpoint")) return sources.get(refText(object))?.object
  const name = object.kind === "Endpoints" ? object.name : object.name.replace(new RegExp(`${random}$`), "")
  return sources.get(refText({ ...object, kind: "Service", name }))?.object
}

/** True unless the manifest shows that it follows other pods than those of the workload. */
const mayFollow = (manifest: ScriptObject, workload: ScriptObject): boolean => {
  const selector = fieldOf(manifest, "spec.selector") as Labels | undefined
  if (manifest.kind === "HorizontalPodAutoscaler") {
    return fieldOf(manifest, "spec.scaleTargetRef.name") === workload.metadata.name
  }
  if (manifest.kind === "PodDisruptionBudget") return selectedBy(manifest, selector ?? {}, [workload]).length > 0
  if (manifest.kind !== "Service") return true
  return selector !== undefined && selectedBy(manifest, { matchLabels: selector }, [workload]).length > 0
}

/** `subject` is as "Deployment shop/web". */
export const mayAffect = (subject: string, object: ObjectRef, sources: Sources): boolean => {
  const own = refOfText(subject)
  if (refText(object) === subject) return true
  const manifest = manifestOf(object, sources)
  if (!dependOnPods.has(object.kind)) return manifest === undefined && isDependent(object, own)
  if (object.namespace !== undefined && object.namespace !== own.namespace) return false
  const workload = sources.sources.get(subject)?.object
  return manifest === undefined || workload === undefined || unlessMalformed(() => mayFollow(manifest, workload), true)
}
