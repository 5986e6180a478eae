/** Separates the violations of one run into those of the user's program and Plimsoll's own. */
import type { Replaced } from "#model/events/replaceable.ts"
import { breaksOwnSpecification, breaksRulesOfProgram } from "#harness/checks/blame.ts"
import { isBuiltIn } from "#harness/checks/built-in.ts"
import { mayHaveEndedRun } from "#harness/checks/endless-loop.ts"
import { type Broken, keyOf } from "#harness/checks/violation.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { OwnViolation } from "#harness/saved/own-violations.ts"
import { type Options, run } from "#harness/run.ts"
import { withSimulatedProcesses } from "#harness/external/server/without-input.ts"
import { externalOnly } from "#properties/kubernetes/replaced.ts"

export interface Blamed {
  readonly violations: ReadonlyArray<Broken>
  readonly own: ReadonlyArray<OwnViolation>
}

interface FinishedRun {
  /** With the requests of the program. */
  readonly input: RunInput
  readonly replaced: Replaced
  /** Returns the checks of the run, with new statecharts at each call. */
  readonly checks: () => Options
}

/**
 * Identifies a violation across the runs with and without the program. Several cases of a suite share a run, each in
 * its own namespace. The identity includes the namespace, so that the simulator's failure in one case does not hide the
 * program's failure in another.
 */
const identityOf = (broken: Broken): string => `${keyOf(broken)} ${broken.objects[0]?.namespace ?? ""}`

/** The outcome of a case, the program's own rules and the user's properties always count against the program. */
const mayBeOwn = (broken: Broken, replaced: Replaced, { properties }: Options): boolean => {
  if (broken.kind === "conformance") return broken.actor?.startsWith(`${replaced}/`) !== true
  if (externalOnly.some(({ id }) => id === broken.id) || breaksRulesOfProgram(broken, replaced)) return false
  return properties.some((property) => property.id === broken.id && isBuiltIn(property))
}

export const blamed = (all: ReadonlyArray<Broken>, { checks, input, replaced }: FinishedRun): Blamed => {
  if (all.length === 0) return { violations: [], own: [] }
  const options = checks()
  const ofSimulated = all.filter((broken) => breaksOwnSpecification(broken, replaced))
  const open = all.filter((broken) => !ofSimulated.includes(broken) && mayBeOwn(broken, replaced, options))
  const simulated = withSimulatedProcesses(input)
  const failing = new Set(open.length === 0 ? [] : run(simulated, { ...options, collect: true }).all.map(identityOf))
  const own = [
    ...ofSimulated.map((broken): OwnViolation => ({ broken, why: "simulated-component", input })),
    ...open
      .filter((broken) => failing.has(identityOf(broken)))
      .map((broken): OwnViolation => ({ broken, why: "without-program", input: simulated }))
  ]
  return { violations: all.filter((broken) => !own.some((other) => other.broken === broken)), own }
}

/** Plimsoll's own violations that ended the run early, as a missed deadline does. They leave the program unchecked. */
export const endingViolations = (run: Pick<Blamed, "own"> & { readonly isQuiescent: boolean }): ReadonlyArray<Broken> =>
  run.own.map(({ broken }) => broken).filter((broken) => mayHaveEndedRun(broken, run.isQuiescent))
