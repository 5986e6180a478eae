/**
 * The monitors of one run: each hears the lines that it wants, in their order, and says what broke.
 *
 * Lines are heard in batches, and one monitor after the other hears all of a batch. Line by line, each would find its
 * code and data pushed out of the caches by hundreds of others and by the cluster itself, which costs more than what
 * it does. Monitors share nothing, so none can tell the difference.
 * Dispatch is by event type: who wants a type is worked out when it is first seen.
 */
import type { Line } from "#model/events.ts"
import type { Limits } from "#properties/history/limits.ts"
import { History, isChange } from "#properties/history.ts"
import { internalFailure } from "#properties/harness/check/internal-failures.ts"
import type { GiveUp, Obligation, Property, Said as Word } from "#properties/property.ts"

export interface Owed {
  readonly entity: string
  readonly since_ms: number
  /** Who owes it, and the line that opened it, where the chart or the promise says so. */
  readonly actor?: string
  readonly seq?: number
}
export interface Broken {
  readonly kind: "safety" | "liveness" | "conformance" | "crash"
  /** The stable id of the property or chart; "plimsoll.…" for a failure of Plimsoll itself. */
  readonly id: string
  /** The property's current sentence. */
  readonly says: string
  /** The property's `name`; for conformance the chart. Programs written against release 0.1.0 read this. */
  readonly property: string
  readonly invariants: ReadonlyArray<number>
  /** What broke it, with the values that show it. */
  readonly message: string
  /** World time at which it broke. */
  readonly at_ms: number
  /** The line at which it broke; absent when it broke at the end. */
  readonly line?: Line
  /** What was not done in time. */
  readonly obligation?: Owed
  /** How long the core phase had lasted; absent when it broke before that phase was over. */
  readonly core_ms?: number
}
/** Two failures are the same when they violate the same property; for a chart, when it rejected the same event. */
export const keyOf = ({ kind, id, line }: Broken): string =>
  kind === "conformance" ? `${kind} ${id} ${line?.event.type ?? ""}` : `${kind} ${id}`

/** The sentence of a chart, read as a property. */
export const conformsTo = (chart: string): string => `every event conforms to the chart ${chart}`

export type BrokenAt = Broken & { readonly line: Line }

/** Where it went wrong is in a stack. */
export const textOf = (error: unknown): string => error instanceof Error ? error.stack ?? error.message : String(error)

interface Hearer {
  readonly property: Property
  /** Its place in the properties' order. */
  readonly place: number
  /** Undefined: nothing to say. A text: broken. True: reached. A number: so often the premise came true. */
  readonly hear: (line: Line) => string | number | boolean | undefined | void
  done: boolean
}
/** Those who want the same events, and what they have not heard yet. */
interface Audience {
  readonly hearers: Array<Hearer>
  /** Of lines in the batch. The first so many count: an array that is emptied would have to grow anew each time. */
  readonly places: Array<number>
  count: number
}

interface Said {
  readonly place: number
  readonly broken: BrokenAt
}

interface Waiting {
  readonly property: Property & { readonly kind: "leadsTo" }
  readonly open: () => Iterable<Obligation>
}
interface Resting {
  readonly property: Property
  readonly place: number
  readonly holds: () => Word
}

/** Of no property. */
const none: ReadonlyArray<BrokenAt> = []

export class Monitors {
  /** The ids of the `sometimes` properties that this run reached. */
  readonly reached = new Set<string>()
  /** What monitors could not decide. */
  readonly undecided: Array<string> = []
  /** By property, in their order: how often its premise came true, as far as it counts. */
  readonly #premises: Array<number>
  readonly #history: History
  readonly #audiences = new Map<string, Audience>()
  /** By the beginnings of the names that they want. */
  readonly #byBeginning = new Map<string, Array<Audience>>()
  readonly #waiting: Array<Waiting> = []
  readonly #resting: Array<Resting> = []
  readonly #byType = new Map<string, ReadonlyArray<Audience>>()
  /** Of lines that tell of a committed change: by the kind of what changed, then by type. */
  readonly #byResource = new Map<string, Map<string, ReadonlyArray<Audience>>>()

  readonly #keepsGoing: boolean

  /** `keepsGoing`: a monitor goes on after a violation, and `atEnd` reports every overdue obligation. */
  constructor(properties: ReadonlyArray<Property>, limits?: Readonly<Limits>, { keepsGoing = false } = {}) {
    this.#keepsGoing = keepsGoing
    this.#history = new History(limits)
    this.#premises = properties.map(() => 0)
    for (const [place, property] of properties.entries()) {
      if (property.kind === "always" || property.kind === "sometimes") {
        this.#seat(property, place, property.make(this.#history, this.#giveUp(property)))
        continue
      }
      const made = property.make(this.#history, this.#giveUp(property))
      if (made.line !== undefined) this.#seat(property, place, made.line.bind(made))
      if ("open" in made) this.#waiting.push({ property: property as Waiting["property"], open: () => made.open() })
      else this.#resting.push({ property, place, holds: () => made.holds() })
    }
  }

  #giveUp({ id }: Property): GiveUp {
    return (what) => this.undecided.push(`${id}: ${what}`)
  }

  #seat(property: Property, place: number, hear: Hearer["hear"]): void {
    const key = property.hears?.join() ?? ""
    const hearer = { property, place, hear, done: false }
    const audience = this.#audiences.get(key)
    if (audience !== undefined) return void audience.hearers.push(hearer)
    const made: Audience = { hearers: [hearer], places: [], count: 0 }
    this.#audiences.set(key, made)
    for (const beginning of property.hears ?? [""]) {
      const others = this.#byBeginning.get(beginning)
      if (others === undefined) this.#byBeginning.set(beginning, [made])
      else others.push(made)
    }
  }

  /** What broke at these lines: the earliest first, then in the properties' order. */
  hear(lines: ReadonlyArray<Line>): ReadonlyArray<BrokenAt> {
    if (this.#premises.length === 0) return none
    this.#history.settle()
    for (let i = 0; i < lines.length; i++) {
      const line = lines[i]!
      this.#history.hear(line)
      const audiences = this.#audiencesOf(line.event)
      for (let j = 0; j < audiences.length; j++) {
        const audience = audiences[j]!
        audience.places[audience.count++] = i
      }
    }
    const said: Array<Said> = []
    for (const audience of this.#audiences.values()) {
      if (audience.count === 0) continue
      for (const hearer of audience.hearers) if (!hearer.done) this.#tell(hearer, audience, lines, said)
      audience.count = 0
    }
    if (lines.length > 0) this.#history.asOf(lines[lines.length - 1]!)
    return said.sort((a, b) => a.broken.line.seq - b.broken.line.seq || a.place - b.place).map(({ broken }) => broken)
  }

  #tell(hearer: Hearer, { count, places }: Audience, lines: ReadonlyArray<Line>, into: Array<Said>): void {
    const { property, place } = hearer
    for (let i = 0; i < count && !hearer.done; i++) {
      const line = lines[places[i]!]!
      try {
        this.#history.asOf(line)
        const said = hearer.hear(line)
        if (said === undefined || said === false) continue
        if (typeof said === "number") {
          this.#premises[place]! += said
          continue
        }
        hearer.done = said === true || !this.#keepsGoing
        if (said === true) this.reached.add(property.id)
        else into.push({ place, broken: { ...this.#broken("safety", property, said, line.at_ms), line } })
      } catch (error) {
        hearer.done = !this.#keepsGoing
        const message = `${property.id}: ${textOf(error)}`
        into.push({ place, broken: { ...internalFailure("plimsoll.monitor-threw", message, line.at_ms), line } })
      }
    }
  }

  #audiencesOf(event: Line["event"]): ReadonlyArray<Audience> {
    const { type } = event
    const known = this.#byType.get(type)
    if (known !== undefined) return known
    if (!isChange(event)) return this.#findAudiences(this.#byType, type, [type])
    const { resource } = event
    let byType = this.#byResource.get(resource)
    if (byType === undefined) this.#byResource.set(resource, byType = new Map())
    return byType.get(type) ?? this.#findAudiences(byType, type, [type, type.replace("object", resource)])
  }

  /** Whoever wants to hear of one of the names. */
  #findAudiences(
    known: Map<string, ReadonlyArray<Audience>>, type: string, names: ReadonlyArray<string>
  ): ReadonlyArray<Audience> {
    const wanting = new Set(this.#byBeginning.get(""))
    for (const name of names) {
      for (let end = 1; end <= name.length; end++) {
        for (const audience of this.#byBeginning.get(name.slice(0, end)) ?? []) wanting.add(audience)
      }
    }
    const found = [...wanting]
    known.set(type, found)
    return found
  }

  /**
   * The first obligation that is overdue at `now_ms`, counted from the later of its premise and `healed_ms`. In the
   * core phase only promises that hold for a part of the cluster are judged.
   */
  overdue(now_ms: number, healed_ms: number, phase: "core" | "healed"): Broken | undefined {
    for (const waiting of this.#waiting) {
      if (phase === "core" && waiting.property.inCore !== true) continue
      const [broken] = this.#late(waiting, now_ms, healed_ms)
      if (broken !== undefined) return broken
    }
    return undefined
  }

  *#late({ open, property }: Waiting, now_ms: number, healed_ms: number): Generator<Broken> {
    for (const { by, entity, seq, since_ms, within_ms } of open()) {
      if (now_ms - Math.max(since_ms, healed_ms) < within_ms) continue
      const message = `${entity}: pending since ${seconds(since_ms)}; the deadline was ${seconds(within_ms)} ` +
        `${since_ms >= healed_ms ? "later" : `after the faults were healed at ${seconds(healed_ms)}`}`
      const obligation = { entity, since_ms, ...(by === undefined ? {} : { actor: by }),
        ...(seq === undefined ? {} : { seq }) }
      yield { ...this.#broken("liveness", property, message, now_ms), obligation }
      if (!this.#keepsGoing) return
    }
  }

  /** See History: for whoever listens for days. */
  forget(before_ms: number): void {
    this.#history.forget(before_ms)
  }

  hasOpen(phase: "core" | "healed"): boolean {
    for (const { property, open } of this.#waiting) {
      if (phase === "core" && property.inCore !== true) continue
      for (const _ of open()) return true
    }
    return false
  }

  /** The first promise that does not hold at rest. */
  restless(now_ms: number): Broken | undefined {
    for (const { property, holds } of this.#resting) {
      const said = holds()
      if (typeof said === "string") return this.#broken("liveness", property, said, now_ms)
    }
    return undefined
  }

  /** At the end of external input: the overdue obligations, and the properties that do not hold at quiescence. */
  atEnd(now_ms: number, { calmSince_ms, isAtRest }: {
    readonly calmSince_ms: number; readonly isAtRest: boolean
  }): ReadonlyArray<Broken> {
    this.#history.end_ms = now_ms
    const caught = ({ name }: Property, ask: () => ReadonlyArray<Broken>): ReadonlyArray<Broken> => {
      try {
        return ask()
      } catch (error) {
        return [internalFailure("plimsoll.monitor-threw", `${name}: ${textOf(error)}`, now_ms)]
      }
    }
    const late = this.#waiting.flatMap((waiting) =>
      caught(waiting.property, () => [...this.#late(waiting, now_ms, calmSince_ms)]))
    const restless = !isAtRest ? [] : this.#resting.flatMap(({ holds, place, property }) => caught(property, () => {
      const said = holds()
      if (typeof said === "number") this.#premises[place]! += said
      return typeof said === "string" ? [this.#broken("liveness", property, said, now_ms)] : []
    }))
    return [...late, ...restless]
  }

  /** The committed objects as of the last line. */
  get store(): History["now"] {
    return this.#history.now
  }

  /** Evaluates an `eventually` property again, as if the objects with these uids were not listed. */
  restlessWithout(id: string, uids: ReadonlySet<string>, now_ms: number): Broken | undefined {
    const { holds, property } = this.#resting.find((resting) => resting.property.id === id)!
    const said = this.#history.without(uids, holds)
    return typeof said === "string" ? this.#broken("liveness", property, said, now_ms) : undefined
  }

  /** By property, in their order: how often its premise came true and it held, as far as it counts. */
  get premises(): ReadonlyArray<number> {
    return this.#premises
  }

  #broken(kind: Broken["kind"], { id, says, name, invariants }: Property, message: string, at_ms: number): Broken {
    return { kind, id, says, property: name, invariants, message, at_ms }
  }
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`
