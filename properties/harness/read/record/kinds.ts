/**
 * The resources that are recorded, and which of them a cluster serves. Secrets are never recorded, because a recording
 * is meant to be shared.
 */
import { resources } from "#model/kinds.ts"
import { type AnyResource, kindOf } from "#model/observed.ts"
import type { Cluster } from "#properties/harness/read/record/cluster.ts"

export interface Kind {
  /** The plural name of the resource. */
  readonly resource: string
  readonly group: string
  readonly version: string
  readonly namespaced: boolean
}

/** Resources that have properties although the simulated API server does not serve them. */
const observed: ReadonlyArray<AnyResource> = ["controllerrevisions", "daemonsets", "events", "statefulsets"]

export const recordable: ReadonlyArray<Kind> = [...new Set([...resources, ...observed])].toSorted()
  .filter((resource) => resource !== "secrets").map((resource) => {
    const { group, namespaced, version } = kindOf(resource)!
    return { resource, group, version, namespaced }
  })

const groupPath = ({ group, version }: Kind): string => group === "" ? `/api/${version}` : `/apis/${group}/${version}`

/**
 * The URL path of a collection, ending in `?` or `&`. With a namespace, Leases are still read from all namespaces:
 * they show leader changes and node heartbeats, without which valid behaviour would look like a violation.
 */
export const collectionOf = (kind: Kind, namespace: string | undefined): string => {
  const { namespaced, resource } = kind
  if (namespace !== undefined && namespaced && resource !== "leases") {
    return `${groupPath(kind)}/namespaces/${namespace}/${resource}?`
  }
  const isOne = namespace !== undefined && resource === "namespaces"
  return `${groupPath(kind)}/${resource}?${isOne ? `fieldSelector=metadata.name%3D${namespace}&` : ""}`
}

export interface Missing {
  readonly resource: string
  readonly why: string
}
interface ResourceList {
  readonly resources?: ReadonlyArray<{ readonly name?: string; readonly verbs?: ReadonlyArray<string> }>
}

/** Sends one discovery request per group and version. A resource that the cluster lacks is not an error. */
export const discover = async (
  cluster: Cluster, wanted: ReadonlyArray<Kind>, signal: AbortSignal
): Promise<{ readonly served: ReadonlyArray<Kind>; readonly missing: ReadonlyArray<Missing> }> => {
  const served: Array<Kind> = []
  const missing: Array<Missing> = []
  for (const path of new Set(wanted.map(groupPath))) {
    const { code, value, why } = await cluster.json<ResourceList>(path, signal)
    for (const kind of wanted.filter((one) => groupPath(one) === path)) {
      const { resource } = kind
      const found = value?.resources?.find(({ name }) => name === resource)
      const lacks = ["list", "watch"].filter((verb) => found?.verbs?.includes(verb) !== true)
      if (value === undefined && code !== 404) missing.push({ resource, why })
      else if (found === undefined) missing.push({ resource, why: "the cluster does not serve it" })
      else if (lacks.length > 0) missing.push({ resource, why: `it does not support ${lacks.join(" and ")}` })
      else served.push(kind)
    }
  }
  return { served, missing }
}
