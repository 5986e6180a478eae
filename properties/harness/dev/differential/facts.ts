/**
 * Collects the facts that a run shows about its objects. A fact about one field is a value that it has, or a change
 * from one value to another. A fact about a pair is two values that one status has at the same time. Values are
 * abstracted, so that two clusters can share them: a number is 0 or "some", and free text is "set".
 */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isRecord } from "#model/objects/record.ts"

/** The abstracted values by path. The name of a list's item stands in the path as `[#NAME]`. */
type Fields = Map<string, string>

const resources: ReadonlySet<string> = new Set([
  "cronjobs",
  "daemonsets",
  "deployments",
  "endpointslices",
  "horizontalpodautoscalers",
  "jobs",
  "nodes",
  "persistentvolumeclaims",
  "persistentvolumes",
  "poddisruptionbudgets",
  "pods",
  "replicasets",
  "services",
  "statefulsets",
  "volumeattachments"
])
/** These say who wrote or in which words, or repeat the user's manifest. */
const ignoredPaths =
  /managedFields|resourceVersion|\.uid$|\.message$|\.labels\.|\.selector\.|\.template\.|jobTemplate|\.data\b/
/** The fields whose text is one of a few constants. */
const constantPaths = /(reason|phase|\.status|\.type|effect|Policy|qosClass|\.key|finalizers.*)$/

const absent = "absent"
const pairSeparator = " while "

export const isPair = (fact: string): boolean => fact.includes(pairSeparator)

const abstracted = (path: string, value: unknown): string => {
  if (typeof value === "number") return value === 0 ? "0" : "some"
  return typeof value === "string" && !constantPaths.test(path) ? "set" : String(value)
}

interface Item {
  readonly type?: string
  readonly key?: string
  readonly effect?: string
  readonly name?: string
  readonly targetRef?: { readonly name?: string }
}

/** A finalizer, a condition and a taint have facts of their own. The items of other lists share theirs. */
const itemKey = (path: string, item: Item, index: number): string => {
  if (path.endsWith("finalizers")) return String(item)
  if (item.type !== undefined) return item.type
  return item.effect ? `${item.key}:${item.effect}` : `#${item.targetRef?.name ?? item.name ?? index}`
}

const collect = (fields: Fields, path: string, value: unknown): void => {
  if (value === null || value === undefined || ignoredPaths.test(path)) return
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) collect(fields, `${path}[${itemKey(path, item, index)}]`, item)
  } else if (isRecord(value)) {
    for (const key in value) collect(fields, `${path}.${key}`, value[key])
  } else fields.set(path, abstracted(path, value))
}

const withoutItemNames = (path: string): string => path.replace(/#[^\]]*/g, "")
const outermostItem = (path: string): string | undefined => /^[^#]*#[^\]]*/.exec(path)?.[0]

export class Facts {
  readonly seen = new Set<string>()
  /** By uid. A field that the object has lost stays, with the value "absent". */
  readonly #objects = new Map<string, Fields>()
  /** The statuses whose pairs have been added. */
  readonly #statuses = new Set<string>()

  /** Call between two runs, which may use the same uids. */
  beginRun(): void {
    this.#objects.clear()
  }

  readonly onEvent = ({ event }: Line): void => {
    if (event.type !== "object.created" && event.type !== "object.updated") return
    const { name, namespace, uid } = (event.object as ApiObject).metadata
    if (!resources.has(event.resource) || namespace === "kube-system" || name === "kubernetes") return
    const previous = this.#objects.get(uid)
    const fields: Fields = new Map(Array.from(previous?.keys() ?? [], (path) => [path, absent]))
    collect(fields, event.resource, event.object)
    this.#objects.set(uid, fields)
    for (const [path, value] of fields) {
      const before = previous?.get(path) ?? absent
      if (before === value) continue
      if (value !== absent) this.seen.add(`${withoutItemNames(path)} is ${value}`)
      if (previous !== undefined) this.seen.add(`${withoutItemNames(path)}: ${before} -> ${value}`)
    }
    this.#addPairs(fields, `${event.resource}.status.`)
  }

  /** Fields of two different items form no pair, because the fact would not tell them from those of one item. */
  #addPairs(fields: Fields, prefix: string): void {
    const status = [...fields].filter(([path]) => path.startsWith(prefix))
    const signature = status.join()
    if (this.#statuses.has(signature)) return
    this.#statuses.add(signature)
    const values = status
      .map(([path, value]) => ({ item: outermostItem(path), text: `${withoutItemNames(path)} is ${value}` }))
      .toSorted((a, b) => (a.text < b.text ? -1 : 1))
    for (const [index, first] of values.entries()) {
      for (const second of values.slice(index + 1)) {
        if (first.item !== undefined && second.item !== undefined && first.item !== second.item) continue
        this.seen.add(first.text + pairSeparator + second.text.slice(prefix.length))
      }
    }
  }
}
