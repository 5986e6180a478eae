/** Reads the stored runs. It loads each column when it is first needed. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { withReportedCounts } from "#harness/checks/user-view.ts"
import type { Fragment } from "#harness/search/recipes/feature.ts"
import type { Happening, Recipe } from "#harness/search/recipes/recipe.ts"
import { Column } from "#harness/search/stored/column.ts"
import {
  type ChangeEntry,
  columnExtension,
  type EventEntry,
  type Index,
  ownColumns,
  storedDirectory,
  type Summary,
  tick_ms
} from "#harness/search/stored/format.ts"
import { patched } from "#harness/search/stored/patch.ts"
import { Renewals } from "#harness/search/stored/renewals.ts"

export interface StoredRun extends Summary {
  readonly number: number
  readonly end_ms: number
  /** The number of events that the simulator had. */
  readonly events: number
}

/** Beside the columns, a reader can ask for the request of each change, and for an event in each period of time. */
export const requestEvents = "requests"
export const timeEvents = "at_ms"

/** ASSUMED: a live run has a heartbeat about this often. */
const period_ms = 5_000
/** A kubelet renews its Lease this often. */
const renewal_ms = 10_000

const lineOf = (seq: number, at_ms: number, { actor, chart, entity, event }: EventEntry): Line =>
  ({ seq, at_ms, clock_ms: at_ms, actor, chart, entity, event, state: "" }) as Line

const heartbeat = {
  actor: "world",
  chart: "run.phase",
  entity: "run",
  event: { type: "time.passed" }
} as unknown as EventEntry

/** The events of one column in one run. */
class Cursor {
  readonly #name: string
  readonly #entries: ReadonlyArray<ChangeEntry | EventEntry>
  readonly #numbers: ReadonlyArray<number>
  /** By the number of an object: its latest version, and its key in etcd. */
  readonly #versions: Array<ApiObject> = []
  readonly #keys: Array<string> = []
  #lastCreated: ApiObject | undefined
  #position = 0

  constructor(name: string, column: Column<ChangeEntry | EventEntry>, run: number) {
    this.#name = name
    this.#entries = column.entriesOf(run)
    this.#numbers = column.numbersOf(run)
  }

  /** Adds the next event to the lines. */
  advance(lines: Array<Line>, at_ms: number, revision: number, hasRequests: boolean): void {
    const entry = this.#entries[this.#position]!
    const number = this.#numbers[this.#position++]!
    const add = (one: object): void => void lines.push(lineOf(lines.length, at_ms, one as EventEntry))
    if ("event" in entry) return add(entry)
    const { type, writer } = entry
    const resource = this.#name
    const previous = type === "object.updated" ? withReportedCounts(this.#versions[number]!) : undefined
    const object = withReportedCounts(this.#versionOf(entry, number, at_ms, revision))
    const { name, namespace, uid } = object.metadata
    const inResource = namespace === undefined ? name : `${namespace}/${name}`
    const key = (this.#keys[number] ??= `/registry/${resource}/${inResource}`)
    const sent = hasRequests ? entry.request : undefined
    const request = sent && `${sent.actor} ${revision}`
    const ofRequest = sent && { actor: sent.actor, chart: "client.request", entity: String(revision) }
    if (sent) add({ ...ofRequest, event: { ...sent, type: "request.sent", resource, key: inResource } })
    const event = { type, revision, resource, key, writer, request, object, previous }
    add({ actor: "etcd", chart: "api-server.object", entity: uid, event })
    if (sent) add({ ...ofRequest, event: { type: "request.answered", code: 200, revision } })
  }

  #versionOf({ patch, type }: ChangeEntry, number: number, at_ms: number, revision: number): ApiObject {
    const before = type === "object.created" ? this.#lastCreated : this.#versions[number]
    const changed = patch === undefined ? before : patched(before, patch, Math.floor(at_ms / 1_000))
    const object = patched(changed, ["metadata", ["resourceVersion", [String(revision)]]], 0) as ApiObject
    if (type === "object.created") this.#lastCreated = object
    return (this.#versions[number] = object)
  }
}

export class StoredRuns {
  readonly index: Index
  readonly #directory: string
  readonly #columns = new Map<string, Column<unknown>>()

  constructor(directory = storedDirectory) {
    this.#directory = directory
    this.index = JSON.parse(readFileSync(join(directory, "index.json"), "utf8")) as Index
  }

  #column<Entry>(name: string): Column<Entry> {
    const read = (): Column<unknown> => new Column(join(this.#directory, name + columnExtension))
    return this.#columns.getOrInsertComputed(name, read) as Column<Entry>
  }

  at(number: number): StoredRun {
    const column = this.#column<Summary>(ownColumns.summary)
    const [ticks, events] = column.numbersOf(number)
    return { ...column.entriesOf(number)[0]!, number, end_ms: ticks! * tick_ms, events: events! }
  }

  /** True if the run has an event in this column. */
  has(number: number, name: string): boolean {
    return this.index.columns.includes(name) && this.#column(name).has(number)
  }

  recipeOf(number: number): Recipe {
    const [head, ...parts] = this.#column<object>(ownColumns.recipe).entriesOf(number)
    const features = parts.filter((part): part is [string, Fragment] => Array.isArray(part))
    const happenings = parts.filter((part) => !Array.isArray(part)) as ReadonlyArray<Happening>
    return { ...(head as Recipe), features: Object.fromEntries(features), happenings }
  }

  /** The events of these columns, in their order. A revision is the position among all the run's kept events. */
  linesOf({ end_ms, extra, number }: StoredRun, names: ReadonlySet<string>): ReadonlyArray<Line> {
    const cursors = this.index.columns.map((name) =>
      names.has(name) ? new Cursor(name, this.#column(name), number) : undefined
    )
    const order = this.#column(ownColumns.order).numbersOf(number)
    const ticks = this.#column(ownColumns.ticks).numbersOf(number)
    const hasRequests = names.has(requestEvents)
    const lines: Array<Line> = []
    const renewals = names.has("leases") && extra !== "elections" ? new Renewals() : undefined
    let heartbeat_ms = names.has(timeEvents) || renewals !== undefined ? period_ms : Infinity
    const beatUntil = (at_ms: number, revision: number): void => {
      for (; heartbeat_ms <= at_ms; heartbeat_ms += period_ms) {
        const renewed = heartbeat_ms % renewal_ms === period_ms ? (renewals?.at(heartbeat_ms, revision) ?? []) : []
        const entries = names.has(timeEvents) ? [heartbeat, ...renewed] : renewed
        for (const entry of entries) lines.push(lineOf(lines.length, heartbeat_ms, entry))
      }
    }
    let at_ms = 0
    for (let position = 0; position < order.length; position++) {
      at_ms += ticks[position]! * tick_ms
      beatUntil(at_ms, position)
      const cursor = cursors[order[position]!]
      cursor?.advance(lines, at_ms, position + 1, hasRequests)
      if (cursor !== undefined) renewals?.onEvent(lines.at(-1)!)
    }
    beatUntil(end_ms, order.length)
    return lines
  }
}
