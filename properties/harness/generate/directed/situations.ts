/** Classifies the events of a run, so that a director reacts to each kind of situation, however rarely it occurs. */
import type { Line } from "#model/events.ts"
import type { Profile } from "#harness/generate/directed/profiles.ts"
import type { Subject } from "#harness/generate/directed/subjects.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"

/** Events that accompany every change or every heartbeat. */
const routine = /^(request|reflector|key|serverWatch|etcdWatch|watchCache|read|kv|write)\./

const rarity_max = 5 // ASSUMED

export class Situations {
  readonly #profile: Profile
  readonly #tried: Tried
  readonly #counts = new Map<string, number>()

  constructor(profile: Profile, tried: Tried) {
    this.#profile = profile
    this.#tried = tried
    tried.add("runs")
  }

  /** Decreases with each repetition in this run, and with the share of earlier runs that had the situation. */
  weightOf(line: Line, focus: Subject | undefined): number {
    const situation = this.#situationOf(line, focus)
    if (situation === undefined) return 0
    const count = (this.#counts.get(situation) ?? 0) + 1
    this.#counts.set(situation, count)
    if (count === 1) this.#tried.add(situation)
    const rarity = Math.min(rarity_max, Math.sqrt(this.#tried.count("runs") / this.#tried.count(situation)))
    return line.actor === "etcd" ? (2 * rarity) / Math.sqrt(count) : rarity / count
  }

  #situationOf({ actor, chart, event, state }: Line, focus: Subject | undefined): string | undefined {
    const { processes, resources } = this.#profile
    if (actor === "etcd") {
      if (focus === undefined || !resources.includes(focus.resource)) return undefined
      return `${event.type} ${"writer" in event ? event.writer : ""} ${focus.resource} ${JSON.stringify(state)}`
    }
    if (!processes.some((component) => actor.startsWith(component)) || routine.test(event.type)) return undefined
    return `${event.type} ${chart}`
  }
}
