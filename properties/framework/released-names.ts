/** The sentences by which stored files name a property if they were written before it had an id. */
import table from "#properties/framework/released-names.json" with { type: "json" }

const idsByName: ReadonlyMap<string, string> =
  new Map(Object.entries(table).flatMap(([id, names]) => names.map((name) => [name, id] as const)))

/** The id of the property that an earlier release identified by this sentence. */
export const idOfName = (sentence: string): string | undefined => idsByName.get(sentence)
