/**
 * Finds owners and dependents in any state of the store.
 *
 * Source: kubernetes.io, "Owners and Dependents": an owner is cluster-scoped or in the same namespace, and is
 * identified by kind, name and uid together.
 */
import { isDeletedWith, type Owner } from "#model/controllers/garbage-collector/decision.ts"
import type { Line } from "#model/events.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { builtInResourceOf, definitions, isNamespaced, isOpenResource } from "#model/kinds/catalogue.ts"
import { asDefinition } from "#model/objects/custom-resource-definition.ts"
import { foregroundFinalizer } from "#model/objects/metadata-rules.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { anyResourceOf, keptResources } from "#model/observed.ts"
import { objectsOf } from "#properties/kubernetes/controller/description.ts"
import { isChange, type Part } from "#properties/framework/history.ts"
import { definitionOf } from "#properties/framework/history/definitions.ts"
import type { Stored } from "#properties/framework/history/store.ts"

export interface Member {
  readonly resource: Resource
  readonly object: ApiObject
}

const kept: ReadonlySet<string> = new Set(keptResources)
const none: ReadonlyArray<never> = []

export const ownersOf = ({ metadata }: ApiObject): ReadonlyArray<OwnerReference> => metadata.ownerReferences ?? none

export const blocks = (dependent: ApiObject, owner: string): boolean =>
  ownersOf(dependent).some(({ blockOwnerDeletion, uid }) => uid === owner && blockOwnerDeletion === true)

/** It only grows while an object exists, so it serves queries about the past too. */
export class OwnerGraph implements Part {
  readonly hears = ["run.started", "object.created", "object.seen", "object.updated", "object.deleted"] as const
  /** By an owner's uid, then by the uid of each object that has referred to it: that object's resource. */
  readonly #dependents = new Map<string, Map<string, Resource>>()
  /** By "group/version/kind": the resource of each custom kind that has been defined. */
  readonly #custom = new Map<string, Resource>()
  /** True if the trace starts with an empty cluster, so that an owner that never appeared does not exist. */
  #isComplete = false

  /** The history keeps Endpoints only in simulated runs. */
  isStored(resource: string): boolean {
    if (resource === "events" || (resource === "endpoints" && !this.#isComplete)) return false
    return kept.has(resource) || isOpenResource(resource)
  }

  onEvent({ entity, event }: Line): void {
    if (event.type === "run.started") this.#isComplete = true
    if (!isChange(event) || !this.isStored(event.resource)) return
    if (event.resource === definitions) {
      const { metadata, spec } = asDefinition(event.object as object)
      for (const { name } of spec.versions)
        this.#custom.set(`${spec.group}/${name}/${spec.names.kind}`, metadata.name as Resource)
    }
    for (const { uid } of (event.object as Partial<ApiObject>).metadata?.ownerReferences ?? none) {
      if (!this.#dependents.has(uid)) this.#dependents.set(uid, new Map())
      this.#dependents.get(uid)!.set(entity, event.resource as Resource)
    }
  }

  dependentsIn(store: Stored, owner: string): ReadonlyArray<Member> {
    const members: Array<Member> = []
    for (const [uid, resource] of this.#dependents.get(owner) ?? none) {
      const object = objectsOf(store, resource).get(uid)
      if (object !== undefined && ownersOf(object).some((other) => other.uid === owner))
        members.push({ resource, object })
    }
    return members
  }

  /** The custom resource that has or had the owner's kind. */
  customResourceOf({ apiVersion, kind }: OwnerReference): Resource | undefined {
    return this.#custom.size === 0 ? undefined : this.#custom.get(`${apiVersion}/${kind}`)
  }

  /** Undefined if the owner's kind is not served, or the history does not keep it. */
  resourceOf(store: Stored, owner: OwnerReference): Resource | undefined {
    const custom = this.customResourceOf(owner)
    if (custom !== undefined) return definitionOf(store, custom) && custom
    const resource = anyResourceOf(owner.apiVersion, owner.kind) ?? builtInResourceOf(owner.apiVersion, owner.kind)
    return resource !== undefined && this.isStored(resource) ? (resource as Resource) : undefined
  }

  stateOf(store: Stored, reference: OwnerReference, { metadata }: ApiObject): Owner["state"] {
    const resource = this.resourceOf(store, reference)
    if (resource === undefined) return "unknown"
    const isCustom = this.customResourceOf(reference) !== undefined
    const namespaced = isCustom ? definitionOf(store, resource)!.spec.scope === "Namespaced" : isNamespaced(resource)
    if (namespaced && metadata.namespace === undefined) return "unknown"
    const owners = objectsOf(store, resource)
    const owner = owners.get(reference.uid)
    if (owner === undefined) return this.#isComplete || owners.known(reference.uid) !== undefined ? "gone" : "unknown"
    if (owner.metadata.name !== reference.name || (namespaced && owner.metadata.namespace !== metadata.namespace))
      return "gone"
    return isDeletedWith(owner, foregroundFinalizer) ? "waiting" : "staying"
  }
}
