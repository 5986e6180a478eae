/** Chooses the cases of the suite that a check plays. */
import { Struct } from "effect"
import type { Count } from "#model/events/operations/outcomes.ts"
import type { Replaced } from "#model/events/replaceable.ts"
import type { ComponentFlags } from "#harness/modes/component/flags.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { areasOf } from "#harness/generate/component-runs.ts"
import type { FocusArea } from "#harness/generate/focus-areas.ts"
import { casesOf, currentId } from "#properties/cases/suites.ts"
import type { Case } from "#properties/cases/case.ts"
import { defaultRelease, isWithin } from "#model/kinds/releases.ts"
import { knownDefects } from "#properties/known-defects.ts"
import { isInRelease } from "#properties/framework/property/known-defect.ts"

export interface SuiteChoice {
  /** Empty if the check plays no suite. */
  readonly cases: ReadonlyArray<Case>
  /** The other cases of the suite, each with the flag that leaves it out. */
  readonly leftOut: ReadonlyMap<Case, string>
}

const isIn = ({ feature, group }: Case, name: string): boolean => group === name || feature === name

/** Throws BadInput for a name that the suite lacks. */
export const checkNames = (
  flags: Pick<ComponentFlags, "case" | "skipGroup" | "without">,
  all: ReadonlyArray<Pick<Case, "group" | "id">>
): void => {
  const groups = [...new Set(all.map(({ group }) => group))]
  const known = groups.length === 0 ? `${flags.without} has no suite` : `the groups are ${groups.join(", ")}`
  const group = flags.skipGroup.find((name) => !groups.includes(name))
  if (group !== undefined) throw new BadInput({ message: `--skip-group ${group}: no such group; ${known}` })
  const name = flags.case.find((wanted) => !all.some((one) => one.id === wanted || one.group === wanted))
  if (name !== undefined) throw new BadInput({ message: `--case ${name}: no such case or group; ${known}` })
}

/** An area that is the name of a group selects that group. Any other selects the suites of the components in it. */
const isAbout = (one: Case, area: FocusArea, all: ReadonlyArray<Case>): boolean => {
  const hasGroup = all.some((other) => other.component === one.component && isIn(other, area))
  return hasGroup ? isIn(one, area) : areasOf(one.component).includes(area)
}

const whyLeftOut = (one: Case, flags: ComponentFlags, all: ReadonlyArray<Case>): string | undefined => {
  const skipped = flags.skipGroup.find((name) => isIn(one, name))
  if (skipped !== undefined) return `--skip-group ${skipped}`
  if (flags.case.length > 0 && !flags.case.includes(one.id) && !flags.case.includes(one.group)) return "--case"
  return flags.about === undefined || isAbout(one, flags.about, all) ? undefined : `--about ${flags.about}`
}

/** Throws BadInput. */
export const chooseCases = (given: ComponentFlags, replaced: Replaced): SuiteChoice => {
  const flags = { ...given, case: given.case.map(currentId) }
  const playsSuite = flags.examples && flags.filename.length === 0
  if (!playsSuite && flags.case.length + flags.skipGroup.length > 0) {
    throw new BadInput({ message: "--case and --skip-group choose from the suite, which -f and --no-examples omit" })
  }
  const all = playsSuite ? casesOf(replaced) : []
  checkNames(flags, all)
  const leftOut = new Map<Case, string>()
  for (const one of all) {
    const flag = whyLeftOut(one, flags, all)
    if (flag !== undefined) leftOut.set(one, flag)
  }
  const cases = all.filter((one) => !leftOut.has(one))
  if (flags.runs === 0 && cases.length === 0) {
    throw new BadInput({ message: "--runs 0 plays only the suite, and this check has no case of one" })
  }
  return { cases, leftOut }
}

/** A known defect that the release lacks exempts no claim. */
const withDefectsIn = (one: Case, release: string | undefined): Case => {
  const strict = (count: Count): Count => {
    const defect = knownDefects.find(({ name }) => name === count.knownDefect)
    return defect !== undefined && !isInRelease(defect, release) ? Struct.omit(count, ["knownDefect"]) : count
  }
  const { ends = [], timeline = [] } = one
  return {
    ...one,
    ends: ends.map(strict),
    timeline: timeline.map((claim) => ({ ...claim, counts: claim.counts.map(strict) }))
  }
}

/** Omits the cases of other releases. Throws BadInput if it omits all that were chosen. */
export const suiteIn = ({ cases, leftOut }: SuiteChoice, release?: string): SuiteChoice => {
  const own = cases.filter((one) => isWithin(one, release)).map((one) => withDefectsIn(one, release))
  if (own.length === 0 && cases.length > 0) {
    throw new BadInput({
      message: `the chosen cases do not apply to Kubernetes ${release ?? defaultRelease}; see --kubernetes`
    })
  }
  return { cases: own, leftOut: new Map([...leftOut].filter(([one]) => isWithin(one, release))) }
}
