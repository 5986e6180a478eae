/** What the search did with a mutant, and the score of a sample. */

export interface Trial {
  readonly events: number
  readonly digest: string
  /** Undefined if no property or chart was violated. */
  readonly failure: string | undefined
}
/** A generated run without a mutant. */
export interface Baseline extends Trial {
  readonly index: number
  /** By mutant: how often the run executed its place. */
  readonly hits: Readonly<Record<string, number>>
}

/** "unreliable": the run also differs without the mutant, because some mutant has changed a module's state. */
const classes = ["killed", "unnoticed", "unchanged", "unreached", "unreliable"] as const
export interface Outcome {
  readonly class: (typeof classes)[number]
  /** The run that killed the mutant, or else the first that it changed. */
  readonly run?: number
  readonly failure?: string | undefined
}

interface Simulator<B> {
  readonly mutated: (baseline: B) => Trial
  readonly original: (baseline: B) => Trial
}

/** A run that fails without a mutant kills none. */
export const classify = <B extends Baseline>(
  id: string,
  baselines: ReadonlyArray<B>,
  simulator: Simulator<B>
): Outcome => {
  const reaching = baselines.filter(({ failure, hits }) => failure === undefined && id in hits)
  if (reaching.length === 0) return { class: "unreached" }
  const confirmed = (baseline: B, outcome: Outcome): Outcome =>
    simulator.original(baseline).digest === baseline.digest
      ? { ...outcome, run: baseline.index }
      : { class: "unreliable" }
  let changed: B | undefined
  for (const baseline of reaching.toSorted((a, b) => a.events - b.events)) {
    const { digest, failure } = simulator.mutated(baseline)
    if (failure !== undefined) return confirmed(baseline, { class: "killed", failure })
    if (digest !== baseline.digest) changed ??= baseline
  }
  return changed === undefined ? { class: "unchanged" } : confirmed(changed, { class: "unnoticed" })
}

export const scoreOf = (outcomes: ReadonlyArray<Outcome>, changed: string = "an event"): string => {
  const countOf = (name: Outcome["class"]): number => outcomes.filter((outcome) => outcome.class === name).length
  const counts = classes
    .filter((name) => countOf(name) > 0)
    .map((name) => `${countOf(name)} ${name}`)
    .join(", ")
  const changing = countOf("killed") + countOf("unnoticed")
  if (changing === 0) return `${counts}; no mutant changed ${changed}`
  const percent = Math.round((100 * countOf("killed")) / changing)
  return `${counts}; ${percent}% of the ${changing} that changed ${changed} were killed`
}
