/** Finds the keys whose values never change what a chart renders. */
import type { Key } from "#harness/modes/manifests/values/chart-keys.ts"
import type { Rendering } from "#harness/modes/manifests/values/renderings.ts"
import { type Combination, distinctSettings, keyText } from "#harness/modes/manifests/values/setting.ts"
import { wordFor, wordsIn } from "#harness/modes/manifests/values/typical-values.ts"

type Render = (combination: Combination) => Promise<Rendering>

export class Effects {
  /** The keys that were compared, and have had no effect so far. */
  readonly idle = new Set<Key>()
  /** Those, and the keys that have had an effect. */
  readonly tested = new Set<Key>()
  readonly #render: Render
  readonly #byWord: ReadonlyMap<string, Key>

  constructor(render: Render, keys: ReadonlyArray<Key>) {
    this.#render = render
    this.#byWord = new Map(keys.map((key) => [wordFor(key.path), key]))
  }

  /** A key whose generated word is in the output needs no comparison. */
  notice(rendering: Rendering): void {
    for (const word of rendering.type === "rendered" ? wordsIn(rendering.text) : []) {
      const key = this.#byWord.get(word)
      if (key === undefined) continue
      this.tested.add(key)
      this.idle.delete(key)
    }
  }

  /** Compares the rendering of the context with one in which the keys are set too, all at once and then by halves. */
  async compare(keys: ReadonlyArray<Key>, context: Combination, turn = 0): Promise<void> {
    const isFree = ({ path }: Key): boolean => !context.some((setting) => keyText(setting.path) === keyText(path))
    const open = keys.filter((key) => isFree(key) && (this.idle.has(key) || !this.tested.has(key)))
    if (open.length === 0) return
    const before = await this.#render(context)
    if (before.type !== "rendered") return
    const settings = open.map(({ candidates }) => candidates[turn % candidates.length]!)
    const after = await this.#render(distinctSettings([...context, ...settings]))
    this.notice(after)
    const differs = after.type !== "rendered" || after.text !== before.text
    if (differs && open.length > 1) {
      await this.compare(open.slice(0, open.length >> 1), context, turn)
      return this.compare(open.slice(open.length >> 1), context, turn)
    }
    for (const key of open) {
      this.tested.add(key)
      if (differs) this.idle.delete(key)
      else this.idle.add(key)
    }
  }
}
