/**
 * Compares a Service's slices with a given set of pods and nodes.
 *
 * Exemptions: a pod whose node does not exist may be omitted. No sync is triggered when an unready pod finishes, so it
 * may stay listed as not serving.
 */
import {
  endpointsOf, isManaged, needsSlices, isWanted, portsListed, portsWanted, wrongEndpoint
} from "#model/controllers/endpoint-slice/endpoints.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Service } from "#model/objects/service.ts"
import { isOver } from "#model/pod/phase.ts"

export interface Surroundings {
  readonly slices: ReadonlyArray<EndpointSlice>
  readonly pods: ReadonlyArray<Pod>
  readonly hasNode: (name: string) => boolean
}

/** Invariant 99: the slices list each pod once, with its ports, and no other pod. Returns undefined if they do. */
export const checkSlices = (service: Service, { hasNode, pods, slices }: Surroundings): string | undefined => {
  if (slices.length === 0) return "has no EndpointSlice"
  const byUid = new Map(pods.map((pod) => [pod.metadata.uid, pod]))
  const listed = new Set<string>()
  for (const slice of slices) {
    if (!isManaged(slice)) return `owns ${slice.metadata.name}, which lacks the managed-by label`
    for (const endpoint of endpointsOf(slice)) {
      const { name, uid = "" } = endpoint.targetRef ?? {}
      const pod = byUid.get(uid)
      if (listed.has(`${slice.addressType} ${uid}`)) return `lists pod ${name} twice`
      listed.add(`${slice.addressType} ${uid}`)
      if (pod === undefined) return `lists pod ${name}, which does not exist`
      if (isOver(pod) && endpoint.conditions.serving === false) continue
      const wrong = wrongEndpoint(endpoint, service, pod)
      if (wrong !== undefined) return `has an endpoint that does not match pod ${name} (${wrong})`
      if (portsListed(slice) !== portsWanted(service, pod)) {
        return `lists pod ${name} with ports ${portsListed(slice)}; expected ${portsWanted(service, pod)}`
      }
    }
  }
  const unlisted = pods.find((pod) => isWanted(service, pod) && hasNode(pod.spec.nodeName ?? "")
    && !slices.some(({ addressType }) => listed.has(`${addressType} ${pod.metadata.uid}`)))
  return unlisted === undefined ? undefined : `does not list pod ${unlisted.metadata.name}`
}

export const isReconciled = (service: Service): boolean =>
  needsSlices(service) && service.metadata.deletionTimestamp === undefined
