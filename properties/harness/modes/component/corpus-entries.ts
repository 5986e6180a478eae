/** The entries of the corpus, and of --corpus, that a campaign against an external process has yet to play. */
import type { Operation } from "#model/events/operations.ts"
import type { KeptInput } from "#harness/search/campaign/kept-inputs.ts"
import type { Example } from "#harness/generate/corpus.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { about, type FocusArea, isOwn } from "#harness/generate/focus-areas.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { type Code, functionInKey } from "#harness/modes/component/code.ts"
import { whyUnplayable } from "#harness/external/server/without-input.ts"

export type Entry = Pick<Example, "input" | "name">

/** ASSUMED: an entry belongs to an area that has this share of its operations. */
const ownShare_min = 0.25

/** A session also belongs to the areas that create objects of its kind. */
const isOwnTopic = (area: FocusArea, topic: string): boolean =>
  isOwn(area, topic) || isOwn(area, `${topic.split(".")[0]}.create`)

const isOfArea = (operation: Operation, area: FocusArea): boolean =>
  operation.type === "api.session" ? isOwnTopic(area, operation.topic) : isOwn(area, operation.type)

const belongsTo = ({ operations, swarm }: RunInput, area: FocusArea): boolean => {
  const own = operations.filter((operation) => isOfArea(operation, area)).length
  return own > 0 && (swarm.includes(about(area)) || own >= ownShare_min * operations.length)
}

/** A rig has too few components, except for the scheduler's. */
const fits = ({ input }: Entry, allowsCloud: boolean): boolean => {
  const { cloud, rig = "scheduler" } = input.topology
  if (cloud !== undefined && !allowsCloud) return false
  return rig === "scheduler" && input.script === undefined && whyUnplayable(input) === undefined
}

const takeFrom = (entries: Set<Entry>, random: Random, isWanted: (entry: Entry) => boolean): Entry | undefined => {
  const wanted = [...entries].filter(isWanted)
  if (wanted.length === 0) return undefined
  const entry = random.pick(wanted)
  entries.delete(entry)
  return entry
}

export class CorpusEntries {
  readonly #shipped: Set<Entry>
  readonly #loaded: Set<Entry>
  /** The loaded entries that once reached a function which has changed since. */
  readonly #nearChange: ReadonlySet<Entry>

  constructor(
    shipped: ReadonlyArray<Entry>,
    loaded: ReadonlyArray<KeptInput>,
    code: Code | undefined,
    allowsCloud: boolean
  ) {
    this.#shipped = new Set(shipped.filter((entry) => fits(entry, allowsCloud)))
    this.#loaded = new Set(loaded.filter((entry) => fits(entry, allowsCloud)))
    const near = [...(code?.targets.values() ?? [])].filter(({ distance }) => distance !== "package")
    const functions = new Set(near.map(({ key }) => functionInKey(key)))
    const isNear = ({ pairs }: KeptInput): boolean => pairs.some(({ state }) => functions.has(functionInKey(state)))
    this.#nearChange = new Set(loaded.filter(isNear))
  }

  /** Takes a loaded entry that reached a changed function, whatever it is about. */
  takeNearChange(random: Random): Entry | undefined {
    return takeFrom(this.#loaded, random, (entry) => this.#nearChange.has(entry))
  }

  /** The seed chooses the entry, so that short campaigns do not all play the same ones. */
  take(area: FocusArea, random: Random): Entry | undefined {
    const isWanted = ({ input }: Entry): boolean => belongsTo(input, area)
    const [first, second] = random.chance(0.5) ? [this.#loaded, this.#shipped] : [this.#shipped, this.#loaded]
    return takeFrom(first, random, isWanted) ?? takeFrom(second, random, isWanted)
  }
}
