/** What outcomes count: the committed objects, and facts from outside the API in the shape of objects. */
import type { Line } from "#model/events.ts"

export interface Fact {
  readonly metadata: { readonly name: string; readonly namespace?: string }
}

export interface Entry<Shape extends Fact = Fact> {
  readonly fact: Shape
  readonly created_ms: number
  readonly isDeleted: boolean
}

export interface FactSource {
  /** The resources that it adds to those of the API. */
  readonly resources: ReadonlyArray<string>
  /** The prefixes of the event types that it reads. */
  readonly hears: ReadonlyArray<string>
  /** True if it forgets what is deleted. It then also reads the events before the run's first case. */
  readonly keepsOnlyPresent?: boolean
  readonly onEvent: (line: Line, facts: Facts) => void
}

export class Facts {
  /** The time of the current event. */
  now_ms = 0
  /** The resources that have changed since their reader last cleared this set. */
  readonly changed = new Set<string>()
  readonly #byResource = new Map<string, Map<string, Entry>>()

  /** By a key that is unique in the resource. */
  of<Shape extends Fact>(resource: string): ReadonlyMap<string, Entry<Shape>> {
    return (this.#byResource.get(resource) ?? new Map()) as ReadonlyMap<string, Entry<Shape>>
  }

  put<Shape extends Fact>(resource: string, key: string, fact: Shape, isDeleted = false): void {
    const entries = this.#byResource.get(resource) ?? new Map<string, Entry>()
    const created_ms = entries.get(key)?.created_ms ?? this.now_ms
    this.#byResource.set(resource, entries.set(key, { fact, created_ms, isDeleted }))
    this.changed.add(resource)
  }

  forget(resource: string, key: string): void {
    this.#byResource.get(resource)?.delete(key)
    this.changed.add(resource)
  }
}
