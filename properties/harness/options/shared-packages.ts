/**
 * Effect, XState and fast-check, whose values pass between a user's code and Plimsoll. They are dependencies with a
 * range, so a package manager shares the project's copy if it is in that range. Otherwise Plimsoll gets its own.
 */
import { readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { resolve } from "node:path"
import { packageFile } from "#harness/package-files.ts"

const sharedPackages = ["effect", "fast-check", "xstate"] as const
export type SharedPackage = (typeof sharedPackages)[number]

const ownManifest = packageFile("package.json")

/** The version that the file gets if it imports the package. Undefined if it gets none. */
const versionSeenBy = (file: string, name: SharedPackage): string | undefined => {
  try {
    return JSON.parse(readFileSync(createRequire(resolve(file)).resolve(`${name}/package.json`), "utf8")).version
  } catch {
    return undefined
  }
}

/** Says so if the file gets another version of the package than Plimsoll does. */
export const otherCopyText = (file: string, name: SharedPackage): string | undefined => {
  const [theirs, own] = [versionSeenBy(file, name), versionSeenBy(ownManifest, name)]
  if (theirs === undefined || own === undefined || theirs === own) return undefined
  const range: string = JSON.parse(readFileSync(ownManifest, "utf8")).dependencies[name]
  return `your project has ${name} ${theirs}, and Plimsoll has its own ${own}; to share one, install ${name}@"${range}"`
}

const checked = new Set<SharedPackage>()

/**
 * Warns once if the project has another copy. It does not throw, because in a workspace the caller may have the right
 * copy although the working directory has not.
 */
export const warnOfOtherCopy = (name: SharedPackage, consequence: string): void => {
  if (checked.has(name)) return
  checked.add(name)
  const text = otherCopyText("package.json", name)
  if (text !== undefined) process.emitWarning(`${consequence}: ${text}`, "PlimsollWarning")
}

const majorOf = (version: string | undefined): string | undefined => version?.split(".")[0]

/**
 * Plimsoll's copies of the packages that a user's module lacks. A statechart is of no use in another major version of
 * XState, so a module gets Plimsoll's then too. Each is loaded only when the module imports it.
 */
export const lentPackages = (file: string): PropertyDescriptorMap => {
  const load = createRequire(ownManifest)
  const isLent = (name: SharedPackage): boolean => {
    const theirs = versionSeenBy(file, name)
    return theirs === undefined || (name === "xstate" && majorOf(theirs) !== majorOf(versionSeenBy(ownManifest, name)))
  }
  return Object.fromEntries(
    sharedPackages.filter(isLent).map((name) => [name, { enumerable: true, get: () => load(name) }])
  )
}

/** For a module that failed to load: the other copies that it may have imported. */
export const otherCopiesIn = (file: string, source: string): ReadonlyArray<string> =>
  sharedPackages
    .filter((name) => !(name in lentPackages(file)) && new RegExp(`["']${name}["'/]`).test(source))
    .flatMap((name) => otherCopyText(file, name) ?? [])
