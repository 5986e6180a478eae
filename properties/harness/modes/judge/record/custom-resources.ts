/** Finds the version and scope of custom resources by discovery. */
import type { Cluster } from "#harness/modes/judge/record/cluster.ts"
import { CannotRecord } from "#harness/modes/judge/record/errors.ts"
import type { ApiResource, MissingResource } from "#harness/modes/judge/record/kinds.ts"

interface Group {
  readonly versions?: ReadonlyArray<{ readonly version: string }>
}
interface Resources {
  readonly resources?: ReadonlyArray<{ readonly name?: string; readonly namespaced?: boolean }>
}
interface Definitions {
  readonly metadata?: { readonly continue?: string }
  readonly items?: ReadonlyArray<{ readonly metadata: { readonly name: string } }>
}

/** One definition can be a megabyte long. */
const definitionsPerPage = 20

/** The names of all definitions. Discovery would also list aggregated APIs, with revisions of their own. */
export const customNames = async (cluster: Cluster, signal: AbortSignal): Promise<ReadonlyArray<string>> => {
  const path = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions?limit=${definitionsPerPage}`
  const names: Array<string> = []
  let token = ""
  do {
    const { value, why } =
      await cluster.json<Definitions>(token === "" ? path : `${path}&continue=${encodeURIComponent(token)}`, signal)
    if (value === undefined) throw new CannotRecord(`cannot list the CustomResourceDefinitions: ${why}`)
    names.push(...(value.items ?? []).map(({ metadata }) => metadata.name))
    token = value.metadata?.continue ?? ""
  } while (token !== "")
  return names
}

/** Takes the first version of the group that has the resource. A server lists them in its order of preference. */
export const locateCustom = async (
  cluster: Cluster, resource: string, signal: AbortSignal
): Promise<ApiResource | MissingResource> => {
  const dot = resource.indexOf(".")
  const group = resource.slice(dot + 1)
  const { code, value, why } = await cluster.json<Group>(`/apis/${group}`, signal)
  if (value === undefined && code !== 404) return { resource, why }
  for (const { version } of value?.versions ?? []) {
    const list = await cluster.json<Resources>(`/apis/${group}/${encodeURIComponent(version)}`, signal)
    const found = list.value?.resources?.find(({ name }) => name === resource.slice(0, dot))
    if (found !== undefined) return { resource, group, version, namespaced: found.namespaced === true }
  }
  return { resource, why: "the cluster does not serve it" }
}
