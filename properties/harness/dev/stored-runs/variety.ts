/**
 * Orders the runs by what they show. A *trait* is one thing that a run can show: a change from one state of an object
 * to another, a state beside that of a related object, a state under a fault, or a combination of the tables' rows.
 */
import { controllerOf } from "#model/controller.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isChange } from "#properties/framework/history.ts"
import type { PlayedRun } from "#harness/dev/stored-runs/play.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { stateOf } from "#harness/search/stored/object-state.ts"

/** Their changes say little that those of the other objects do not. */
const ignored: ReadonlySet<string> = new Set(["events", "leases"])

export class Variety {
  readonly #ids = new Map<string, number>()
  readonly #runs: Array<{ readonly traits: Uint32Array; readonly size: number }> = []

  #idOf(text: string): number {
    return this.#ids.getOrInsert(text, this.#ids.size)
  }

  add({ covers, events, lines, recipe }: PlayedRun): void {
    const traits = new Set(covers.map((row) => this.#idOf(`${recipe.kind} ${row}`)))
    const note = (...parts: ReadonlyArray<unknown>): void => void traits.add(this.#idOf(parts.join(" ")))
    /** By the uid of an object, or by the name of a node. */
    const states = new Map<unknown, number>()
    const faults = new Map<number, string>()
    for (const { event } of lines) {
      if (event.type === "fault.injected") faults.set(event.fault.id, event.fault.type)
      if (event.type === "fault.ended") faults.delete(event.fault.id)
      if (!isChange(event)) continue
      const object = event.object as ApiObject
      if (ignored.has(event.resource)) {
        note(event.resource, Reflect.get(object, "reason"), event.type, [...faults.values()])
        continue
      }
      const { name, uid } = object.metadata
      const state = this.#idOf(event.type === "object.deleted" ? `deleted ${object.kind}` : stateOf(object))
      note("change", states.get(uid), state, Reflect.get(event, "writer"))
      states.set(uid, state).set(object.kind === "Node" ? name : uid, state)
      note("owner", state, states.get(controllerOf(object)?.uid))
      note("node", state, states.get(fieldOf(object, "spec.nodeName")))
      for (const fault of faults.values()) note("fault", state, fault)
    }
    for (const name of Object.keys(recipe.features)) {
      for (const state of new Set(states.values())) note("feature", name, state)
    }
    this.#runs.push({ traits: Uint32Array.from(traits), size: Math.sqrt(events) })
  }

  /**
   * The numbers of the runs that have a trait which no earlier one has. Each is about the one with the most such traits
   * for its size, because a small run is confirmed and shrunk sooner.
   */
  order(): ReadonlyArray<number> {
    const isSeen = new Uint8Array(this.#ids.size)
    const gainOf = (number: number): number => {
      const { size, traits } = this.#runs[number]!
      return traits.reduce((sum, trait) => sum + 1 - isSeen[trait]!, 0) / size
    }
    const ordered: Array<number> = []
    let left = this.#runs.map((_, number) => ({ number, gain: gainOf(number) }))
    // A gain never grows. So each pass takes the runs whose gain is still near the best one.
    while (left.length > 0) {
      const least = 0.9 * left.reduce((best, { gain }) => Math.max(best, gain), 0)
      for (const run of left.filter(({ gain }) => gain >= least)) {
        run.gain = gainOf(run.number)
        if (run.gain < least || run.gain === 0) continue
        ordered.push(run.number)
        for (const trait of this.#runs[run.number]!.traits) isSeen[trait] = 1
        run.gain = 0
      }
      left = left.filter(({ gain }) => gain > 0)
    }
    return ordered
  }
}
