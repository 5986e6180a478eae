/**
 * Translates the ownership of the replicas between an object and its Scale.
 *
 * Source: apimachinery util/managedfields/scalehandler.go, v1.36.
 */
import { type Entries, entriesOf, idOf, type Managed, type Owner, owning, sorted, withEntries }
  from "#impl/api-server/apply/entries.ts"
import { difference, type FieldNode, intersection, pathSet, union } from "#impl/api-server/apply/field-set.ts"
import { type ApiObject, apiVersionOf } from "#model/kinds.ts"
import { type Scale, scaleKind, scaleOf, type ScalePaths } from "#model/objects/scale.ts"

const inScale = pathSet(["spec", "replicas"])
const inObject = ({ specReplicasPath }: ScalePaths): FieldNode => pathSet(specReplicasPath.split(".").slice(1))
const asScaleOwner = (owner: Owner): Owner => ({ ...owner, apiVersion: apiVersionOf(scaleKind) })

/** The Scale, with an entry for each owner of the object's replicas. */
export const managedScaleOf = (object: ApiObject, paths: ScalePaths): Scale =>
  withEntries(scaleOf(object, paths), entriesOf(object).flatMap((entry) =>
    owning(asScaleOwner(entry), intersection(entry.fieldsV1, inObject(paths)) && inScale)))

/** The object's entries after its Scale has been written. As upstream, a new entry has no time. */
export const entriesAfterScaling = (object: ApiObject, scale: Managed, paths: ScalePaths): Entries => {
  const replicas = inObject(paths)
  const owners = new Map(entriesOf(scale).filter(({ fieldsV1 }) => intersection(fieldsV1, inScale) !== undefined)
    .map((entry) => [idOf(entry), entry]))
  const kept = entriesOf(object).flatMap((entry) => {
    const isOwner = owners.delete(idOf(asScaleOwner(entry)))
    return owning(entry, (isOwner ? union : difference)(entry.fieldsV1, replicas))
  })
  return sorted([...kept, ...[...owners.values()].flatMap((owner) =>
    owning({ ...owner, apiVersion: object.apiVersion, time: undefined }, replicas))])
}
