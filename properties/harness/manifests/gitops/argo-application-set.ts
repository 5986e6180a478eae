/** Generates the Applications of an ApplicationSet. Source: Argo CD, applicationset/controllers/template/. */
import { mergePatch } from "#impl/api-server/merge-patch.ts"
import { isRecord } from "#model/objects/record.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { kindOfGenerator, setsOf } from "#harness/manifests/gitops/argo-generators.ts"
import { filled, type ParameterSet } from "#harness/manifests/gitops/argo-templates.ts"
import { type Declared, listAt, merged, textAt } from "#harness/manifests/gitops/release.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"

/** An empty field of a generator's template does not replace that of the ApplicationSet. */
const withoutEmpty = (value: object): object => {
  const entries = Object.entries(value).filter(([, child]) => child && !(Array.isArray(child) && child.length === 0))
  return Object.fromEntries(entries.map(([key, child]) => [key, isRecord(child) ? withoutEmpty(child) : child]))
}

const applicationFor = (template: object, parameters: ParameterSet, set: ManifestObject): ManifestObject => {
  const { spec: ofSet } = set
  const patchText = filled(textAt(ofSet, "templatePatch") ?? "", parameters, ofSet)
  const patch = parseDocuments(String(patchText), "templatePatch", "kubectl")[0]?.value ?? {}
  const { metadata, spec } = Object(mergePatch(filled(template, parameters, ofSet), patch))
  const isPreserved = fieldOf(ofSet, "syncPolicy.preserveResourcesOnDeletion") === true
  return {
    apiVersion: set.apiVersion,
    kind: "Application",
    metadata: {
      finalizers: isPreserved ? [] : ["resources-finalizer.argocd.argoproj.io"],
      ...metadata,
      name: textAt(metadata, "name") ?? "",
      namespace: set.metadata.namespace || "default"
    },
    spec
  }
}

export const argoApplicationSet = (declaration: Manifest): Declared => ({
  dependsOn: [],
  namespace: undefined,
  isList: true,
  render: (context) => {
    const { object } = declaration
    return listAt(object, "spec.generators").flatMap((generator) => {
      const own = withoutEmpty(Object(fieldOf(generator, `${kindOfGenerator(generator)}.template`)))
      const template = merged(Object(fieldOf(object, "spec.template")), own)
      return setsOf(generator, { declaration, context }).map((parameters) => ({
        ...declaration,
        object: applicationFor(template, parameters, object)
      }))
    })
  }
})
