/** Decides which absent objects a release that was not rendered may supply. Nothing is reported about those. */
import type { ScriptObject } from "#model/events/steps.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"
import { operatedIn } from "#harness/manifests/application/selectors.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { unrenderedNamespaces } from "#harness/objects/marks.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

type Objects = ReadonlyArray<ScriptObject>

export type MaySupply = (metadata: ScriptObject["metadata"]) => boolean

export const isUnrenderedMarker = (object: ScriptObject): boolean => unrenderedNamespaces(object).length > 0

/** Such a release may also be an operator, which names what it creates after a custom object in any namespace. */
export const unrenderedSupply = (all: Objects): MaySupply => {
  const namespaces = new Set(all.flatMap(unrenderedNamespaces))
  return ({ name, namespace }) => {
    if (namespaces.size === 0) return false
    if (namespace === undefined || namespaces.has(namespace) || namespaces.has("*")) return true
    return operatedIn(namespace, all)
      .filter(({ apiVersion }) => !/fluxcd\.io\/|^argoproj\.io\//.test(apiVersion))
      .some(({ metadata }) => name.includes(metadata.name))
  }
}

/** The absent Services of webhooks that such a release may supply, as "<namespace>/<name>". */
export const suppliedWebhookServices = (all: Objects, maySupply: MaySupply): ReadonlyArray<string> =>
  all
    .flatMap((object) => valuesAt(object, "webhooks.clientConfig.service"))
    .map(({ value }) => value as ScriptObject["metadata"])
    .filter(
      (metadata) =>
        maySupply(metadata) && !all.some((object) => subjectOf(object) === subjectOf({ kind: "Service", metadata }))
    )
    .map(({ name, namespace }) => `${namespace}/${name}`)

/** True for an autoscaler whose absent target such a release may supply. */
export const scalesSupplied = (object: ScriptObject, all: Objects, maySupply: MaySupply): boolean => {
  const { kind = "Deployment", name } = Object(fieldOf(object, "spec.scaleTargetRef"))
  const metadata = { ...object.metadata, name: String(name) }
  return (
    name !== undefined &&
    maySupply(metadata) &&
    !all.some((other) => subjectOf(other) === subjectOf({ kind, metadata }))
  )
}
