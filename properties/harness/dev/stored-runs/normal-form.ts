/** Brings a played run into the normal form of search/stored/format.ts. */
import type { ApiObject } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { isChange } from "#properties/framework/history.ts"
import type { KeptLine, PlayedRun } from "#harness/dev/stored-runs/play.ts"
import { type ChangeEntry, type EventEntry, ownColumns, type Summary, tick_ms } from "#harness/search/stored/format.ts"
import { patchOf } from "#harness/search/stored/patch.ts"

/** A run's part of a column. Each entry is JSON. */
export interface Part {
  readonly entries: Array<string>
  readonly numbers: Array<number>
}

export interface NormalRun {
  /** By column. It lacks `order`, whose numbers depend on the columns of all runs. */
  readonly parts: ReadonlyMap<string, Part>
  /** The column of each event. */
  readonly order: ReadonlyArray<string>
}

const uids = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\b[\da-f]{14,64}\b/
/** The suffix of a generated name, or the hash of a template. Kubernetes writes both with these characters. */
const suffixes = /(?<=[-"])(?!https)(?=\d*[a-z])[bcdfghjklmnpqrstvwxz24-9]{5,10}(?![\w:])/
const randomNames = new RegExp(`${uids.source}|${suffixes.source}`, "g")

const withoutBookkeeping = ({ metadata, ...object }: ApiObject): ApiObject =>
  ({
    ...object,
    metadata: { ...metadata, managedFields: undefined, resourceVersion: undefined }
  }) as unknown as ApiObject

const columnOf = ({ event }: KeptLine): string => (isChange(event) ? event.resource : event.type.split(".")[0]!)

/** Numbers each random name within the column in which it occurs first, and there by its length. */
class Names {
  readonly #known = new Map<string, string>()
  readonly #counts = new Map<string, number>()

  /** Returns the entry as JSON. */
  numbered(entry: ChangeEntry | EventEntry, column: string): string {
    const next = (name: string): string => {
      const stem = name.length > 10 ? column : column.slice(0, 4)
      const count = (this.#counts.get(stem) ?? 0) + 1
      this.#counts.set(stem, count)
      return `${stem}${count}`
    }
    return JSON.stringify(entry).replaceAll(randomNames, (name) => this.#known.getOrInsertComputed(name, next))
  }
}

/** The objects of one resource. */
class Versions {
  readonly #numbers = new Map<string, number>()
  readonly #latest: Array<ApiObject> = []
  #lastCreated: ApiObject | undefined

  /** Returns the number of the object, and the version from which this one is a patch. */
  add(object: ApiObject, isCreated: boolean): readonly [number, ApiObject | undefined] {
    const number = this.#numbers.getOrInsert(object.metadata.uid, this.#numbers.size)
    const before = isCreated ? this.#lastCreated : this.#latest[number]
    this.#latest[number] = object
    if (isCreated) this.#lastCreated = object
    return [number, before]
  }
}

const ticksOf = (at_ms: number): number => Math.floor(at_ms / tick_ms)

export const normalFormOf = (run: PlayedRun): NormalRun => {
  const parts = new Map<string, Part>()
  const partOf = (column: string): Part => parts.getOrInsertComputed(column, () => ({ entries: [], numbers: [] }))
  const add = (column: string, entry: string): void => void partOf(column).entries.push(entry)
  const names = new Names()
  const versions = new Map<string, Versions>()
  let lastTick = 0

  for (const line of run.lines) {
    const { actor, at_ms, chart, entity, event, request } = line
    const column = columnOf(line)
    partOf(ownColumns.ticks).numbers.push(ticksOf(at_ms) - lastTick)
    lastTick = ticksOf(at_ms)
    if (!isChange(event)) {
      const untimed = "fault" in event ? { ...event, fault: { ...(event.fault as object), at_ms: 0 } } : event
      add(column, names.numbered({ actor, chart, entity, event: untimed as typeof event }, column))
      continue
    }
    const object = withoutBookkeeping(event.object as ApiObject)
    const ofResource = versions.getOrInsertComputed(column, () => new Versions())
    const [number, before] = ofResource.add(object, event.type === "object.created")
    const patch = equal(before, object) ? undefined : patchOf(before, object, Math.floor(at_ms / 1_000))
    const writer = Reflect.get(event, "writer") as string | undefined
    add(column, names.numbered({ type: event.type, writer, request, patch } as ChangeEntry, column))
    partOf(column).numbers.push(number)
  }

  const { disturbances, extra, pair, recipe } = run
  add(ownColumns.summary, JSON.stringify({ extra, disturbances: disturbances.toSorted(), pair } satisfies Summary))
  partOf(ownColumns.summary).numbers.push(ticksOf(run.end_ms), run.events)
  const { features, happenings, ...head } = recipe
  for (const part of [head, ...Object.entries(features), ...happenings]) add(ownColumns.recipe, JSON.stringify(part))
  return { parts, order: run.lines.map(columnOf) }
}
