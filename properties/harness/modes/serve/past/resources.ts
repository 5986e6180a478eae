/** The resources that the server of a trace offers. They are the same at every moment, because clients cache them. */
import { type ApiResource, builtInApiResource, customApiResources } from "#impl/http/api-resources.ts"
import type { ApiObject } from "#model/kinds.ts"
import { builtInKind, builtInResources, definitions } from "#model/kinds/catalogue.ts"
import type { Definition } from "#model/objects/custom-resource-definition.ts"
import type { Versions } from "#harness/modes/serve/past/versions.ts"

const established = { conditions: [{ type: "Established", status: "True" }] }

/** A file must not make the server call the address of a conversion webhook. */
const withoutWebhook = ({ spec: { conversion: _, ...spec }, ...rest }: Definition): Definition =>
  ({ ...rest, spec, status: established }) as unknown as Definition

/** For objects whose definition the file lacks. It accepts any field. */
const definitionFor = (resource: string, { apiVersion, kind, metadata }: ApiObject): Definition => {
  const [group, version] = apiVersion.split("/")
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } }
  const spec = {
    group,
    names: { kind, plural: resource.split(".")[0] },
    scope: metadata.namespace ? "Namespaced" : "Cluster",
    versions: [{ name: version, served: true, storage: true, schema }]
  }
  return { metadata: { name: resource }, spec, status: established } as unknown as Definition
}

export const resourcesOf = (versions: Versions): ReadonlyArray<ApiResource> => {
  const recorded = versions.lastOfEach(definitions) as unknown as ReadonlyArray<Definition>
  // A recording may keep only an object's metadata.
  const complete = recorded.filter(({ spec }) => Array.isArray(spec?.versions) && spec.names !== undefined)
  const custom = new Map(complete.map((definition) => [definition.metadata.name, withoutWebhook(definition)]))
  for (const [resource, sample] of versions.samples) {
    const isUnknown = builtInKind(resource) === undefined && !custom.has(resource)
    const hasType = typeof sample.kind === "string" && String(sample.apiVersion).includes("/")
    if (isUnknown && hasType) custom.set(resource, definitionFor(resource, sample))
  }
  return [...builtInResources.map(builtInApiResource), ...[...custom.values()].flatMap(customApiResources)]
}
