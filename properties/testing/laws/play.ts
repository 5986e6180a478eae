/**
 * Plays a law: a statement about every command, on generated cases. These variables change the default sample:
 *
 * - PLIMSOLL_SEED: another seed.
 * - PLIMSOLL_MINUTES: play rounds until this time has passed.
 * - PLIMSOLL_KINDS: only these kinds of case, separated by commas.
 * - PLIMSOLL_CASE: only this case, as a failure names it. A failing input is then shrunk.
 * - PLIMSOLL_CHECKOUT: run the commands of that built checkout (see scratch.ts).
 */
import { createHash } from "node:crypto"
import * as fc from "fast-check"
import { expect, it } from "vitest"

export interface Law<Input> {
  readonly name: string
  /** The generators by kind of case, usually by mode. A round has one case of each kind. */
  readonly kinds: Readonly<Record<string, fc.Arbitrary<Input>>>
  /** The number of cases in the default sample, for the kinds that have not exactly one. */
  readonly sample?: Readonly<Record<string, number>>
  /** Throws if the law fails. The words that it returns, such as verdicts, are counted. */
  readonly check: (input: Input) => Promise<string | void>
}

const numberIn = (variable: string): number | undefined => {
  const text = process.env[variable]
  if (text !== undefined && !/^\d+(\.\d+)?$/.test(text)) throw new Error(`${variable} is not a number: "${text}"`)
  return text === undefined ? undefined : Number(text)
}

const seed = numberIn("PLIMSOLL_SEED") ?? 1
const minutes = numberIn("PLIMSOLL_MINUTES")
const onlyCase = process.env["PLIMSOLL_CASE"]
const isVerbose = process.env["PLIMSOLL_KINDS"] !== undefined || minutes !== undefined
const onlyKinds = process.env["PLIMSOLL_KINDS"]?.split(",")

/** Yields the kind and the name of each case. */
function* casesOf<Input>({ kinds, sample }: Law<Input>): Generator<readonly [string, string]> {
  if (onlyCase !== undefined) {
    const kind = onlyCase.replace(/#\d+$/, "")
    if (kind in kinds) yield [kind, onlyCase]
    return
  }
  const selected = Object.keys(kinds).filter((kind) => onlyKinds?.includes(kind) ?? true)
  const end_ms = performance.now() + (minutes ?? Infinity) * 60_000
  const countOf = (kind: string): number => (minutes === undefined ? (sample?.[kind] ?? 1) : Infinity)
  for (let round = 1; selected.some((kind) => round <= countOf(kind)); round++) {
    for (const kind of selected.filter((one) => round <= countOf(one))) {
      if (performance.now() > end_ms) return
      yield [kind, `${kind}#${round}`]
    }
  }
}

/** Each case has a seed of its own, so that it can be played alone. */
const seedOf = (name: string): number => createHash("sha256").update(`${seed} ${name}`).digest().readInt32BE()

/** A case takes seconds, so a failure is not shrunk by default, and the other cases are still played. */
const play = async <Input>(law: Law<Input>): Promise<void> => {
  const outcomes: Array<string> = []
  const failures: Array<string> = []
  for (const [kind, name] of casesOf(law)) {
    const began_ms = performance.now()
    let outcome = "passed"
    const property = fc.asyncProperty(law.kinds[kind]!, async (input) => {
      outcome = (await law.check(input)) ?? outcome
    })
    const settings = { seed: seedOf(name), numRuns: 1, endOnFailure: onlyCase === undefined, plugins: [fc.unbiased()] }
    await fc.assert(property, settings).catch(({ cause, message }: Error) => {
      outcome = "failed"
      failures.push(name)
      process.stderr.write(
        `${law.name} fails with PLIMSOLL_SEED=${seed} PLIMSOLL_CASE=${name}\n${cause}\n${message}\n\n`
      )
    })
    outcomes.push(outcome)
    if (isVerbose) process.stderr.write(`${name}: ${outcome} in ${Math.round(performance.now() - began_ms)} ms\n`)
  }
  const counts = [...Map.groupBy(outcomes, String)].map(([outcome, all]) => `${all.length} ${outcome}`)
  process.stderr.write(`${law.name}: played ${outcomes.length} cases with seed ${seed} (${counts.join(", ")})\n`)
  expect(outcomes, "the played cases").not.toEqual([])
  expect(failures, "the failed cases").toEqual([])
}

/** Declares the test of a law. */
export const itHolds = <Input>(law: Law<Input>): void => {
  it(law.name, () => play(law), ((minutes ?? 0) + 10) * 60_000)
}
