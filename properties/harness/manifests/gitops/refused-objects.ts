/** Finds the rendered objects that their tool refuses, although kubectl would apply them. */
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { isDeployed, toolOf } from "#harness/objects/tools.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import type { Release } from "#harness/manifests/gitops/release.ts"

/** One sentence for each of the checked releases that has such an object. */
export const refusalsIn = (checked: ReadonlyArray<Release>, all: ReadonlyArray<Release>): ReadonlyArray<string> => {
  const definitions = all.flatMap(({ manifests }) => manifests.map(({ object }) => object)).filter(isDefinition)
  const lacksNamespace = (object: ManifestObject): boolean => {
    const { apiVersion, kind, metadata } = object
    if (metadata.namespace || !toolOf(object).needsNamespace || !isDeployed(object)) return false
    return locate(apiVersion, kind, definitions)?.namespaced ?? apiVersion.includes(".toolkit.fluxcd.io/")
  }
  return checked.flatMap(({ manifests, name }) => {
    const refused = manifests.find(({ object }) => lacksNamespace(object))
    if (refused === undefined) return []
    const cause = `${name} cannot apply ${subjectOf(refused.object)}, which names no namespace`
    return `${refused.file}:${refused.line}: ${cause}; set metadata.namespace or spec.targetNamespace`
  })
}
