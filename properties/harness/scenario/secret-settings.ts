/** Lets a saved scenario refer to a chart although --set has the value of a Secret. */
import { BadInput } from "#harness/files/bad-input.ts"
import { readManifestsSync } from "#harness/manifests/render.ts"
import type { ChartOptions } from "#harness/manifests/render/helm.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { isSecretObject } from "#harness/secrets/values.ts"

type Flags = ChartOptions & { readonly filename: ReadonlyArray<string> }

const standIn = "stand-in-0"

const withStandIns = (text: string): string => knownSecrets.mask(text, true, () => standIn)

/** The objects without what may differ: the values of Secrets, their copies, and annotations such as checksums. */
const outlineOf = (flags: Flags): string => {
  const objects = readManifestsSync(flags.filename, undefined, flags).map(({ object }) =>
    isSecretObject(object) ? [object.metadata.name, Object.keys(object["data"] ?? object["stringData"] ?? {})] : object
  )
  return withStandIns(JSON.stringify(objects, (key, value: unknown) => (key === "annotations" ? undefined : value)))
}

const rendersAlike = (flags: Flags, set: ReadonlyArray<string>): boolean => {
  try {
    return outlineOf(flags) === outlineOf({ ...flags, set })
  } catch (error) {
    if (error instanceof BadInput) return false
    throw error
  }
}

/** By the values of --set, because one command may write many scenarios. */
const checked = new WeakMap<ReadonlyArray<string>, boolean>()

/** The values of --set with stand-ins. Undefined if the chart then renders other objects, or refuses them. */
export const storableSettings = (flags: Flags): ReadonlyArray<string> | undefined => {
  const { set: given = [] } = flags
  const set = given.map(withStandIns)
  if (set.every((pair, index) => pair === given[index])) return given
  return checked.getOrInsertComputed(given, () => rendersAlike(flags, set)) ? set : undefined
}
