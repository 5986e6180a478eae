/**
 * The CPU time in which `plimsoll bugs` finds planted bugs, beside a checkout of another release. The two checkouts
 * search at the same time, so that both see the same load. Each reports its own CPU time, without start-up.
 */
import { execFile } from "node:child_process"
import { createHash } from "node:crypto"
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import { mainOf } from "#harness/dev/bench/campaign.ts"
import { type Measured, slowdownInTurns_max } from "#harness/dev/bench/measured.ts"
import { packageFile } from "#harness/package-files.ts"

const drawnCount = 20
/** A bug that is not found counts with this time, which understates the cost of a miss. */
const budget_s = 60

const bugsOf = (checkout: string): ReadonlyArray<string> =>
  readdirSync(join(checkout, "traces", "bugs")).filter((file) => file.endsWith(".json"))
    .map((file) => basename(file, ".json").toUpperCase())
const lotOf = (id: string): string => createHash("sha256").update(id).digest("hex")

/** Of the bugs that both checkouts have, those whose ids have the lowest hashes. */
const drawn = (ours: string, base: string): ReadonlyArray<string> =>
  bugsOf(base).filter((id) => bugsOf(ours).includes(id))
    .toSorted((a, b) => lotOf(a) < lotOf(b) ? -1 : 1).slice(0, drawnCount)

interface Searched {
  readonly bug: string
  readonly seconds: number
  readonly found?: { readonly isNamed: boolean }
}

/** The command exits with 1 if it misses a bug, so only its output tells whether it worked. */
const search = (
  checkout: string, ids: ReadonlyArray<string>, flags: ReadonlyArray<string> = []
): Promise<ReadonlyArray<Searched>> => new Promise((resolve, reject) => {
  const out = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  execFile(process.execPath, [mainOf(checkout), "bugs", "--only", ids.join(), "--seed", "1", "--jobs", "1",
    "--find-seconds", String(budget_s), "--shrink-seconds", "0", "--json", "--out", out, ...flags],
  { maxBuffer: Infinity }, (_, stdout, stderr) => {
    rmSync(out, { recursive: true, force: true })
    const results = stdout.startsWith("[") ? JSON.parse(stdout) as ReadonlyArray<Searched> : []
    if (results.length !== ids.length) return reject(new Error(`${checkout}: plimsoll bugs did not finish: ${stderr}`))
    process.stderr.write(`${[checkout, ...flags].join(" ")}: ${results.map((one) =>
      `${one.bug} ${isFound(one) ? one.seconds.toFixed(1) : "missed"}`).join(", ")}\n`)
    resolve(results)
  })
})

const isFound = ({ found }: Searched): boolean => found?.isNamed === true
const geometricMean_s = (results: ReadonlyArray<Searched>): number => Math.exp(results.reduce(
  (sum, one) => sum + Math.log(isFound(one) ? Math.min(one.seconds, budget_s) : budget_s), 0) / results.length)

const rowsOf = (whose: string, results: ReadonlyArray<Searched>): ReadonlyArray<Measured> => [
  { name: `${whose}: found in ${budget_s} CPU seconds`, value: results.filter(isFound).length,
    unit: `of ${results.length}` },
  { name: `${whose}: CPU time, geometric mean`, value: geometricMean_s(results), unit: "s" }
]

/** Release 0.1.0 always searches a bug's own focus area, which later ones do with `--hint`. */
const hintFor = (checkout: string): ReadonlyArray<string> => {
  const { version } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8")) as { version: string }
  return version === "0.1.0" ? [] : ["--hint"]
}

export const findingBench = async (base: string): Promise<ReadonlyArray<Measured>> => {
  const ours = packageFile(".")
  const ids = drawn(ours, base)
  const [theirs, [hinted, blind]] = await Promise.all([search(base, ids, hintFor(base)),
    search(ours, ids, ["--hint"]).then(async (first) => [first, await search(ours, ids)] as const)])
  return [...rowsOf("base", theirs), ...rowsOf("with --hint", hinted), ...rowsOf("default campaign", blind),
    { name: "CPU time with --hint / that of the base", value: geometricMean_s(hinted) / geometricMean_s(theirs),
      unit: "ratio", most: slowdownInTurns_max },
    { name: "the same with a default campaign", value: geometricMean_s(blind) / geometricMean_s(theirs),
      unit: "ratio" }]
}
