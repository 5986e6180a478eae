/** `npm run case -- ID [TRACE]`: plays one case of a suite on the simulator, and writes its trace. */
import { mkdirSync, writeFileSync } from "node:fs"
import { dirname } from "node:path"
import { checksFromOutside } from "#harness/dev/strength/simulated-suite.ts"
import { errorCode } from "#harness/files/bad-input.ts"
import { record } from "#harness/options/checks.ts"
import { casesIn, currentId, suites } from "#properties/cases/suites.ts"
import { inputOf } from "#harness/suite/input.ts"
import { judgeRun, noProgress, noteProgress } from "#harness/suite/results.ts"

// A reader such as `head` may close the pipe early.
process.stdout.on("error", (error) => {
  if (errorCode(error) !== "EPIPE") throw error
})

const [wanted = "", trace = "plimsoll-out/case.ndjson"] = process.argv.slice(2)
const all = suites.flatMap(casesIn)
const one = all.find(({ id, name }) => id === currentId(wanted) || name === wanted)
if (one === undefined) {
  const similar = wanted === "" ? [] : all.filter(({ id, name }) => `${id} ${name}`.includes(wanted))
  process.stderr.write(`case: no case has the id or the name "${wanted}"\nusage: npm run case -- ID [TRACE]\n`)
  for (const { id, name } of similar.slice(0, 20)) process.stderr.write(`  ${id}  ${name}\n`)
  process.exit(64)
}

const progress = noProgress()
const options = { ...checksFromOutside(one.component), listen: noteProgress.bind(undefined, progress) }
const { result, text } = record(inputOf([one], 1), options, { why: one.name })
mkdirSync(dirname(trace), { recursive: true })
writeFileSync(trace, text)

const violations = result.broken === undefined ? [] : [result.broken]
const outcome = new Map(judgeRun([one], { violations, undecided: result.undecided, progress }).results).get(one)!
process.stdout.write(`${one.id} ${outcome.status}: ${one.name}\n`)
if (outcome.status === "failed") process.stdout.write(`${outcome.broken.id}: ${outcome.broken.message}\n`)
if (outcome.status === "skipped") process.stdout.write(`${outcome.reason}\n`)
process.stdout.write(`npx plimsoll show ${trace}\n`)
process.exitCode = outcome.status === "passed" ? 0 : 1
