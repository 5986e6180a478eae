/**
 * Generates the table of default components in docs/reference/deviations.md. Run it with `npm run generate --
 * deviations`.
 */
import { readFileSync, writeFileSync } from "node:fs"
import { defaultControllers, defaultPlugins, type Support } from "#model/default-components.ts"
import { packageFile } from "#harness/package-files.ts"

export const pageFile = packageFile("docs/reference/deviations.md")

/** A name, and the other cells of its row. Names with the same cells share a row. */
interface Entry {
  readonly name: string
  readonly cells: string
}

const limitsOf = (support: Support): ReadonlyArray<string> => {
  if ("missing" in support) return [`**No.** ${support.missing}`]
  return "limit" in support ? [`Yes: ${support.limit}`] : []
}

const components: ReadonlyArray<Entry> = [
  ...Object.entries(defaultPlugins),
  ...Object.entries(defaultControllers).map(([name, support]) => [`${name}-controller`, support] as const)
].flatMap(([name, support]) => limitsOf(support).map((cells) => ({ name, cells })))

const names_max = 6

const rowsOf = (entries: ReadonlyArray<Entry>): ReadonlyArray<string> =>
  [...Map.groupBy(entries, ({ cells }) => cells)].map(([cells, same]) => {
    const names = [...new Set(same.map(({ name }) => name))]
    const list = names.length > names_max ? `${names[0]} and ${names.length - 1} more` : names.join(", ")
    return `| ${list} | ${cells} |`
  })

const heading = "| Name | Simulated |\n|---|---|"

const updated = (paragraph: string): string =>
  paragraph.startsWith(heading) ? [heading, ...rowsOf(components)].join("\n") : paragraph

export const page = (): string =>
  `${readFileSync(pageFile, "utf8").trimEnd().split("\n\n").map(updated).join("\n\n")}\n`

if (import.meta.main) writeFileSync(pageFile, page())
