/** The id of the violation in a stored file. Files of release 0.1.0 have a sentence in its place. */
import { internalFailures } from "#properties/harness/check/internal-failures.ts"
import { idOfName } from "#properties/released-names.ts"

/** A chart's name is its id, and so is the sentence of a user's property that has no id. */
export const storedId = ({ id, property = "" }: { readonly id?: string; readonly property?: string }): string =>
  id ?? idOfName(property) ??
    Object.entries(internalFailures).find(([, { name }]) => name === property)?.[0] ?? property
