/** Copies of an object in which one field is wrong. */
import { patched, type Stored } from "#model/composition/requests.ts"
import type { Pod, PodTemplate } from "#model/objects/pod.ts"

export const withoutOwner = <Owned extends Stored>(object: Owned): Owned =>
  patched(object, { metadata: { ownerReferences: [] } })

export const withOtherImage = <Source extends Pod | PodTemplate>(source: Source): Source => {
  const containers = source.spec.containers.map((container) => ({ ...container, image: "other:1" }))
  return { ...source, spec: { ...source.spec, containers } }
}

export const wrongPods = (pod: Pod): ReadonlyArray<Pod> => [withoutOwner(pod), withOtherImage(pod)]

/** For each number of the status, a copy in which that number is one higher. */
export const wrongCounts = <Status extends object>(status: Status): ReadonlyArray<Status> =>
  Object.entries(status)
    .filter(([, value]) => typeof value === "number")
    .map(([field, count]) => ({ ...status, [field]: count + 1 }))
