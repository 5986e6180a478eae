/** The cases that the flags of `check --kubeconfig` choose. */
import type { SuiteChoice } from "#harness/modes/component/suite-choice.ts"
import type { WholeClusterFlags } from "#harness/modes/component/whole-cluster/flags.ts"
import { isNameOf } from "#harness/component-aliases.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { casesIn, currentId, suites } from "#properties/cases/suites.ts"
import type { Case } from "#properties/cases/case.ts"
import { apiServer, protocolCases } from "#properties/cases/protocol.ts"
import type { ProtocolCase } from "#properties/cases/protocol/case.ts"

export interface Choice extends SuiteChoice {
  /** Of the API server's suite. */
  readonly protocol: ReadonlyArray<ProtocolCase>
}

export const isNamed = (one: Case | ProtocolCase, name: string): boolean =>
  "component" in one
    ? [one.id, one.group, one.feature].includes(currentId(name)) || isNameOf(one.component, name)
    : [one.id, one.group, apiServer].includes(name)

/** Throws BadInput. */
export const chooseCases = (flags: WholeClusterFlags): Choice => {
  const all = suites.flatMap(casesIn)
  for (const [flag, names] of Object.entries({ "--case": flags.case, "--skip-group": flags.skipGroup })) {
    const unknown = names.find((name) => ![...all, ...protocolCases].some((one) => isNamed(one, name)))
    if (unknown !== undefined) throw new BadInput({ message: `${flag} ${unknown}: no such case, group or component` })
  }
  const flagAgainst = (one: Case | ProtocolCase): string | undefined => {
    if (flags.case.length > 0 && !flags.case.some((name) => isNamed(one, name))) return "--case"
    return flags.skipGroup.some((name) => isNamed(one, name)) ? "--skip-group" : undefined
  }
  const leftOut = new Map<Case, string>()
  for (const one of all) {
    const flag = flagAgainst(one)
    if (flag !== undefined) leftOut.set(one, flag)
  }
  const protocol = protocolCases.filter((one) => flagAgainst(one) === undefined)
  return { cases: all.filter((one) => !leftOut.has(one)), leftOut, protocol }
}
