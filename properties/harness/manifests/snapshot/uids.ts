/**
 * A redactor may give all objects one uid. The reader gives each object a uid of its own. The references to it must
 * follow, or else all pods would have one owner.
 */
import { type ApiObject, isKind } from "#model/kinds.ts"
import { uidFor } from "#harness/manifests/snapshot/stored.ts"

interface Reference {
  readonly kind: string
  readonly name?: string | undefined
  readonly namespace?: string | undefined
  readonly uid?: string | undefined
}

const referenceTo = ({ kind, metadata }: ApiObject): Reference => ({ ...metadata, kind })

const claimOf = (object: ApiObject): Reference | undefined =>
  isKind(object, "PersistentVolume") && object.spec.claimRef !== undefined
    ? { ...object.spec.claimRef, kind: "PersistentVolumeClaim" }
    : undefined

const identityOf = ({ kind, name, namespace = "" }: Reference): string => `${kind}/${namespace}/${name}`

/** A reference whose uid stands for several names is resolved by its name. */
export const withResolvedReferences = (objects: ReadonlyArray<ApiObject>): ReadonlyArray<ApiObject> => {
  const references = objects.flatMap((object) =>
    [referenceTo(object), object.metadata.ownerReferences ?? [], claimOf(object) ?? []].flat()
  )
  const byUid = Map.groupBy(references, ({ uid }) => uid ?? "")
  byUid.delete("")
  const isShared = (all: ReadonlyArray<Reference>): boolean =>
    all.some(({ kind, name }) => kind !== all[0]!.kind || name !== all[0]!.name)
  const shared = new Set([...byUid].filter(([, all]) => isShared(all)).map(([uid]) => uid))
  if (shared.size === 0) return objects

  const uids = new Map(objects.map((object) => [identityOf(referenceTo(object)), object.metadata.uid]))
  const uidOf = (reference: Reference): string | undefined => {
    if (!shared.has(reference.uid ?? "")) return reference.uid
    const ofCluster = identityOf({ ...reference, namespace: undefined })
    return uids.get(identityOf(reference)) ?? uids.get(ofCluster) ?? uidFor(identityOf(reference))
  }
  return objects.map((object): ApiObject => {
    const { namespace, ownerReferences: owners } = object.metadata
    const ownerReferences = owners?.map((owner) => ({ ...owner, uid: uidOf({ ...owner, namespace })! }))
    const metadata = { ...object.metadata, ...(ownerReferences && { ownerReferences }) }
    const owned = { ...object, metadata } as ApiObject
    const claim = claimOf(object)
    if (claim?.uid === undefined || !isKind(owned, "PersistentVolume")) return owned
    return { ...owned, spec: { ...owned.spec, claimRef: { ...owned.spec.claimRef, uid: uidOf(claim) } } } as ApiObject
  })
}
