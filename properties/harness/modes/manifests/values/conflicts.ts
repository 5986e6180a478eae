/**
 * The settings that are known to cause a problem. One failure hides the rest of a rendering, so a combination of many
 * settings gets further only if it avoids them.
 */
import { isDeepStrictEqual } from "node:util"
import {
  type Combination,
  distinctSettings,
  type Setting,
  trustOrder
} from "#harness/modes/manifests/values/setting.ts"

export interface Conflict {
  /** That of the problem. */
  readonly key: string
  readonly settings: Combination
  /** What the problem keeps from being checked. */
  readonly hides: "rendering" | "object" | "nothing"
  /** Further settings with which the problem does not occur. */
  readonly repair: Combination
}

const isSame = (a: Setting, b: Setting): boolean => a === b || isDeepStrictEqual([a.path, a.value], [b.path, b.value])

const contains = (combination: Combination, part: Combination): boolean =>
  part.every((setting) => combination.some((other) => isSame(setting, other)))

/** Without one of the conflict's least trusted settings. */
const withoutOne = (combination: Combination, { settings }: Conflict, turn: number): Combination => {
  const least = Math.max(...settings.map(({ trust }) => trustOrder.indexOf(trust)))
  const options = settings.filter(({ trust }) => trust === trustOrder[least])
  const dropped = options[turn % options.length]!
  return combination.filter((setting) => !isSame(setting, dropped))
}

export class Conflicts {
  readonly #all: Array<Conflict> = []

  add(conflict: Conflict): void {
    this.#all.push(conflict)
  }

  explains(key: string, combination: Combination): boolean {
    return this.#all.some((conflict) => conflict.key === key && contains(combination, conflict.settings))
  }

  /** `turn` varies what is left out. On every third turn, the conflicts that hide only one object stay. */
  avoided(given: Combination, turn: number): Combination {
    const conflicts = this.#all.filter(
      ({ hides, settings }) => settings.length > 0 && (hides === "rendering" || (hides === "object" && turn % 3 > 0))
    )
    let combination = given
    for (const { repair, settings } of conflicts) {
      if (contains(combination, settings)) combination = distinctSettings([...combination, ...repair])
    }
    // Leaving out a setting may undo the repair of another conflict.
    for (;;) {
      const left = conflicts.find(
        ({ repair, settings }) =>
          contains(combination, settings) && (repair.length === 0 || !contains(combination, repair))
      )
      if (left === undefined) return combination
      combination = withoutOne(combination, left, turn)
    }
  }
}
