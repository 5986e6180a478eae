/**
 * controllers/stateful-set/claims: creates a StatefulSet's claims, and gives them the owner references by which the
 * garbage collector applies the retention policy.
 * Source: pkg/controller/statefulset/stateful_pod_control.go, stateful_set_utils.go isClaimOwnerUpToDate, v1.36.
 */
import { Effect, Result } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { ownerReference } from "#impl/controller/references.ts"
import { NotYet, type Sync } from "#impl/controller/sync.ts"
import { isDesired, ordinalOf, podName } from "#impl/controllers/stateful-set/identity.ts"
import type { Informers } from "#impl/informer.ts"
import { equal } from "#model/objects/equality.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { StatefulSet } from "#model/objects/stateful-set.ts"

const resource = "persistentvolumeclaims"
type Owners = ReadonlyArray<OwnerReference>
/** A claim template, with the name and the cached claim of one ordinal. */
interface Slot {
  readonly template: NonNullable<StatefulSet["spec"]["volumeClaimTemplates"]>[number]
  readonly name: string
  readonly claim: PersistentVolumeClaim | undefined
}

const ownerByPolicy = (set: StatefulSet, pod: Pod): OwnerReference | undefined => {
  const { whenDeleted, whenScaled } = set.spec.persistentVolumeClaimRetentionPolicy ?? {}
  if (whenScaled === "Delete" && !isDesired(set, ordinalOf(pod))) return ownerReference("pods", pod)
  return whenDeleted === "Delete" ? ownerReference("statefulsets", set) : undefined
}

/**
 * The owners that the policy requires. A claim of an earlier set or pod of the same name is left as it is. A reference
 * in another apiVersion names neither the set nor the pod (matchesRef).
 */
const requiredOwners = (set: StatefulSet, pod: Pod, owners: Owners): Owners => {
  const own = [ownerReference("statefulsets", set), ownerReference("pods", pod)]
  const named = ({ apiVersion, kind, name }: OwnerReference): string | undefined =>
    own.find((one) => one.apiVersion === apiVersion && one.kind === kind && one.name === name)?.uid
  if (owners.some((owner) => (named(owner) ?? owner.uid) !== owner.uid)) return owners
  const others = owners.filter((owner) => named(owner) === undefined)
  if (others.some(({ controller }) => controller === true)) return others
  const owner = ownerByPolicy(set, pod)
  return owner === undefined || others.some(({ uid }) => uid === owner.uid) ? others : [...others, owner]
}

export class Claims {
  readonly #sync: Sync<"statefulsets">
  readonly #view: Informers["Service"]
  readonly #client: Client["Service"]

  constructor(sync: Sync<"statefulsets">, view: Informers["Service"], client: Client["Service"]) {
    this.#sync = sync
    this.#view = view
    this.#client = client
  }

  #of(ordinal: number): ReadonlyArray<Slot> {
    const set = this.#sync.object
    return (set.spec.volumeClaimTemplates ?? []).map((template) => {
      const name = `${template.metadata?.name}-${podName(set, ordinal)}`
      return { template, name, claim: this.#view.of(resource).get(`${set.metadata.namespace}/${name}`) }
    })
  }

  /** Whether a claim is still owned by a scaled-down pod of this ordinal, and so is about to be deleted. */
  areStale(ordinal: number): boolean {
    const set = this.#sync.object
    const { whenScaled } = set.spec.persistentVolumeClaimRetentionPolicy ?? {}
    return whenScaled === "Delete" && this.#of(ordinal).some(({ claim }) =>
      claim?.metadata.ownerReferences?.some(({ apiVersion, kind, name }) =>
        apiVersion === "v1" && kind === "Pod" && name === podName(set, ordinal)))
  }

  createMissing(ordinal: number): Effect.Effect<void, ApiError | NotYet> {
    const { metadata: { namespace }, spec: { selector } } = this.#sync.object
    const create = ({ claim, name, template }: Slot): Effect.Effect<unknown, ApiError | NotYet> => {
      if (claim !== undefined && claim.metadata.deletionTimestamp === undefined) return Effect.void
      this.#sync.acts()
      if (claim !== undefined) return Effect.fail(new NotYet(`pvc ${name} is being deleted`))
      const labels = { ...template.metadata?.labels, ...selector.matchLabels }
      return this.#sync.make(resource, { ...template, metadata: { ...template.metadata, name, namespace, labels } })
    }
    // A failure for one claim does not prevent the creation of the others.
    return Effect.flatMap(Effect.forEach(this.#of(ordinal), (slot) => Effect.result(create(slot))), (results) => {
      const failed = results.find(Result.isFailure)
      return failed === undefined ? Effect.void : Effect.fail(failed.failure)
    })
  }

  applyRetention(pod: Pod): Effect.Effect<void, ApiError> {
    return Effect.forEach(this.#of(ordinalOf(pod)), ({ claim }): Effect.Effect<unknown, ApiError> => {
      if (claim === undefined) return Effect.void
      const { ownerReferences: before = [], uid } = claim.metadata
      const ownerReferences = requiredOwners(this.#sync.object, pod, before)
      if (ownerReferences.length === before.length
        && ownerReferences.every((one) => before.some((other) => equal(one, other)))) return Effect.void
      this.#sync.acts()
      return this.#sync.write({ verb: "update", resource, uid },
        this.#client.update(resource, { ...claim, metadata: { ...claim.metadata, ownerReferences } }))
    }, { discard: true })
  }
}
