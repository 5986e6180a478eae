/**
 * Identifies a resource by its API group. A resource that the model knows is its bare plural. Any other is
 * "plural@group", so that Knative's `services` match neither the core resource nor a subscription to "services.".
 */
import { resources } from "#model/kinds.ts"
import { kindOf, observedResources } from "#model/observed.ts"

const byPlural = new Map<string, string>()
const byKind = new Map<string, string>()
for (const resource of [...resources, ...observedResources]) {
  // Events are one resource in two groups.
  const { group, kind } = kindOf(resource)!
  for (const one of resource === "events" ? [group, ""] : [group]) {
    byPlural.set(`${resource}@${one}`, resource)
    byKind.set(`${kind}@${one}`, resource)
  }
}

/** "apps" of "apps/v1"; "" of "v1". */
export const groupOf = (apiVersion: unknown): string =>
  typeof apiVersion === "string" ? apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/"))) : ""

export const resourceIn = (group: string, plural: string): string =>
  byPlural.get(`${plural}@${group}`) ?? `${plural}@${group}`

/** The rule of kubebuilder's flect, without its irregular nouns. */
const pluralOf = (kind: string): string => /(?:s|x|z|ch|sh)$/.test(kind) ? `${kind}es`
  : /[^aeiou]y$/.test(kind) ? `${kind.slice(0, -1)}ies` : `${kind}s`

/** "pods" of "v1" and "Pod". */
export const resourceOf = (apiVersion: unknown, kind: string): string =>
  byKind.get(`${kind}@${groupOf(apiVersion)}`) ?? `${pluralOf(kind.toLowerCase())}@${groupOf(apiVersion)}`

/** As kubectl writes it: "pods", "services.serving.knative.dev". */
export const displayName = (resource: string): string => resource.replace(/@$/, "").replace("@", ".")
