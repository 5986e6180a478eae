/** Writes the table of known defects in docs/bugs-found.md. */
import { readFileSync, writeFileSync } from "node:fs"
import { packageFile } from "#properties/harness/package-files.ts"
import { knownDefects } from "#properties/known-defects.ts"
import type { KnownDefect } from "#properties/property/known-defect.ts"

export const pageFile = packageFile("docs/bugs-found.md")
const tableHead = "| Name | Symptom | Source | Binaries | Control plane |\n|---|---|---|---|---|\n"

const rowOf = ({ isSimulated, name, says, shownBy, source }: KnownDefect): string => {
  const link = `[\`${name}\`](../properties/known-defects/${name}.ts)${isSimulated ? "" : " †"}`
  const symptom = says.charAt(0).toUpperCase() + says.slice(1)
  const origin = source.includes("#") ? source : `\`${source}\``
  return `| ${[link, symptom, origin, shownBy.binaries, shownBy.controlPlane ?? ""].join(" | ")} |\n`
}

export const page = (): string => {
  const [before, rest] = readFileSync(pageFile, "utf8").split(tableHead)
  if (rest === undefined) throw new Error("docs/bugs-found.md has no table of known defects")
  const after = rest.slice(rest.indexOf("\n\n") + 1)
  return before + tableHead + knownDefects.map(rowOf).join("") + after
}

if (import.meta.main) writeFileSync(pageFile, page())
