/**
 * `npm run measure -- allowances` lists each exemption and known defect with its evidence and its near misses.
 * `--find` plays stored inputs, and stores the first that shows an allowance whose evidence is missing or outdated.
 * Its arguments are files, ids of cases or names in inputs.ndjson; by default it plays the written and saved inputs.
 *
 * A test requires two things of each exemption or known defect:
 * - Evidence that it is needed. Add a short input to allowances/inputs.ndjson, build, and run this with `--find`. If no
 *   simulated run can show it, write a test with a history, and add its row to allowances/evidence.tsv.
 * - A near miss: the closest wrong behaviour, which must still be a violation. Plant it in the simulator, in
 *   near-misses/. Or write a history that differs from an allowed one only in the allowance's condition, and assert its
 *   result with `expectNearMiss("NAME", result)` from properties/testing/near-miss.ts. The test of a known defect may
 *   instead assert that its `cause` is false for that history. One near miss counts for a name, even if several
 *   properties use that name.
 *
 * Reports and stored results have the names of exemptions, so a released name stays. If two released names state the
 * same fact, give one of them `aliasOf`.
 */
import { existsSync, globSync } from "node:fs"
import {
  allEvidence,
  allowanceNames,
  exemptionAliases,
  exemptionNames,
  isPlayed,
  storeEvidence
} from "#harness/dev/strength/allowances/evidence.ts"
import { evidenceIn, isShown, type Source, writtenInputs } from "#harness/dev/strength/allowances/play.ts"
import { writtenNearMisses } from "#harness/dev/strength/allowances/written-near-misses.ts"
import { nearMisses } from "#harness/dev/strength/near-misses.ts"

const list = (): void => {
  const all = allEvidence()
  const names = allowanceNames()
  const aliases = exemptionAliases()
  const written = writtenNearMisses()
  let lacking = 0
  for (const name of names) {
    const { kind = "none", property = "", source = "" } = all.find(({ allowance }) => allowance === name) ?? {}
    if (kind === "none") lacking++
    console.log(`${name.padEnd(38)}${kind.padEnd(6)}${source}${property && `, in ${property}`}`)
    if (aliases.has(name)) console.log(`${"".padEnd(38)}alias of ${aliases.get(name)}`)
    for (const { behaviour } of nearMisses.filter(({ allowance }) => allowance === name)) {
      console.log(`${"".padEnd(38)}near miss: ${behaviour}`)
    }
    for (const { file } of written.filter(({ allowance }) => allowance === name)) {
      console.log(`${"".padEnd(38)}near miss in ${file}`)
    }
  }
  const exemptions = exemptionNames().length
  const counts = `${exemptions - aliases.size} exemptions, ${aliases.size} aliases`
  console.log(`\n${counts} and ${names.length - exemptions} known defects; ${lacking} have no evidence`)
}

const sourceOf = (source: string): Source => {
  if (writtenInputs().some(({ name }) => name === source)) return { kind: "input", source }
  return { kind: existsSync(source) ? "file" : "case", source }
}

const find = (given: ReadonlyArray<string>): void => {
  const valid = allEvidence().filter((evidence) => !isPlayed(evidence) || isShown(evidence))
  const wanted = new Set(allowanceNames().filter((name) => !valid.some(({ allowance }) => allowance === name)))
  const stored = [...writtenInputs().map(({ name }) => name), ...globSync("traces/{regressions,bugs}/*.json")]
  for (const source of given.length > 0 ? given : stored) {
    for (const evidence of wanted.size === 0 ? [] : evidenceIn(sourceOf(source))) {
      if (!wanted.has(evidence.allowance) || !isShown(evidence)) continue
      wanted.delete(evidence.allowance)
      storeEvidence(evidence)
      console.log(`${evidence.allowance}: ${source}`)
    }
  }
  console.log(`No evidence for: ${[...wanted].join(", ") || "none"}`)
}

const [flag, ...rest] = process.argv.slice(2)
if (flag === undefined) list()
else if (flag === "--find") find(rest)
else {
  console.error("usage: npm run measure -- allowances [--find [SOURCE…]]")
  process.exitCode = 64
}
