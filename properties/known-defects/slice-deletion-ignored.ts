/**
 * Kubernetes' controller syncs nothing for the deletion of a slice that it does not track (onEndpointSliceDelete): the
 * placeholder of an earlier Service, a slice from before it became leader, or one whose creation it has yet to note.
 */
import { controllerOf } from "#model/controller.ts"
import { endpointsOf, serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import { keyOf } from "#model/kinds.ts"
import type { Service } from "#model/objects/service.ts"
import type { History } from "#properties/framework/history.ts"
import { endOfCase, type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/** ASSUMED: a watch event can overtake the response to a write by this much. */
const overtaking_ms = 10

type Versions = ReturnType<History["now"]["endpointslices"]["versions"]> | undefined

const lastChangedSlice = ({ now }: History, service: Service): Versions => {
  const { namespace } = service.metadata
  const [versions] = [...now.endpointslices.changedBy("namespace", namespace, 0)]
    .map((one) => now.endpointslices.versions(one))
    .filter((all) => all.some(({ object }) => object !== undefined && serviceKeyOf(object) === keyOf(service)))
    .toSorted((a, b) => b.at(-1)!.seq - a.at(-1)!.seq)
  return versions
}

/** True if the slice was deleted so soon that the controller may have observed that before its own creation. */
const isOvertaken = (versions: Versions = []): boolean => {
  const last = versions.at(-1)
  return last !== undefined && last.object === undefined && last.at_ms - versions[0]!.at_ms <= overtaking_ms
}

/** True if the last change of the Service's slices was such a deletion. */
const hasUntrackedDeletion = (history: History, service: Service): boolean => {
  const { at_ms, holders, now, views } = history
  const { uid } = service.metadata
  const versions = lastChangedSlice(history, service)
  const [written, deleted] = [versions?.[0], versions?.at(-1)]
  if (written?.object === undefined || deleted?.object !== undefined) return false
  const leads_ms = holders.of("kube-controller-manager", at_ms)?.since_ms ?? -Infinity
  if (deleted!.at_ms < leads_ms) return false
  if (isOvertaken(versions)) return true
  // The Service's first sync must have found the slice in its cache.
  if (deleted!.at_ms < views.externallyObservedUntil_ms("endpointslices", now.services.first(uid)!.at_ms)) return false
  return controllerOf(written.object)?.uid === uid
    ? written.at_ms < leads_ms
    : endpointsOf(versions!.at(-2)!.object!).length === 0
}

const cause = (finding: Finding, history: History): boolean => {
  // The race can occur in any case in which the garbage collector deletes a new slice.
  if (finding.id === endOfCase) {
    const services = history.now.services.by("namespace", finding.objects[0]!.name)
    return services.some((service) => isOvertaken(lastChangedSlice(history, service)))
  }
  const service = objectOf(finding, history, "services")
  if (service === undefined) return false
  if (finding.line === undefined) return hasUntrackedDeletion(history, service)
  // The event at which a missed deadline is noticed may be the late repair.
  return history.justBefore(() => hasUntrackedDeletion(history, service))
}

export const sliceDeletionIgnored: KnownDefect = {
  name: "slice-deletion-ignored",
  says: "a deleted EndpointSlice is not replaced if the running controller has not written it for that Service",
  requires:
    "The last change of its slices deleted an old placeholder, a slice from before the leader, or one just created",
  source: "pkg/controller/endpointslice/endpointslice_controller.go",
  upstream: "kubernetes/kubernetes#112143, for the mirroring controller",
  scenario: "examples/known-defects/slice-deletion-ignored.scenario.yaml",
  isSimulated: false,
  components: ["endpointslice-controller"],
  breaks: ["endpoint-slice.converges", "endpoint-slice.converges-promptly", endOfCase],
  cause
}
