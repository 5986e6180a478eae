/** Completes a command line of `check` or `e2e` from plimsoll.yaml. */
import { existsSync } from "node:fs"
import { type Given, givenIn, selectedMode } from "#harness/cli/mode-flags.ts"
import { controller, e2e, manifests } from "#harness/cli/modes.ts"
import type { Mode } from "#harness/options/mode.ts"
import { reportFlags } from "#harness/options/shared-flags.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { Settings } from "#harness/manifests/settings.ts"

const defaultFile = "plimsoll.yaml"

const namesInput = (given: Given): boolean => "filename" in given || "kustomize" in given

const settingsIn = async (file: string): Promise<Settings> =>
  (await import("#harness/manifests/settings.ts")).readSettings(file)

/** The settings of the file in the current directory, if they are for the input of this command. */
const unnamedSettings = async (given: Given, isOfController: boolean): Promise<Settings | undefined> => {
  if (!existsSync(defaultFile)) return undefined
  const { areForInput, checkUnnamedFlags, checkUnnamedServers } = await import("#harness/cli/unnamed-settings.ts")
  const settings = await settingsIn(defaultFile)
  if (!namesInput(given) && !namesInput(givenIn(settings.flags)) && !isOfController) return undefined
  if (!areForInput(settings, given)) {
    console.error(`plimsoll: ${defaultFile} names another input, and is not used; --config ${defaultFile} uses it`)
    return undefined
  }
  if (isOfController) checkUnnamedServers(defaultFile, settings)
  else checkUnnamedFlags(defaultFile, settings, given)
  return settings
}

/** A flag replaces its setting. The check of a controller reads none of the flags. Rejects with BadInput. */
export const withSettings = async (given: Given, modes: ReadonlyArray<Mode>): Promise<Given> => {
  const isNamed = "config" in given
  if ([controller, e2e].includes(selectedMode(modes, given))) {
    return isNamed || (await unnamedSettings(given, true)) === undefined ? given : { config: defaultFile, ...given }
  }
  const mayCheckManifests =
    selectedMode(modes, given) === manifests ||
    Object.keys(given).every((key) => key in manifests.flags || key in reportFlags)
  if (!mayCheckManifests) return given
  const config = String(given["config"] ?? defaultFile)
  const settings = await (isNamed ? settingsIn(config) : unnamedSettings(given, false))
  if (settings === undefined) return given
  const replaced = namesInput(given) ? { filename: [], kustomize: [] } : {}
  const completed = givenIn({ ...settings.flags, ...replaced, ...given, config })
  if (namesInput(completed)) return completed
  throw new BadInput({ message: `${config} has neither filename nor kustomize; add one, or give -f` })
}
