/** Completes a command line of `check` or `e2e` from plimsoll.yaml. */
import { existsSync } from "node:fs"
import { type Given, givenIn, selectedMode } from "#properties/harness/cli/mode-flags.ts"
import { controller, e2e, manifests } from "#properties/harness/cli/modes.ts"
import type { Mode } from "#properties/harness/engine/mode/mode.ts"
import { reportFlags } from "#properties/harness/engine/mode/shared-flags.ts"
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"
import { readText } from "#properties/harness/engine/files/text.ts"

const defaultFile = "plimsoll.yaml"

/** Earlier releases had no settings, so a manifest or another of Plimsoll's files may have this name. */
const hasDefaultFile = (given: Given): boolean =>
  existsSync(defaultFile) &&
  ![given["cluster"], given["properties"]].includes(defaultFile) &&
  !/^(?:apiVersion|steps):/m.test(readText(defaultFile))

const namesInput = (given: Given): boolean => "filename" in given || "kustomize" in given

/** A flag replaces its setting. The check of a controller reads none of the flags. Rejects with BadInput. */
export const withSettings = async (given: Given, modes: ReadonlyArray<Mode>): Promise<Given> => {
  if ([controller, e2e].includes(selectedMode(modes, given)))
    return hasDefaultFile(given) ? { config: defaultFile, ...given } : given
  const mayCheckManifests =
    selectedMode(modes, given) === manifests ||
    Object.keys(given).every((key) => key in manifests.flags || key in reportFlags)
  if (!mayCheckManifests || !("config" in given || hasDefaultFile(given))) return given
  const config = String(given["config"] ?? defaultFile)
  const { readSettings } = await import("#properties/harness/manifests/settings.ts")
  const replaced = namesInput(given) ? { filename: [], kustomize: [] } : {}
  const completed = givenIn({ ...readSettings(config).flags, ...replaced, ...given, config })
  if (namesInput(completed)) return completed
  if ("config" in given)
    throw new BadInput({ message: `${config} has neither filename nor kustomize; add one, or give -f` })
  return given
}
