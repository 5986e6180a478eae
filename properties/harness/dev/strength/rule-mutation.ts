/** npm run measure -- rule-mutants functions|conditions: counts the wrong rules that the built-in scopes notice. */
import { loadBrokenFunctions } from "#harness/dev/strength/rule-mutation/broken-functions.ts"

const kind = process.argv.slice(2).join(" ")
if (kind !== "functions" && kind !== "conditions") {
  console.error("usage: npm run measure -- rule-mutants functions|conditions")
  process.exit(64)
}

if (kind === "functions") loadBrokenFunctions()
const { conditionTrials, functionTrials } = await import("#harness/dev/strength/rule-mutation/trials.ts")

const counts = { counterexample: 0, unnoticed: 0, unreached: 0 }
for (const { mutant, outcome, violated } of kind === "functions" ? functionTrials() : conditionTrials()) {
  counts[outcome]++
  console.log(`${mutant.padEnd(56)} ${violated ?? outcome}`)
}
const { counterexample, unnoticed, unreached } = counts
const total = counterexample + unnoticed + unreached
console.log(
  `${counterexample} of ${total} ${kind} give a counterexample; ${unnoticed} unnoticed, ${unreached} unreached`
)
