/** Reads the saved inputs that ship with Plimsoll: the regressions, and one input for each planted bug. */
import { globSync } from "tinyglobby"
import { readSavedInput, type SavedInput } from "#harness/saved/stored.ts"
import { packageFile } from "#harness/package-files.ts"

/** Keyed by path from the package's root. */
const savedIn = (directory: string): ReadonlyMap<string, SavedInput> =>
  new Map(globSync(`${directory}/*.json`, { cwd: packageFile(".") }).toSorted()
    .map((file) => [file, readSavedInput(packageFile(file), file)]))

export const regressions = (): ReadonlyMap<string, SavedInput> => savedIn("traces/regressions")
export const plantedInputs = (): ReadonlyMap<string, SavedInput> => savedIn("traces/bugs")
