/**
 * Reads a snapshot: the lists and objects that `kubectl get -o json|yaml` and `kubectl cluster-info dump` print, and
 * that a support bundle or a must-gather holds. All files form one moment. If an object comes at several revisions,
 * the moment has its newest version, and the older ones are checked apart.
 */
import type { Parsed } from "#harness/files/record.ts"
import type { Account } from "#harness/recordings/read/account.ts"
import { newestTimestamp_ms } from "#harness/recordings/read/formats/watch.ts"
import {
  type ForeignObject,
  isStored,
  itemsOf,
  type Listed,
  revisionOf
} from "#harness/recordings/read/observations.ts"
import { resourceOf } from "#harness/recordings/read/resource.ts"
import type { Declared } from "#harness/recordings/read/covers-flag.ts"
import { withNullsRestored } from "#harness/recordings/read/spelled-null.ts"
import { WholeLists } from "#harness/recordings/read/whole-lists.ts"
import { ListMembers, type Moments, qualifiedName } from "#harness/recordings/read/moments.ts"

export const isList = (value: object): boolean =>
  "items" in value && (!("kind" in value) || String(value.kind).endsWith("List"))

interface Entry {
  readonly resource: string
  readonly object: ForeignObject
  readonly where: string
  /** The list that had the object. Two objects of one name in one list are a violation, and no two versions. */
  readonly list: object
}

/** The resource of a list such as a PodList. A List does not say what was asked for. */
const listedResource = ({ apiVersion, kind }: ForeignObject): string | undefined =>
  typeof kind === "string" && kind !== "List" ? resourceOf(apiVersion, kind.replace(/List$/, "")) : undefined

const listsOf = (entries: ReadonlyArray<Entry>, emptyResources: Iterable<string>): ReadonlyArray<Listed> => {
  const byResource = new Map([...emptyResources].map((resource) => [resource, new Map<ForeignObject, string>()]))
  let newest_ms = -Infinity
  for (const { object, resource, where } of entries) {
    byResource.set(resource, (byResource.get(resource) ?? new Map()).set(object, where))
    newest_ms = Math.max(newest_ms, newestTimestamp_ms(object))
  }
  const at_ms = Number.isFinite(newest_ms) ? newest_ms : 0
  return [...byResource].map(([resource, wheres]) => {
    return { what: "listed", at_ms, where: "", resource, revision: 0, objects: [...wheres.keys()], wheres }
  })
}

/**
 * Adds the fields that a sound dump may lack. The spec of a Node is often empty, and may have been left out.
 * Older API servers, such as those of 1.21, give a Job and a CronJob no generation.
 */
const completed = (object: ForeignObject): ForeignObject => {
  if (object.kind === "Node" && !("spec" in object)) return Object.assign({}, object, { spec: {} })
  if (!isStored(object) || object.apiVersion?.startsWith("batch/") !== true) return object
  return { ...object, metadata: Object.assign({ generation: 1 }, object.metadata) }
}

export class SnapshotReader {
  /** By resource and name. */
  readonly #versions = new Map<string, Array<Entry>>()
  readonly #listed: Set<string>
  readonly #wholeLists = new WholeLists()
  readonly #members = new ListMembers()
  readonly #inWholeList = new Set<string>()
  /** By uid: the resource and name of the first object that has it. */
  readonly #holders = new Map<string, string>()
  /** The resources of the objects that were skipped, because they lack a name, a uid or a resourceVersion. */
  readonly incomplete = new Set<string>()
  /** The number of objects that had the uid of another one. */
  sharedUids = 0

  /** The user has said that the snapshot covers these resources. */
  constructor(covered: Iterable<string>) {
    this.#listed = new Set(covered)
  }

  read({ itemLines, line, value }: Parsed, account: Account, spellsNull: boolean): void {
    const restore = <T>(part: T): T => (spellsNull ? withNullsRestored(part) : part)
    const resource = isList(value) ? listedResource(value as ForeignObject) : undefined
    const items = isList(value) ? itemsOf(value) : [value]
    // A page of a list has the token for the next page.
    const isWhole = isList(value) && "kind" in value && !restore(Object(value).metadata)?.continue
    if (isWhole && items.length === 0) {
      if (resource === undefined) this.#wholeLists.addEmptyList(value, account.file)
      else {
        this.#listed.add(resource)
        this.#wholeLists.addList(resource, value, account.file)
      }
    }
    for (const [i, item] of items.entries()) {
      const where = `${account.file}:${itemLines?.get((value as { items?: Array<unknown> }).items?.[i]) ?? line}`
      const object = completed(restore(item))
      account.read()
      if (!isStored(object) || typeof object.kind !== "string") {
        this.#skip(object, where, account)
        continue
      }
      const key = this.#add(object, value, where, account)
      if (!isWhole) continue
      this.#inWholeList.add(key)
      const resource = resourceOf(object.apiVersion, object.kind)
      this.#wholeLists.addList(resource, value, account.file, object.metadata.namespace)
      this.#members.add(resource, value, qualifiedName(object.metadata.namespace, object.metadata.name))
    }
  }

  /** Undefined if no object has two versions. Lists that differ may then just have had different selectors. */
  get differences(): Moments | undefined {
    const changed = [...this.#versions.values()]
      .filter((versions) => new Set(versions.map(({ list }) => list)).size > 1)
      .map((versions) => {
        const { object, resource } = versions[0]!
        return `${resource} ${qualifiedName(object.metadata.namespace, object.metadata.name)}`
      })
    return changed.length === 0 ? undefined : { changed, disputed: this.#members.disputed }
  }

  /** See `WholeLists.unlisted`. Call it after the last `read`. */
  unlisted(declared: Declared): ReadonlyArray<string> {
    for (const [key, [entry]] of this.#versions) {
      if (!this.#inWholeList.has(key)) this.#wholeLists.addSingle(entry!.resource, entry!.object.metadata.namespace)
    }
    return this.#wholeLists.unlisted(declared)
  }

  #skip({ apiVersion, kind }: ForeignObject, where: string, account: Account): void {
    account.skip(typeof kind === "string" ? "not-stored" : "unrecognized", where)
    if (typeof kind === "string") this.incomplete.add(resourceOf(apiVersion, kind))
  }

  /** A redactor may give all objects one uid, and a server may show one object as two kinds. Each stays an object. */
  #withOwnUid(object: ForeignObject, key: string): ForeignObject {
    const { uid } = object.metadata
    if (!this.#holders.has(uid)) this.#holders.set(uid, key)
    if (this.#holders.get(uid) === key) return object
    return { ...object, metadata: { ...object.metadata, uid: `${uid}-${++this.sharedUids}` } }
  }

  /** Returns the object's key. */
  #add(object: ForeignObject, list: object, where: string, account: Account): string {
    const resource = resourceOf(object.apiVersion, object.kind!)
    const key = `${resource} ${object.metadata.namespace}/${object.metadata.name}`
    const versions = this.#versions.get(key) ?? []
    if (versions.some((other) => revisionOf(other.object) === revisionOf(object))) account.skip("duplicate", where)
    else this.#versions.set(key, [...versions, { resource, object: this.#withOwnUid(object, key), where, list }])
    return key
  }

  /** The lists of each set of superseded versions, and last those of the snapshot. Empty if it has no object. */
  get moments(): ReadonlyArray<ReadonlyArray<Listed>> {
    const byAge: Array<Array<Entry>> = []
    for (const versions of this.#versions.values()) {
      const newestFirst = versions.toSorted((a, b) => revisionOf(b.object) - revisionOf(a.object))
      const lists = [...new Set(newestFirst.map(({ list }) => list))]
      for (const entry of versions) (byAge[lists.indexOf(entry.list)] ??= []).push(entry)
    }
    return byAge.map((entries, age) => listsOf(entries, age === 0 ? this.#listed : [])).toReversed()
  }
}
