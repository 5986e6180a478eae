/** plimsoll draw: one Markdown page per component with its charts, in model/charts/. */
import { readFileSync } from "node:fs"
import { pathToFileURL } from "node:url"
import { Command } from "effect/cli"
import { handler, json, toggle, type Values } from "#harness/cli/commands/flags.ts"
import { requireCheckout, writeText } from "#harness/report/outcome.ts"
import type { AnyStateMachine } from "xstate"
import { globSync } from "tinyglobby"
import { packageFile } from "#harness/package-files.ts"

const root = packageFile("./")

interface Module {
  readonly charts?: Readonly<Record<string, AnyStateMachine>>
  readonly specification?: { readonly chart: AnyStateMachine }
}

/** These modules define no chart of their own. */
const collections: ReadonlySet<string> = new Set(["cluster", "controllers", "draw"])

/** File name → text, for every model file that holds charts. */
const pages = async (): Promise<ReadonlyMap<string, string>> => {
  const { page } = await import("#model/draw.ts")
  const rendered = new Map<string, string>()
  const files = globSync(["model/{,controllers/}*.ts", "model/**/decision.ts"], { cwd: root, ignore: "**/*.test.ts" })
  for (const file of files.toSorted()) {
    const component = file.slice("model/".length, -".ts".length)
    if (collections.has(component)) continue
    const module = (await import(pathToFileURL(root + file).href)) as Module
    const { charts = module.specification && { decision: module.specification.chart } } = module
    if (charts === undefined || Object.keys(charts).length === 0) continue
    rendered.set(`model/charts/${component}.md`, page(component, charts, readFileSync(root + file, "utf8")))
  }
  return rendered
}

const onDisk = (file: string): string | undefined => {
  try {
    return readFileSync(root + file, "utf8")
  } catch {
    return undefined
  }
}
/** The pages that are missing or out of date. */
export const stale = async (): Promise<ReadonlyArray<string>> =>
  [...(await pages())].filter(([file, text]) => onDisk(file) !== text).map(([file]) => file)

const flags = { check: toggle("check", "Write nothing, and exit with 1 if a page is out of date"), json }

const run = async ({ check, json: isJson }: Values<typeof flags>): Promise<number> => {
  requireCheckout("draw")
  const rendered = await pages()
  const outdated = await stale()
  if (!check) for (const [file, text] of rendered) writeText(root + file, text)
  const isFailure = check && outdated.length > 0
  if (isJson) console.log(JSON.stringify({ pages: [...rendered.keys()], stale: outdated, written: !check }))
  else if (isFailure) console.error(`plimsoll: out of date: ${outdated.join(", ")}; run npm run generate -- charts`)
  else if (check) console.log(`All ${rendered.size} pages in model/charts/ are up to date.`)
  else console.log(`Wrote ${rendered.size} pages in model/charts/; ${outdated.length} of them changed.`)
  return isFailure ? 1 : 0
}

export const draw = Command.make("draw", flags, handler(run)).pipe(
  Command.withDescription("Render the statecharts as Markdown pages with Mermaid diagrams, in model/charts/"))
