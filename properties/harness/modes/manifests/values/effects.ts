/** Finds the keys whose values never change what a chart renders. */
import type { Key } from "#properties/harness/modes/manifests/values/chart-keys.ts"
import type { Rendering } from "#properties/harness/modes/manifests/values/renderings.ts"
import {
  type Combination,
  distinctSettings,
  flagsText,
  keyText
} from "#properties/harness/modes/manifests/values/setting.ts"
import { generatedWord } from "#properties/harness/modes/manifests/values/typical-values.ts"

type Render = (combination: Combination) => Promise<Rendering>

/** The lines of the first and, once they are needed, of a second rendering. Undefined if it does not render. */
type Reference = Array<ReadonlyArray<string> | undefined>

const references_max = 64

export class Effects {
  /** The keys that were compared, and have had no effect so far. */
  readonly idle = new Set<Key>()
  compared = 0
  readonly #render: Render
  readonly #isRandom: boolean
  readonly #references = new Map<string, Reference>()

  /** `isRandom` says whether two renderings with the same values may differ. */
  constructor(render: Render, isRandom: boolean) {
    this.#render = render
    this.#isRandom = isRandom
  }

  /** Compares the rendering of the context with one in which the key is set too. */
  async compare(key: Key, context: Combination, rendering: Rendering): Promise<void> {
    const [word] = JSON.stringify(key.candidates[0]!.value).match(new RegExp(`${generatedWord}-[\\w-]+`)) ?? []
    const isShown = word !== undefined && rendering.type === "rendered" && rendering.text.includes(word)
    const differs = isShown || (await this.#differs(context, rendering))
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

  /** Undefined if the context does not render. A line that is random does not count. */
  async #differs(context: Combination, rendering: Rendering): Promise<boolean | undefined> {
    const first = await this.#linesOf(context, 0)
    if (first === undefined) return undefined
    if (rendering.type !== "rendered") return true
    const lines = rendering.text.split("\n")
    if (lines.length !== first.length) return true
    const changed = lines.flatMap((line, index) => (line === first[index] ? [] : index))
    if (changed.length === 0 || !this.#isRandom) return changed.length > 0
    const second = await this.#linesOf(context, 1)
    return changed.some((index) => first[index] === second?.[index])
  }

  async #linesOf(context: Combination, attempt: 0 | 1): Promise<ReadonlyArray<string> | undefined> {
    const key = flagsText(context)
    if (this.#references.size > references_max) this.#references.clear()
    const reference = this.#references.get(key) ?? []
    this.#references.set(key, reference)
    while (reference.length <= attempt) {
      const rendering = await this.#render(context)
      reference.push(rendering.type === "rendered" ? rendering.text.split("\n") : undefined)
    }
    return reference[attempt]
  }
}
