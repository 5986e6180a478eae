/** Reads --covers, with which the user says what a dump was asked for. */
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { resourceIn } from "#harness/recordings/read/resource.ts"

export interface Declared {
  readonly resources: ReadonlyArray<string>
  readonly namespaces: ReadonlyArray<string>
  readonly hasAllNamespaces: boolean
}

const allNamespaces = "all-namespaces"

/** Takes each name that kubectl takes for a built-in resource. */
const resourceNamed = (name: string): string => {
  for (const resource of builtInResources) {
    const { group, kind, shortNames = [] } = builtInKind(resource)!
    const names = [resource, `${resource}.${group}`, kind.toLowerCase(), ...shortNames]
    if (names.includes(name.toLowerCase())) return resourceIn(group, resource)
  }
  const hint = nearestHint("value", name, [...builtInResources, allNamespaces])
  throw new BadInput({
    message: `--covers ${name}: expected a built-in resource, namespace/NAME or ${allNamespaces}${hint}`
  })
}

/** Throws BadInput. */
export const parseCovers = (values: ReadonlyArray<string> = []): Declared => {
  const resources: Array<string> = []
  const namespaces: Array<string> = []
  const words = values.flatMap((value) => value.split(","))
  for (const word of words.filter((word) => word !== allNamespaces)) {
    const namespace = /^(?:ns|namespaces?)\/(.+)$/.exec(word)?.[1]
    if (namespace === undefined) resources.push(resourceNamed(word))
    else namespaces.push(namespace)
  }
  return { resources, namespaces, hasAllNamespaces: words.includes(allNamespaces) }
}
