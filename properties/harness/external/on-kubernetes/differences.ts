/** Finds the objects in which a simulated run and one on Kubernetes differ. */
import type { Line } from "#model/events.ts"
import { type Fields, type ObjectStates, statesOf, Versions } from "#harness/external/on-kubernetes/object-states.ts"

export interface Difference {
  /** "Pod default/web-*-*". */
  readonly object: string
  /** A path, or "count" for the number of such objects. */
  readonly field: string
  /** Undefined if the field is absent. */
  readonly simulated: string | undefined
  readonly real: string | undefined
}

const shownValue_max = 120

export const differenceText = ({ field, object, real, simulated }: Difference): string => {
  const shown = (value = "absent"): string =>
    value.length > shownValue_max ? `${value.slice(0, shownValue_max)}…` : value
  return `${object}: ${field} is ${shown(simulated)} in the simulator, and ${shown(real)} on Kubernetes`
}

const pathsOf = (...all: ReadonlyArray<Fields>): ReadonlyArray<string> => [
  ...new Set(all.flatMap((fields) => [...fields.keys()]))
]

/**
 * Compares the objects at the end of a real run with those of simulated runs from that time on. What differs between
 * their seeds is a choice that Kubernetes leaves open, and what still changes is periodic, such as a container that
 * keeps crashing. So each field of the real run must be as in one of those states.
 */
export const endDifferences = (simulated: ReadonlyArray<Versions>, real: ObjectStates): ReadonlyArray<Difference> =>
  [...new Set([real, ...simulated].flatMap(({ entries }) => entries))].flatMap((object) => {
    const found = real.fieldsOf(object)
    const all = simulated.flatMap((versions) => versions.of(object))
    const differing = pathsOf(found, ...all).filter((path) => all.every((one) => one.get(path) !== found.get(path)))
    return (differing.includes("count") ? ["count"] : differing).map((field) => ({
      object,
      field,
      simulated: all[0]!.get(field),
      real: found.get(field)
    }))
  })

/**
 * The first object that has, at the end of the simulated events, a state that it never has on Kubernetes. The objects
 * with these uids are looked at first. The difference is that to the closest state.
 */
export const firstDifference = (
  simulatedLines: ReadonlyArray<Line>,
  realLines: ReadonlyArray<Line>,
  uids: ReadonlyArray<string>
): Difference | undefined => {
  const real = new Versions()
  realLines.forEach(real.onEvent)
  const simulated = statesOf(simulatedLines)
  for (const object of new Set([...uids.flatMap((uid) => simulated.entryOf(uid) ?? []), ...simulated.entries])) {
    const wanted = simulated.fieldsOf(object)
    const compared = real.of(object).map((found) => ({
      found,
      differing: pathsOf(wanted, found).filter((path) => wanted.get(path) !== found.get(path))
    }))
    const { differing, found } = compared.toSorted((a, b) => a.differing.length - b.differing.length)[0]!
    const field = differing.find((path) => /^(count|status\.phase)$/.test(path)) ?? differing[0]
    if (field !== undefined) return { object, field, simulated: wanted.get(field), real: found.get(field) }
  }
  return undefined
}
