/** The current id for one in a stored file. Files of release 0.1.0 have a sentence in its place. */
import { properties } from "#properties/kubernetes/all.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { idOfName } from "#properties/framework/released-names.ts"

const byAlias: ReadonlyMap<string, string> =
  new Map([...properties, ...recordedOnly].flatMap(({ aliases = [], id }) =>
    aliases.map((alias) => [alias, id] as const)))

/** The former sentences of checks that are no property. */
const otherIdsByName: ReadonlyMap<string, string> = new Map([
  ["a monitor failed", "plimsoll.monitor-threw"],
  ["the judge of the charts failed", "plimsoll.chart-check-threw"],
  ["the simulated world could not go on", "plimsoll.simulator-threw"],
  ["one seed, one run, byte for byte", "plimsoll.nondeterministic"],
  ["a watch tells each change once, in order, and of whom it has told", "watch.events-in-order"]
])

/** A chart's name is its id, and so is the sentence of a user's property that had no id. */
export const storedId = ({ id, property = "" }: { readonly id?: string; readonly property?: string }): string => {
  const stored = id ?? idOfName(property) ?? otherIdsByName.get(property) ?? property
  return byAlias.get(stored) ?? stored
}
