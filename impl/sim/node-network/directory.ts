/**
 * The stored objects that the network plugin and the cluster's DNS act on.
 * Deviates: The network plugin and DNS learn of a change at its commit, on every node at once, and never fail.
 * (row pod-network)
 */
import type { StoreChange } from "#model/events.ts"
import type { ApiObject, Objects } from "#model/kinds.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"

export type Policy = Schemas["io.k8s.api.networking.v1.NetworkPolicy"]

const controllerOf = ({ metadata }: ApiObject): string | undefined =>
  metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid

/** The key under which the object is looked up; undefined if the network does not need it. */
const groupOf = (object: ApiObject): string | undefined => {
  const { apiVersion, kind, metadata } = object
  switch (kind as string) {
    case "Namespace":
      return apiVersion === "v1" ? `namespace ${metadata.name}` : undefined
    case "Service":
      return apiVersion === "v1" ? `service ${metadata.namespace}/${metadata.name}` : undefined
    case "EndpointSlice":
      return `slices ${metadata.namespace}/${metadata.labels?.["kubernetes.io/service-name"]}`
    case "NetworkPolicy":
      return apiVersion === "networking.k8s.io/v1" ? `policies ${metadata.namespace}` : undefined
    case "Pod":
    case "ReplicaSet":
    case "ReplicationController":
    case "Deployment":
    case "StatefulSet":
    case "DaemonSet":
      return controllerOf(object) ?? ""
    default:
      return undefined
  }
}

export class Directory {
  /** False until the first NetworkPolicy is stored. */
  hasPolicies = false
  /** The Services, as "<namespace>/<name>", whose pods are not simulated and are assumed to answer. */
  assumedServices: ReadonlyArray<string> = []
  readonly #byUid = new Map<string, ApiObject>()
  readonly #groups = new Map<string, Set<string>>()

  committed({ previous, value }: StoreChange): void {
    const [left, joined] = [previous && groupOf(previous), value && groupOf(value)]
    if (left === undefined && joined === undefined) return
    const { uid } = (value ?? previous)!.metadata
    if (value === undefined) this.#byUid.delete(uid)
    else this.#byUid.set(uid, value)
    if (left === joined) return
    if (left !== undefined) this.#groups.get(left)?.delete(uid)
    if (joined === undefined) return
    this.#groups.set(joined, (this.#groups.get(joined) ?? new Set<string>()).add(uid))
    this.hasPolicies ||= joined.startsWith("policies ")
  }

  #group<O = ApiObject>(key: string): ReadonlyArray<O> {
    return [...(this.#groups.get(key) ?? [])].flatMap((uid) => (this.#byUid.get(uid) as O | undefined) ?? [])
  }

  pod(uid: string): Pod | undefined {
    return this.#byUid.get(uid) as Pod | undefined
  }
  namespaceLabels(name: string): Readonly<Record<string, string>> {
    return this.#group(`namespace ${name}`)[0]?.metadata.labels ?? {}
  }
  policies(namespace: string): ReadonlyArray<Policy> {
    return this.#group(`policies ${namespace}`)
  }
  service(key: string): Objects["services"] | undefined {
    return this.#group<Objects["services"]>(`service ${key}`)[0]
  }
  slices(service: string): ReadonlyArray<Objects["endpointslices"]> {
    return this.#group(`slices ${service}`)
  }

  /** The pods of the pod's workload, and how many the workload asks for. */
  peers(pod: Pod): { readonly pods: ReadonlyArray<Pod>; readonly size: number } {
    const uid = controllerOf(pod)
    if (uid === undefined) return { pods: [pod], size: 1 }
    const owner = this.#byUid.get(uid)
    const workload = (owner && this.#byUid.get(controllerOf(owner) ?? "")) ?? owner
    const pods = this.#group(workload?.metadata.uid ?? uid).flatMap((object) =>
      object.kind === "Pod" ? [object] : this.#group<Pod>(object.metadata.uid)
    )
    const size =
      workload?.kind === "DaemonSet"
        ? workload.status.desiredNumberScheduled
        : (workload as Objects["statefulsets"] | undefined)?.spec?.replicas
    return { pods, size: size ?? pods.length }
  }
}
