/**
 * Works out what the files of a snapshot prove to be absent. Only a whole list does that. A file with one object proves
 * that the object exists, and nothing about others of its kind.
 */
import { basename, dirname, extname } from "node:path"
import { builtInResources } from "#model/kinds/catalogue.ts"
import type { Declared } from "#harness/recordings/read/covers-flag.ts"

/** The items of one resource in a whole list. A list such as that of `kubectl get all` has several resources. */
interface List {
  readonly file: string
  /** The namespaces of those items. */
  readonly namespaces: Set<string>
}

export const listedNamespacesText = "each in the namespaces for which the input has a whole list of it"

const directoriesOf = (file: string): ReadonlyArray<string> => dirname(file).split(/[\\/]/)

export class WholeLists {
  /** By resource, and then by the parsed list. */
  readonly #lists = new Map<string, Map<object, List>>()
  /** By resource: the namespaces of the objects that no whole list has. "" stands for a cluster-scoped object. */
  readonly #singles = new Map<string, Set<string>>()
  readonly #namespaces = new Set<string>()
  /** By the parsed list: the namespaces of its items of all resources. */
  readonly #spans = new Map<object, Set<string>>()

  addList(resource: string, list: object, file: string, namespace = ""): void {
    const lists = this.#lists.get(resource) ?? new Map<object, List>()
    const known = lists.get(list) ?? { file, namespaces: new Set() }
    if (namespace !== "") {
      known.namespaces.add(namespace)
      this.#namespaces.add(namespace)
      this.#spans.set(list, (this.#spans.get(list) ?? new Set<string>()).add(namespace))
    }
    this.#lists.set(resource, lists.set(list, known))
  }

  addSingle(resource: string, namespace = ""): void {
    this.#singles.set(resource, (this.#singles.get(resource) ?? new Set<string>()).add(namespace))
    if (namespace !== "") this.#namespaces.add(namespace)
  }

  /** A bundle may write an empty List, whose resource only the name of its file shows: NAMESPACE/…/pods.yaml. */
  addEmptyList(list: object, file: string): void {
    const name = basename(file, extname(file))
    const resource = builtInResources.find((candidate) => candidate === name)
    if (resource !== undefined) this.addList(resource, list, file)
  }

  /** The namespace of a list that a bundle keeps in the directory of that namespace. */
  #namespaceOfFile({ file, namespaces }: List): string | undefined {
    const named = directoriesOf(file).filter((name) => this.#namespaces.has(name))
    if (namespaces.size === 0) return named.at(-1)
    return namespaces.size === 1 ? named.find((name) => namespaces.has(name)) : undefined
  }

  /**
   * The namespaces for which the lists were made, or undefined if one may be that of all namespaces. kubectl's output
   * does not say which were asked for. A list counts as that of one namespace if it lies in that namespace's directory,
   * or if the resource has several lists and none spans two namespaces.
   */
  #listedNamespaces(lists: ReadonlyArray<List>): ReadonlySet<string> | undefined {
    const ofFiles = lists.map((list) => this.#namespaceOfFile(list))
    const listed = new Set([...ofFiles.flatMap((name) => name ?? []), ...lists.flatMap((list) => [...list.namespaces])])
    if (ofFiles.some((name) => name !== undefined)) return listed
    return listed.size > 1 && lists.every(({ namespaces }) => namespaces.size === 1) ? listed : undefined
  }

  /** The only namespace of the resource's lists. Such a list may be the output of `kubectl get -n`. */
  #soleNamespace(resource: string): ReadonlySet<string> | undefined {
    const lists = [...this.#lists.get(resource)!]
    const spans = lists.map(([list, { namespaces }]) => (namespaces.size === 1 ? this.#spans.get(list) : undefined))
    return spans.every((span) => span?.size === 1) ? spans[0] : undefined
  }

  /**
   * Returns where the snapshot may lack objects, although it has the resource. "pods" means that no whole list covers
   * the pods, and "pods/shop" that none covers those of one namespace. Resources that the user declared are left out.
   */
  unlisted({ hasAllNamespaces, resources }: Declared): ReadonlyArray<string> {
    const all = new Set([...this.#lists.keys(), ...this.#singles.keys()])
    return [...all]
      .filter((resource) => !resources.includes(resource))
      .flatMap((resource) => {
        const lists = [...(this.#lists.get(resource)?.values() ?? [])]
        const singles = this.#singles.get(resource) ?? new Set<string>()
        if (lists.length === 0 || singles.has("")) return resource
        const named = hasAllNamespaces && resource === "pods" ? undefined : this.#listedNamespaces(lists)
        const listed = hasAllNamespaces ? named : (named ?? this.#soleNamespace(resource))
        const lacking = [...this.#namespaces].filter((name) => singles.has(name) || listed?.has(name) === false)
        return lacking.map((name) => `${resource}/${name}`)
      })
  }
}
