/** Chooses the focus area of each run: in turn, or with --from mostly those whose runs come nearest to the change. */
import { basename } from "node:path"
import { checkedControllers } from "#properties/kubernetes/controllers.ts"
import { sumOf } from "#harness/counts.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { FocusArea } from "#harness/generate/focus-areas.ts"
import type { ChangedFile } from "#harness/external/go/changed-lines.ts"
import { type Code, type Distance, distances } from "#harness/modes/component/code.ts"

/** ASSUMED: the worth of all blocks at a distance together. */
const worth: Readonly<Record<Distance, number>> = { line: 1, function: 0.2, package: 0.05 }
/** ASSUMED: the share of runs that still take the areas in turn, by the nearest blocks that tell the areas apart. */
const inTurnShare: Readonly<Record<Distance, number>> = { line: 0.15, function: 0.25, package: 0.5 }
const name_min = 3

/** The areas of the controllers whose names begin with that of a changed package. */
const likelyAreas = (changes: ReadonlyArray<ChangedFile>): ReadonlyArray<string> => {
  const names = changes.map(({ importPath }) => basename(importPath)).filter(({ length }) => length >= name_min)
  return Object.entries(checkedControllers)
    .filter(([controller]) => names.some((name) => controller.replaceAll("-", "").startsWith(name)))
    .flatMap(([, controller]) => controller.areas ?? [])
}

export const likeliestFirst = (
  areas: ReadonlyArray<FocusArea>,
  changes: ReadonlyArray<ChangedFile>
): ReadonlyArray<FocusArea> => {
  const likely = likelyAreas(changes)
  return areas.toSorted((a, b) => Number(likely.includes(b)) - Number(likely.includes(a)))
}

/** How many runs there were, and by index how many of them reached each target. */
class Reach {
  runs = 0
  readonly counts = new Map<number, number>()

  add(blocks: ReadonlyArray<number>): void {
    this.runs++
    for (const block of blocks) this.counts.set(block, (this.counts.get(block) ?? 0) + 1)
  }

  shareOf(block: number): number {
    return (this.counts.get(block) ?? 0) / this.runs
  }
}

export class AreaChoice {
  /** Undefined unless the name of a changed package suggests an area. */
  readonly likeliest: FocusArea | undefined
  readonly #areas: ReadonlyArray<FocusArea>
  /** Empty unless there are changes. */
  readonly #targets: Code["targets"]
  readonly #blocksAt: Record<Distance, number> = { line: 0, function: 0, package: 0 }
  readonly #ofAll = new Reach()
  readonly #byArea = new Map<FocusArea, Reach>()

  constructor(areas: ReadonlyArray<FocusArea>, code: Code | undefined) {
    const changes = code?.changes ?? []
    this.#areas = likeliestFirst(areas, changes)
    this.likeliest = this.#areas.find((area) => likelyAreas(changes).includes(area))
    this.#targets = changes.length === 0 ? new Map() : code!.targets
    for (const { distance } of this.#targets.values()) this.#blocksAt[distance]++
  }

  get hasTargets(): boolean {
    return this.#targets.size > 0
  }

  inTurn(turn: number): FocusArea {
    return this.#areas[turn % this.#areas.length]!
  }

  /** Counts the blocks that a run of the area reached. */
  add(area: FocusArea, blocks: ReadonlyArray<number>): void {
    const reached = blocks.filter((block) => this.#targets.has(block))
    const ofArea = this.#byArea.get(area) ?? new Reach()
    this.#byArea.set(area, ofArea)
    ofArea.add(reached)
    this.#ofAll.add(reached)
  }

  /** Undefined if the next area in turn should be tried. */
  promising(random: Random): FocusArea | undefined {
    const scored = Array.from(this.#byArea, ([area, reach]) => ({ area, scores: this.#scoresOf(reach) }))
    const nearest = distances.find((distance) => scored.some(({ scores }) => scores[distance] > 0))
    if (nearest === undefined || random.chance(inTurnShare[nearest])) return undefined
    return random.weighted(scored, ({ scores }) => sumOf(distances, (distance) => scores[distance]) ** 2).area
  }

  /** A block that every run reaches, such as one of the program's start, says nothing about an area. */
  #scoresOf(reach: Reach): Record<Distance, number> {
    const scores = { line: 0, function: 0, package: 0 }
    for (const block of reach.counts.keys()) {
      const { distance } = this.#targets.get(block)!
      const advantage = reach.shareOf(block) * (1 - this.#ofAll.shareOf(block))
      scores[distance] += (advantage * worth[distance]) / this.#blocksAt[distance]
    }
    return scores
  }
}
