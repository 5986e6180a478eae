/**
 * Makes up the objects that a controller looks for: those that its selectors match, and those that it misses by name.
 */
import { createHash } from "node:crypto"
import type { ScriptObject } from "#model/events/steps.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { selectorText } from "#model/objects/label-selector.ts"
import { isRecord } from "#model/objects/record.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { contentOf } from "#harness/modes/controller/trials/intent.ts"
import { withRequiredFields } from "#harness/modes/controller/trials/samples.ts"
import { emptyObjectOf } from "#harness/modes/controller/trials/sequences/invented-samples.ts"
import { madeUp } from "#harness/modes/controller/trials/sequences/references.ts"
import type { Sought } from "#harness/modes/controller/trials/sought.ts"
import { fieldOf } from "#harness/objects/demand.ts"

type Labels = Readonly<Record<string, string>>

const containers = [{ name: "main", image: "example.com/alpha:1.0" }]
const podLabels = { "plimsoll/made-up": "true" }
const ofWorkload = {
  apiVersion: "apps/v1",
  spec: { selector: { matchLabels: podLabels }, template: { metadata: { labels: podLabels }, spec: { containers } } }
}

/** By resource. Deviates: A made-up Node has no kubelet, so it runs no pod and never becomes ready. */
const templates: Readonly<Record<string, { readonly kind: string; readonly spec?: object }>> = {
  nodes: { kind: "Node" },
  namespaces: { kind: "Namespace" },
  secrets: { kind: "Secret" },
  configmaps: { kind: "ConfigMap" },
  serviceaccounts: { kind: "ServiceAccount" },
  pods: { kind: "Pod", spec: { containers } },
  services: { kind: "Service", spec: { ports: [{ name: "http", port: 80 }] } },
  deployments: { kind: "Deployment", ...ofWorkload },
  statefulsets: { kind: "StatefulSet", ...ofWorkload }
}
const clusterScoped = ["Node", "Namespace"]

/** Labels that satisfy the selector. */
const labelsFor = (selector: string): Labels => {
  const requirements = selector.match(/[^,(]+(\([^)]*\))?/g) ?? []
  const pairs = requirements.flatMap((text) => {
    const [, key, value] = /^\s*([\w./-]+)\s*(?:(?:==?|in\s*\()\s*([\w.-]*).*)?$/.exec(text) ?? []
    return key === undefined ? [] : [[key, value ?? "true"] as const]
  })
  return Object.fromEntries(pairs)
}

const templateFor = (resource: string, application: Application): ScriptObject | undefined => {
  const names = (kind: unknown, plural: unknown): boolean =>
    [kind, plural].some((name) => String(name).toLowerCase() === resource.split(".")[0]!.toLowerCase())
  const builtIn = Object.entries(templates).find(([plural, { kind }]) => names(kind, plural))?.[1]
  if (builtIn !== undefined && !resource.includes(".")) {
    const metadata = clusterScoped.includes(builtIn.kind) ? { name: "" } : { name: "", namespace: "" }
    return { apiVersion: "v1", ...builtIn, metadata }
  }
  const definition = application.objects.find(
    (object) => isDefinition(object) && names(fieldOf(object, "spec.names.kind"), fieldOf(object, "spec.names.plural"))
  )
  return definition && withRequiredFields(emptyObjectOf(definition), application)
}

/** Undefined for a kind that cannot be made up, and for a selector that needs no label. */
export const objectFor = (sought: Sought, application: Application): ScriptObject | undefined => {
  const { labelSelector = "", namespace, resource } = sought
  const template = templateFor(resource, application)
  const labels = labelsFor(labelSelector)
  if (template === undefined || (sought.name === undefined && Object.keys(labels).length === 0)) return undefined
  const name = sought.name ?? `matched-${createHash("sha256").update(labelSelector).digest("hex").slice(0, 4)}`
  const metadata = {
    name,
    ...("namespace" in template.metadata && { namespace }),
    ...(sought.name === undefined && { labels })
  }
  const { data } = madeUp([{ kind: template.kind, metadata, keys: [] }])
  const { config: _config, ...certificates } = (data ?? {}) as Labels
  const content = /\bca\b|cert|trust/.test(name) ? certificates : data
  return { ...template, metadata, ...(data !== undefined && { data: content }) }
}

const selectorAt = (key: string, value: unknown): string | undefined => {
  if (isRecord(value) && ("matchLabels" in value || "matchExpressions" in value)) return selectorText(value)
  if (!/selectors?$/i.test(key)) return undefined
  if (typeof value === "string") return value
  const isOfLabels = isRecord(value) && Object.values(value).every((text) => typeof text === "string")
  return isOfLabels ? selectorText({ matchLabels: value as Labels }) : undefined
}

function* selectorsBelow(
  value: unknown,
  path: string
): Iterable<{ readonly path: string; readonly labelSelector: string }> {
  if (Array.isArray(value)) for (const item of value) yield* selectorsBelow(item, path)
  // These choose a place for the controller's own pods.
  if (!isRecord(value) || /affinity$|topologySpread|template/i.test(path)) return
  for (const [key, inner] of Object.entries(value)) {
    const labelSelector = selectorAt(key, inner)
    if (labelSelector === undefined) yield* selectorsBelow(inner, `${path}.${key}`)
    else yield { path: `${path}.${key}`, labelSelector }
  }
}

/**
 * What the selectors of the object's spec ask for. A selector's name says of which kind. If it does not, any kind may
 * be meant that the controller reads and does not create.
 */
export const selectedBy = (
  object: ScriptObject,
  namespace: string,
  resources: { readonly read: ReadonlySet<string>; readonly created: ReadonlySet<string> }
): ReadonlyArray<Sought> =>
  [...selectorsBelow(contentOf(object), "")].flatMap(({ labelSelector, path }) => {
    const isNamed = (resource: string): boolean =>
      new RegExp(`${resource.slice(0, -1)}s?\\.?(label)?(selectors?)?$`, "i").test(path)
    const named = [...Object.keys(templates), ...resources.read].find(isNamed)
    const unnamed = Object.keys(templates).filter((resource) => !resources.created.has(resource))
    return (named === undefined ? unnamed : [named])
      .filter((resource) => resources.read.has(resource))
      .map((resource) => ({ resource, namespace: object.metadata.namespace ?? namespace, labelSelector }))
  })
