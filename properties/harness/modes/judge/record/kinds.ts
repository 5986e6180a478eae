/**
 * The resources that are recorded, and which of them a cluster serves. Secrets are never recorded, because a recording
 * is meant to be shared.
 */
import { resources } from "#model/kinds.ts"
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import { type AnyResource, kindOf } from "#model/observed.ts"
import type { Cluster } from "#harness/modes/judge/record/cluster.ts"

export interface ApiResource {
  /** The plural name of a built-in resource, or "plural.group" of a custom one. */
  readonly resource: string
  readonly group: string
  readonly version: string
  readonly namespaced: boolean
}

/** Resources that some of Plimsoll's properties check, although the simulated API server does not serve them. */
const unsimulatedResources: ReadonlyArray<AnyResource> = ["controllerrevisions", "daemonsets", "events", "statefulsets"]

/** The resources that are recorded by default. */
export const recordable: ReadonlyArray<ApiResource> = [...new Set([...resources, ...unsimulatedResources])].toSorted()
  .filter((resource) => resource !== "secrets").map((resource) => {
    const { group, namespaced, version } = kindOf(resource)!
    return { resource, group, version, namespaced }
  })

/** The other built-in resources, which are recorded if they are named. */
export const optional: ReadonlyArray<ApiResource> = builtInResources.toSorted()
  .filter((name) => name !== "secrets" && !recordable.some(({ resource }) => resource === name)).map((resource) => {
    const { group, namespaced, version } = builtInKind(resource)!
    return { resource, group, version, namespaced }
  })

const pluralOf = ({ resource }: ApiResource): string => resource.split(".")[0]!
const groupPath = ({ group, version }: ApiResource): string =>
  group === "" ? `/api/${version}` : `/apis/${group}/${version}`

/**
 * The URL path of a collection, ending in `?` or `&`. With a namespace, Leases are still read from all namespaces:
 * they show leader changes and node heartbeats, without which valid behaviour would look like a violation.
 */
export const collectionUrl = (kind: ApiResource, namespace: string | undefined): string => {
  const { namespaced, resource } = kind
  if (namespace !== undefined && namespaced && resource !== "leases") {
    return `${groupPath(kind)}/namespaces/${namespace}/${pluralOf(kind)}?`
  }
  const selector =
    namespace !== undefined && resource === "namespaces" ? `fieldSelector=metadata.name%3D${namespace}&` : ""
  return `${groupPath(kind)}/${pluralOf(kind)}?${selector}`
}

export interface MissingResource {
  readonly resource: string
  /** The reason why it cannot be recorded. `record --json` prints this key. */
  readonly why: string
}
interface ResourceList {
  readonly resources?: ReadonlyArray<{ readonly name?: string; readonly verbs?: ReadonlyArray<string> }>
}

/** Sends one discovery request per group and version. A resource that the cluster lacks is not an error. */
export const discover = async (
  cluster: Cluster, requested: ReadonlyArray<ApiResource>, signal: AbortSignal
): Promise<{ readonly served: ReadonlyArray<ApiResource>; readonly missing: ReadonlyArray<MissingResource> }> => {
  const served: Array<ApiResource> = []
  const missing: Array<MissingResource> = []
  for (const path of new Set(requested.map(groupPath))) {
    const { code, value, why } = await cluster.json<ResourceList>(path, signal)
    for (const kind of requested.filter((one) => groupPath(one) === path)) {
      const { resource } = kind
      const discovered = value?.resources?.find(({ name }) => name === pluralOf(kind))
      const missingVerbs = ["list", "watch"].filter((verb) => discovered?.verbs?.includes(verb) !== true)
      if (value === undefined && code !== 404) missing.push({ resource, why })
      else if (discovered === undefined) missing.push({ resource, why: "the cluster does not serve it" })
      else if (missingVerbs.length > 0) missing.push({ resource,
        why: `it does not support ${missingVerbs.join(" and ")}` })
      else served.push(kind)
    }
  }
  return { served, missing }
}
