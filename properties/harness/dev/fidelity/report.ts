/**
 * Reports how many responses of the simulated API server agree with those recorded from a real one, by resource and
 * verb, and lists the differences.
 */
import type { Verdict } from "#harness/dev/fidelity/replay-requests.ts"

const sortedGroups = <T>(
  list: ReadonlyArray<T>, key: (one: T) => string
): ReadonlyArray<readonly [string, ReadonlyArray<T>]> => {
  const groups = new Map<string, Array<T>>()
  for (const one of list) {
    const group = groups.get(key(one))
    if (group === undefined) groups.set(key(one), [one])
    else group.push(one)
  }
  return [...groups].toSorted(([a], [b]) => a < b ? -1 : 1)
}

export const agrees = ({ differs }: Verdict): boolean => differs.length === 0

const share = (verdicts: ReadonlyArray<Verdict>, key: "sameWords" | "sameWarnings" | "sameManagers"): string =>
  `${verdicts.filter((one) => one[key]).length} of ${verdicts.filter((one) => one[key] !== undefined).length}`

/** Returns the lines of the report. */
export const report = (verdicts: ReadonlyArray<Verdict>): ReadonlyArray<string> => [
  `${verdicts.filter(agrees).length} of ${verdicts.length} requests agree`,
  `also the same: ${share(verdicts, "sameWords")} error messages, ${share(verdicts, "sameWarnings")} warnings, ` +
    `${share(verdicts, "sameManagers")} managedFields`,
  ...sortedGroups(verdicts, ({ resource }) => resource).flatMap(([resource, ofResource]) => [
    `${resource.padEnd(18)} ${ofResource.filter(agrees).length} of ${ofResource.length}`,
    ...sortedGroups(ofResource, ({ verb }) => verb).map(([verb, ofVerb]) =>
      `  ${verb.padEnd(40)} ${ofVerb.filter(agrees).length} of ${ofVerb.length}`)
  ]),
  ...verdicts.filter((one) => !agrees(one)).flatMap(({ differs, recorded, verb }) => [
    `differs: ${verb} ${recorded.path}, ${recorded.why}`, ...differs.slice(0, 4).map((text) => `    ${text}`)
  ])
]
