/** A recording prepared for mutation: its parsed lines, and the watch events of each object in order. */
import type { Pick } from "#harness/detection/trace-mutation/mutate.ts"

/** A line of a recording, parsed. */
export interface RecordedLine {
  readonly at?: string
  readonly resource?: string
  readonly type?: string
  readonly object?: any
}
/** The lines of one file. */
export type Recorded = ReadonlyArray<RecordedLine>

const changes: ReadonlySet<string> = new Set(["ADDED", "MODIFIED", "DELETED"])
export const isEvent = ({ resource, type = "" }: RecordedLine): boolean => resource !== undefined && changes.has(type)
export const uidOf = ({ object }: RecordedLine): string => object.metadata.uid
export const revisionOf = ({ object }: RecordedLine): number => Number(object.metadata.resourceVersion)
export const nameOf = ({ object, resource }: RecordedLine): string =>
  `${resource} ${object.metadata.namespace === undefined ? "" : `${object.metadata.namespace}/`}${object.metadata.name}`

export class RecordedHistory {
  readonly lines: Recorded
  /** The indexes of all watch events. */
  readonly events: ReadonlyArray<number>
  readonly #byObject = new Map<string, Array<number>>()
  readonly #byResource = new Map<string, Array<number>>()

  constructor(lines: Recorded) {
    this.lines = lines
    this.events = lines.flatMap((line, place) => isEvent(line) ? [place] : [])
    for (const place of this.events) {
      const { resource } = lines[place]!
      for (const [map, key] of [[this.#byObject, uidOf(lines[place]!)], [this.#byResource, resource!]] as const) {
        const places = map.get(key)
        if (places === undefined) map.set(key, [place])
        else places.push(place)
      }
    }
  }

  /** The indexes of all events of the object at `place`, in order. */
  of(place: number): ReadonlyArray<number> {
    return this.#byObject.get(uidOf(this.lines[place]!))!
  }
  before(place: number): RecordedLine | undefined {
    const places = this.of(place)
    return this.lines[places[places.indexOf(place) - 1] ?? -1]
  }
  after(place: number): RecordedLine | undefined {
    return this.lines[this.nextOf(place) ?? -1]
  }
  nextOf(place: number): number | undefined {
    const places = this.of(place)
    return places[places.indexOf(place) + 1]
  }
  /** The next event of the same resource. */
  neighbour(place: number): number | undefined {
    const places = this.#byResource.get(this.lines[place]!.resource!)!
    return places[places.indexOf(place) + 1]
  }
  /** This event and the later events of its object. */
  from(place: number): ReadonlyArray<number> {
    const places = this.of(place)
    return places.slice(places.indexOf(place))
  }
  /** The objects of a resource that exist just before `place`. */
  present(resource: string, place: number): ReadonlyArray<any> {
    const objects = new Map<string, any>()
    for (const at of this.#byResource.get(resource) ?? []) {
      if (at >= place) break
      const line = this.lines[at]!
      if (line.type === "DELETED") objects.delete(uidOf(line))
      else objects.set(uidOf(line), line.object)
    }
    return [...objects.values()]
  }
}

/** One mutant. Lines that it does not mention are unchanged. */
export interface Mutant {
  readonly what: string
  /** The first mutated line. */
  readonly place: number
  /** Replaced lines; undefined drops the line. */
  readonly edits: ReadonlyMap<number, RecordedLine | undefined>
  /** Lines that are duplicated. */
  readonly repeats?: ReadonlySet<number>
  /** The path of the mutated field. */
  readonly path?: ReadonlyArray<string>
  readonly other?: number
}

export const applyMutant = ({ edits, repeats }: Mutant, lines: Recorded): Recorded => lines.flatMap((line, place) => {
  const edited = edits.has(place) ? edits.get(place) : line
  return edited === undefined ? [] : repeats?.has(place) === true ? [edited, edited] : [edited]
})

/** Returns undefined if the mutation does not apply at that place. */
export type Mutator = (history: RecordedHistory, place: number, pick: Pick) => Mutant | undefined

export const edited = (line: RecordedLine, change: (object: any) => void): RecordedLine => {
  const object = structuredClone(line.object)
  change(object)
  return { ...line, object }
}
/** Applies the same change at each of these places. */
export const editedAt = (
  { lines }: RecordedHistory, places: ReadonlyArray<number>, change: (object: any) => void
): ReadonlyMap<number, RecordedLine> => new Map(places.map((place) => [place, edited(lines[place]!, change)]))
export const withoutAll = (places: ReadonlyArray<number>): ReadonlyMap<number, undefined> =>
  new Map(places.map((place) => [place, undefined]))
