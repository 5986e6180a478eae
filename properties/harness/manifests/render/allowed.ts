/** Parses --allow, which lets the reading of a repository do more than read its files. */
import { BadInput } from "#harness/files/bad-input.ts"

export interface Allowed {
  /** The dependencies that a local chart declares may be fetched. */
  readonly dependencies: boolean
  /** So may the charts of releases, kustomize bases, and schemas. */
  readonly downloads: boolean
  /** The repository's own commands, plugins and post-renderers may run, and may read its secrets. */
  readonly commands: boolean
}

const words = ["dependencies", "downloads", "commands", "none"]

/** Throws BadInput. */
export const allowedBy = (list = "none"): Allowed => {
  const given = list.split(",").map((word) => word.trim())
  const unknown = given.find((word) => !words.includes(word))
  if (unknown !== undefined) {
    throw new BadInput({ message: `--allow: unknown value "${unknown}"; expected ${words.join(", ")}` })
  }
  const downloads = given.includes("downloads")
  return { dependencies: downloads || given.includes("dependencies"), downloads, commands: given.includes("commands") }
}
