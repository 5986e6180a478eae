/**
 * garbage-collector/graph: the graph of owners and dependents, built from informer events. An owner that no informer
 * has observed is a virtual node: it may be observed later, or may not exist.
 *
 * Source: pkg/controller/garbagecollector/graph_builder.go processGraphChanges, addDependentToOwners,
 * partitionDependents, getAlternateOwnerIdentity, v1.36.
 * Deviates: For the garbage collector, an object that was deleted and re-created under the same name during a watch gap
 * counts as deleted; Kubernetes keeps the old graph node and its dependents until it restarts. No verdict rests on
 * this, because every property is checked on the real run recreated-owner-missed.
 * Deviates: A cluster-scoped owner of a namespaced object is looked up at cluster scope at once.
 * (row garbage-collector-order)
 */
import type { Mapper } from "#impl/controller/discovery.ts"
import type { ApiObject } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"

/** The coordinates and expected UID of an object. `namespace` is "" for cluster-scoped kinds. */
export interface Identity extends Pick<OwnerReference, "apiVersion" | "kind" | "name" | "uid"> {
  readonly namespace: string
}
export interface Node {
  identity: Identity
  /** No informer has observed the object. */
  isVirtual: boolean
  owners: ReadonlyArray<OwnerReference>
  readonly dependents: Set<Node>
  isBeingDeleted: boolean
  /** The object is in foreground deletion and waits for its blocking dependents. */
  isDeletingDependents: boolean
}

export interface Parts {
  /** Returns a key for the identity. Identities with equal keys are the same object. */
  readonly identify: (identity: Identity) => string
  /** Whether to check a dependent whose owner reference has the owner's UID but different coordinates. */
  readonly checksMismatch: (dependent: Node, owner: Node) => boolean
  /** Whether this event starts a deletion that the collector must handle for the finalizer. */
  readonly begins: (before: ApiObject | undefined, object: ApiObject, finalizer: string) => boolean
  /** Whether an update replaces the object with another of the same name, which implies a deletion. */
  readonly isReplacement: (before: ApiObject, object: ApiObject) => boolean
}

const isDeletingWith = ({ metadata: { deletionTimestamp, finalizers = [] } }: ApiObject, finalizer: string): boolean =>
  deletionTimestamp !== undefined && finalizers.includes(finalizer)
export const defaultParts: Parts = {
  identify: ({ apiVersion, kind, name, namespace, uid }) => `${apiVersion}/${kind}/${namespace}/${name}/${uid}`,
  checksMismatch: () => true,
  begins: (before, object, finalizer) =>
    isDeletingWith(object, finalizer) && (before === undefined || !isDeletingWith(before, finalizer)),
  isReplacement: (before, object) => before.metadata.uid !== object.metadata.uid
}

/** The callbacks through which the graph enqueues work and reports changes. */
export interface Callbacks {
  /** Enqueues the node, to decide by live reads whether to delete it. */
  readonly attemptToDelete: (node: Node) => void
  readonly attemptToOrphan: (node: Node) => void
  readonly supposed: (node: Node) => void
  readonly observed: (node: Node) => void
  /** A live GET did not find a virtual node, which is removed or supposed under another name. */
  readonly missed: (node: Node) => void
  readonly absent: (identity: Identity) => void
}

/** Resolves an owner reference of a dependent in `namespace` to the owner's identity. */
export const ownerIdentity = (mapper: Mapper, reference: OwnerReference, namespace: string): Identity => {
  const { apiVersion, kind, name, uid } = reference
  return { apiVersion, kind, name, uid, namespace: mapper.of(reference)?.namespaced === false ? "" : namespace }
}
const identityOf = ({ apiVersion, kind, metadata: { name, namespace = "", uid } }: ApiObject): Identity =>
  ({ apiVersion, kind, name, namespace, uid })

const isBlocking = ({ blockOwnerDeletion }: OwnerReference): boolean => blockOwnerDeletion === true
export const blockingDependents = ({ dependents, identity: { uid } }: Node): ReadonlyArray<Node> =>
  [...dependents].filter(({ owners }) => owners.some((owner) => owner.uid === uid && isBlocking(owner)))

const noOwners: ReadonlyArray<OwnerReference> = []

export class Graph {
  readonly #nodes = new Map<string, Node>()
  readonly #callbacks: Callbacks
  readonly #parts: Parts
  readonly #mapper: Mapper

  constructor(callbacks: Callbacks, parts: Parts, mapper: Mapper) {
    this.#mapper = mapper
    this.#callbacks = callbacks
    this.#parts = parts
  }

  get(uid: string): Node | undefined {
    return this.#nodes.get(uid)
  }

  /** Handles an add or update event. `before` is undefined for an add. */
  changed(before: ApiObject | undefined, object: ApiObject): void {
    if (before !== undefined && this.#parts.isReplacement(before, object)) {
      this.deleted(before)
      before = undefined
    }
    const { deletionTimestamp, ownerReferences: owners = noOwners, uid } = object.metadata
    let node = this.#nodes.get(uid)
    if (node === undefined) {
      node = { identity: identityOf(object), isVirtual: false, owners, dependents: new Set(),
        isBeingDeleted: false, isDeletingDependents: false }
      this.#nodes.set(uid, node)
      this.#join(node, owners)
    } else {
      if (node.isVirtual) this.#observe(node, identityOf(object))
      if (node.owners !== owners && !equal(node.owners, owners)) this.#setOwners(node, owners)
    }
    if (deletionTimestamp === undefined) return
    node.isBeingDeleted = true
    if (this.#parts.begins(before, object, orphanFinalizer)) this.#callbacks.attemptToOrphan(node)
    else if (this.#parts.begins(before, object, foregroundFinalizer)) {
      node.isDeletingDependents = true
      node.dependents.forEach(this.#callbacks.attemptToDelete)
      this.#callbacks.attemptToDelete(node)
    }
  }

  deleted({ metadata: { uid } }: ApiObject): void {
    const node = this.#nodes.get(uid)
    if (node === undefined) return
    // The node can be virtual if a live GET missed the object and a dependent has referenced it since.
    if (node.isVirtual) this.#callbacks.observed(node)
    this.#remove(node)
  }

  /**
   * Handles a live GET that did not find this identity. Returns true if other dependents reference the UID with
   * different coordinates, which must be looked up next.
   */
  missed(identity: Identity): boolean {
    const node = this.#nodes.get(identity.uid)
    if (node === undefined) return false
    const isSame = this.#hasIdentity(node, identity)
    const [matchingDependents, others] = this.#partition(node, identity)
    // During the GET, the object may have been observed, deleted and referenced again under another name.
    if (node.isVirtual && (isSame || others.length === 0)) this.#callbacks.missed(node)
    if (node.isVirtual ? others.length === 0 : isSame) {
      this.#remove(node)
      return false
    }
    if (matchingDependents.length > 0) this.#callbacks.absent(identity)
    matchingDependents.forEach(this.#callbacks.attemptToDelete)
    if (!node.isVirtual || !isSame) return false
    node.identity = this.#nextIdentity(node, others)
    this.#callbacks.supposed(node)
    return true
  }

  /** Splits the dependents into those that reference exactly this identity, and the others. */
  #partition({ dependents }: Node, identity: Identity): readonly [ReadonlyArray<Node>, ReadonlyArray<Node>] {
    const all = [...dependents]
    return [all.filter((one) => this.#references(one, identity)), all.filter((one) => !this.#references(one, identity))]
  }
  #hasIdentity({ identity }: Node, other: Identity): boolean {
    return this.#parts.identify(identity) === this.#parts.identify(other)
  }
  /** Whether one of the node's owner references resolves to exactly this identity. */
  #references({ identity: { namespace }, owners }: Node, owner: Identity): boolean {
    const name = this.#parts.identify(owner)
    return owners.some((one) => one.uid === owner.uid
      && this.#parts.identify(ownerIdentity(this.#mapper, one, namespace)) === name)
  }

  /** The next identity in sort order among those that the dependents reference, wrapping around at the end. */
  #nextIdentity({ identity }: Node, others: ReadonlyArray<Node>): Identity {
    const text = ({ apiVersion, kind, name, namespace }: Identity): string =>
      [kind, apiVersion, namespace, name].join("\n")
    const names = others.flatMap((other) => other.owners.filter(({ uid }) => uid === identity.uid)
      .map((owner) => ownerIdentity(this.#mapper, owner, other.identity.namespace)))
      .toSorted((a, b) => text(a) < text(b) ? -1 : 1)
    return names.find((name) => text(name) > text(identity)) ?? names[0]!
  }

  #observe(node: Node, identity: Identity): void {
    node.isVirtual = false
    if (!this.#hasIdentity(node, identity)) {
      node.identity = identity
      this.#partition(node, identity)[1].filter((other) => this.#parts.checksMismatch(other, node))
        .forEach(this.#callbacks.attemptToDelete)
    }
    this.#callbacks.observed(node)
  }

  #join(node: Node, owners: ReadonlyArray<OwnerReference>): void {
    let hasMismatch = false
    for (const reference of owners) {
      let owner = this.#nodes.get(reference.uid)
      if (owner === undefined) {
        owner = { identity: ownerIdentity(this.#mapper, reference, node.identity.namespace), isVirtual: true,
          owners: noOwners, dependents: new Set([node]), isBeingDeleted: false, isDeletingDependents: false }
        this.#nodes.set(reference.uid, owner)
        this.#callbacks.supposed(owner)
        this.#callbacks.attemptToDelete(owner)
      } else {
        owner.dependents.add(node)
        hasMismatch ||= !this.#references(node, owner.identity) && this.#parts.checksMismatch(node, owner)
      }
    }
    if (hasMismatch) this.#callbacks.attemptToDelete(node)
  }

  #leave(node: Node, owners: ReadonlyArray<OwnerReference>): void {
    for (const { uid } of owners) this.#nodes.get(uid)?.dependents.delete(node)
  }

  /** Updates the node's owner references, and enqueues each owner that the node no longer blocks. */
  #setOwners(node: Node, owners: ReadonlyArray<OwnerReference>): void {
    const before = node.owners
    const isIn = (all: ReadonlyArray<OwnerReference>) => ({ uid }: OwnerReference): boolean =>
      all.some((other) => other.uid === uid)
    for (const owner of before) {
      const current = owners.find(({ uid }) => uid === owner.uid)
      const unblockedOwner = isBlocking(owner) && (current === undefined || !isBlocking(current))
        ? this.#nodes.get(owner.uid) : undefined
      if (unblockedOwner !== undefined) this.#callbacks.attemptToDelete(unblockedOwner)
    }
    node.owners = owners
    this.#leave(node, before.filter((owner) => !isIn(owners)(owner)))
    this.#join(node, owners.filter((owner) => !isIn(before)(owner)))
  }

  #remove(node: Node): void {
    this.#nodes.delete(node.identity.uid)
    this.#leave(node, node.owners)
    if (node.dependents.size > 0) this.#callbacks.absent(node.identity)
    node.dependents.forEach(this.#callbacks.attemptToDelete)
    for (const { uid } of node.owners) {
      const owner = this.#nodes.get(uid)
      if (owner?.isDeletingDependents === true) this.#callbacks.attemptToDelete(owner)
    }
  }
}
