/**
 * Reports how many responses of the simulated API server agree with those recorded from a real one, by resource and
 * verb, and lists the differences.
 */
import type { Verdict } from "#properties/harness/fidelity/replay-requests.ts"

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

/** Returns the lines of the report. */
export const report = (verdicts: ReadonlyArray<Verdict>): ReadonlyArray<string> => {
  const compared = verdicts.filter(({ later }) => later === undefined)
  const failures = compared.filter(({ sameWords }) => sameWords !== undefined)
  return [
    `${compared.filter(agrees).length} of ${compared.length} requests agree; of ${failures.length} failures ` +
      `${failures.filter(({ sameWords }) => sameWords).length} have the same message`,
    ...sortedGroups(compared, ({ resource }) => resource).flatMap(([resource, ofResource]) => [
      `${resource.padEnd(18)} ${ofResource.filter(agrees).length} of ${ofResource.length}`,
      ...sortedGroups(ofResource, ({ verb }) => verb).map(([verb, ofVerb]) =>
        `  ${verb.padEnd(24)} ${ofVerb.filter(agrees).length} of ${ofVerb.length}`)
    ]),
    ...sortedGroups(verdicts.filter(({ later }) => later !== undefined), ({ later }) => later!)
      .map(([feature, skipped]) => `later: ${feature.padEnd(26)} ${skipped.length}`),
    ...compared.filter((one) => !agrees(one)).flatMap(({ differs, recorded, verb }) => [
      `differs: ${verb} ${recorded.path}, ${recorded.why}`, ...differs.slice(0, 4).map((text) => `    ${text}`)
    ])
  ]
}
