/** Reads --kubernetes, and names a run's release in its report. */
import { isUnknownLater, knownReleases, nearestKnownRelease, releaseOf } from "#model/kinds/releases.ts"
import { BadInput } from "#harness/files/bad-input.ts"

/** Returns the release in the value of --kubernetes. Throws BadInput. */
export const releaseInFlag = (value: string | undefined): string | undefined => {
  if (value === undefined || releaseOf(value) !== undefined) return releaseOf(value)
  throw new BadInput({ message: `--kubernetes ${value}: expected a release such as ${knownReleases.at(-1)}` })
}

/** Returns the value of --kubernetes with its patch number, if it has one. Throws BadInput. */
export const versionInFlag = (value: string | undefined): string | undefined => releaseInFlag(value) && value

/** `origin` continues the release, as ", assumed from the newest Node" does. */
export const releaseText = (release: string, origin: string = ""): string => {
  const nearest = nearestKnownRelease(release)
  const known = `${knownReleases[0]} to ${knownReleases.at(-1)}`
  return `${release}${origin}${nearest === release ? "" : `; Plimsoll knows ${known}, and follows ${nearest}`}`
}

/** For the line of a verdict *held*, in a command that has this flag. */
export const simulatedCaveat = "in simulated runs; --on-kubernetes plays the real components"

/** For the line of a verdict *held*. Undefined if the run has followed the release itself. */
export const releaseCaveat = (release: string): string | undefined => {
  const nearest = nearestKnownRelease(release)
  return nearest === release ? undefined : `checked as Kubernetes ${nearest}, because Plimsoll does not know ${release}`
}

/** Why a check of the release that the user has named cannot be *held*. */
export const statedReleaseDoubt = (release: string): string | undefined => {
  const nearest = nearestKnownRelease(release)
  if (nearest === release) return undefined
  return `Plimsoll does not know Kubernetes ${release}, and followed ${nearest}; pass --kubernetes ${nearest}`
}

/**
 * Why an input of this release cannot be *held*, unless the user has stated a known one. A later release may have
 * changed anything. An earlier one gets only `releaseCaveat`: its stored objects show which features it has.
 */
export const laterReleaseDoubt = (shown: string): string | undefined => {
  if (!isUnknownLater(shown)) return undefined
  const newest = knownReleases.at(-1)
  return `Plimsoll does not know the input's Kubernetes ${shown}; --kubernetes ${newest} checks it as ${newest}`
}
