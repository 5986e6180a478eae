/** Finds the keys whose values never change what a chart renders. */
import type { Key } from "#properties/harness/modes/manifests/values/chart-keys.ts"
import type { Rendering } from "#properties/harness/modes/manifests/values/renderings.ts"
import {
  type Combination,
  distinctSettings,
  flagsText,
  keyText
} from "#properties/harness/modes/manifests/values/setting.ts"

type Render = (combination: Combination) => Promise<Rendering>

interface Reference {
  readonly lines: ReadonlyArray<string>
  /** The indexes of the lines that differ between two renderings. */
  readonly random: ReadonlySet<number>
}

const references_max = 64

export class Effects {
  /** The keys that were compared, and have had no effect so far. */
  readonly idle = new Set<Key>()
  compared = 0
  readonly #render: Render
  readonly #isRandom: boolean
  readonly #references = new Map<string, Promise<Reference | undefined>>()

  /** `isRandom` says whether two renderings with the same values may differ. */
  constructor(render: Render, isRandom: boolean) {
    this.#render = render
    this.#isRandom = isRandom
  }

  /** Compares the rendering of the context with one in which the key is set too. */
  async compare(key: Key, context: Combination, rendering: Rendering): Promise<void> {
    const differs = await this.#differs(context, rendering)
    if (differs === undefined) return
    this.compared++
    if (!differs) this.idle.add(key)
  }

  /** Gives the idle keys another context, all at once and then by halves. */
  async retry(context: Combination, turn: number, keys: ReadonlyArray<Key> = [...this.idle]): Promise<void> {
    const free = keys.filter(({ path }) => !context.some((setting) => keyText(setting.path) === keyText(path)))
    if (free.length === 0) return
    const settings = free.map(({ candidates }) => candidates[turn % candidates.length]!)
    if ((await this.#differs(context, await this.#render(distinctSettings([...context, ...settings])))) !== true) return
    if (free.length === 1) return void this.idle.delete(free[0]!)
    await this.retry(context, turn, free.slice(0, free.length >> 1))
    await this.retry(context, turn, free.slice(free.length >> 1))
  }

  /** Undefined if the context does not render. */
  async #differs(context: Combination, rendering: Rendering): Promise<boolean | undefined> {
    const key = flagsText(context)
    if (this.#references.size > references_max) this.#references.clear()
    if (!this.#references.has(key)) this.#references.set(key, this.#referenceOf(context))
    const reference = await this.#references.get(key)
    if (reference === undefined) return undefined
    if (rendering.type !== "rendered") return true
    const lines = rendering.text.split("\n")
    return (
      lines.length !== reference.lines.length ||
      lines.some((line, index) => line !== reference.lines[index] && !reference.random.has(index))
    )
  }

  async #referenceOf(context: Combination): Promise<Reference | undefined> {
    const first = await this.#render(context)
    const second = this.#isRandom ? await this.#render(context) : first
    if (first.type !== "rendered" || second.type !== "rendered") return undefined
    const lines = first.text.split("\n")
    const again = second.text.split("\n")
    return { lines, random: new Set(lines.flatMap((line, index) => (line === again[index] ? [] : index))) }
  }
}
