/** The order in which combinations are tried. One seed gives one order. */
import type * as fc from "fast-check"
import type { ChartKeys, Key } from "#harness/modes/manifests/values/chart-keys.ts"
import type { Combinations } from "#harness/modes/manifests/values/combinations.ts"
import type { Conflicts } from "#harness/modes/manifests/values/conflicts.ts"
import { type Combination, distinctSettings } from "#harness/modes/manifests/values/setting.ts"
import type { Template } from "#harness/modes/manifests/values/templates.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

export interface Trial {
  readonly combination: Combination
  /** True if it has too many settings for a deployment to say anything about one of them. */
  readonly isBroad?: boolean
  /** Present if the trial sets this key alone, beside its context. */
  readonly single?: { readonly key: Key; readonly context: Combination }
}

export interface TrialSources {
  readonly chart: ChartKeys
  readonly combinations: Combinations
  readonly conflicts: Conflicts
  /** The templates that the first combinations are about. */
  readonly changed: ReadonlyArray<Template>
  /** The keys whose effect is known by now. */
  readonly tested: ReadonlySet<Key>
  readonly seed: number
}

/** The number of narrow and of broad combinations for each changed template, before the others get any. */
const perChanged = 20
const changed_max = 4
const otherChoices_max = 3

const sample = (
  arbitrary: fc.Arbitrary<Combination>,
  index: number,
  { conflicts, seed }: TrialSources
): Combination => {
  const [combination] = drawValues(arbitrary, { seed: (seed + 1_000_003 * index) % 0x7fff_ffff, numRuns: 1 })
  return conflicts.avoided(combination!, index)
}

/** Each object of the chart, the chart's tests, and then each key alone. The keys with choices come first. */
function* directedTrials({ changed, chart, combinations, tested }: TrialSources): Generator<Trial> {
  const started = (settings: Combination): Combination => distinctSettings([...combinations.start, ...settings])
  for (const settings of combinations.forObjects([...changed, ...chart.templates.all])) {
    yield { combination: started(settings) }
  }
  for (const combination of chart.tests) yield { combination }
  const isSwitch = ({ candidates: [first] }: Key): boolean =>
    first!.trust === "choice" && ["boolean", "string"].includes(typeof first!.value)
  for (const key of [...chart.keys.filter(isSwitch), ...chart.keys.filter((one) => !isSwitch(one))]) {
    if (tested.has(key)) continue
    const context = started(combinations.contextsOf(key)[0]!)
    const [first, ...others] = key.candidates
    yield { combination: distinctSettings([...context, first!]), single: { key, context } }
    for (const other of others.filter(({ trust }) => trust === "choice").slice(0, otherChoices_max)) {
      yield { combination: distinctSettings([...context, other]) }
    }
  }
}

/** After the defaults and the changed templates, directed trials alternate with narrow and broad combinations. */
export function* trialsOf(sources: TrialSources): Generator<Trial, never> {
  const { changed, chart, combinations } = sources
  yield { combination: combinations.start }
  const rounds = Math.min(changed.length, changed_max) * perChanged
  const ofChanged = { narrow: combinations.narrow(changed), broad: combinations.broad(changed) }
  const ofAll = { narrow: combinations.narrow(chart.templates.all), broad: combinations.broad(undefined) }
  const directed = directedTrials(sources)
  for (let round = 0; ; round++) {
    const { broad, narrow } = round < rounds ? ofChanged : ofAll
    for (let count = 0; count < (round < rounds ? 1 : 2); count++) {
      const next = directed.next()
      if (next.done !== true) yield next.value
    }
    yield { combination: sample(broad, round, sources), isBroad: true }
    yield { combination: sample(narrow, round, sources) }
  }
}
