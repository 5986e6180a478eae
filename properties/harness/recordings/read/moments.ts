/** Notices that the outputs in a snapshot were taken at different moments, and where they contradict each other. */

export interface Moments {
  /** The objects that occur in several versions, as "nodes n1" or "pods shop/web". */
  readonly changed: ReadonlyArray<string>
  /** The objects that one whole list has and another lacks. They were created or deleted between the two. */
  readonly disputed: ReadonlyArray<{ readonly resource: string; readonly name: string }>
}

interface Members {
  readonly names: Set<string>
  readonly namespaces: Set<string>
}

export const qualifiedName = (namespace: string | undefined, name: string): string =>
  namespace ? `${namespace}/${name}` : name

const namespaceOf = (name: string): string => (name.includes("/") ? name.split("/")[0]! : "")

/** The members of each whole list. */
export class ListMembers {
  /** By resource, and then by the parsed list. */
  readonly #lists = new Map<string, Map<object, Members>>()

  add(resource: string, list: object, name: string): void {
    const lists = this.#lists.get(resource) ?? new Map<object, Members>()
    const members = lists.get(list) ?? { names: new Set(), namespaces: new Set() }
    members.names.add(name)
    members.namespaces.add(namespaceOf(name))
    this.#lists.set(resource, lists.set(list, members))
  }

  /** The objects that a list lacks, although it has other objects of their resource and namespace. */
  get disputed(): Moments["disputed"] {
    return [...this.#lists].flatMap(([resource, lists]) => {
      const all = [...lists.values()]
      const names = new Set(all.flatMap((members) => [...members.names]))
      const isDisputed = (name: string): boolean =>
        all.some((members) => members.namespaces.has(namespaceOf(name)) && !members.names.has(name))
      return [...names].filter(isDisputed).map((name) => ({ resource, name }))
    })
  }
}

export const momentsNote = ({ changed }: Moments): string => {
  const others = changed.length > 1 ? ` and ${changed.length - 1} more` : ""
  return `the input shows several moments: it has two versions of ${changed[0]}${others}, and the newer ones count`
}
