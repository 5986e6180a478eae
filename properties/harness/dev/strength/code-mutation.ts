/**
 * Measures the strength of the properties. Stryker mutates one component's implementation, and the only tests are runs
 * of the cluster, checked by the properties and the charts (code-mutation/). It prints the score, also when
 * interrupted. reports/survivors-COMPONENT.txt lists the surviving mutants, and reports/mutation-COMPONENT.json has all
 * results. With --search it measures the generated runs instead of fixed inputs (code-mutation/search.ts),
 * and with --suites the suites (suites/mutants.ts).
 */
import { globSync, readFileSync } from "node:fs"
import { Stryker } from "@stryker-mutator/core"
import { reportName } from "#properties/harness/dev/strength/code-mutation/report-name.ts"
import { Results } from "#properties/harness/dev/strength/code-mutation/results.ts"
import { measureSearch, parseSearch, searchUsage } from "#properties/harness/dev/strength/code-mutation/search.ts"
import { measureSuites, parseSuites, suitesUsage } from "#properties/harness/dev/strength/suites/mutants.ts"
import { measureVectors } from "#properties/harness/dev/strength/code-mutation/vectors.ts"

interface Arguments {
  readonly component: string
  readonly files: ReadonlyArray<string>
  readonly sample: number
  readonly jobs: number
  readonly again: boolean
}

const isCode = (file: string): boolean => !file.endsWith(".test.ts")
const filesOf = (component: string): ReadonlyArray<string> =>
  globSync([".ts", "/**/*.ts"].map((rest) => `impl/{,controllers/}${component}${rest}`)).filter(isCode).toSorted()

const exitWithUsage = (reason: string): never => {
  const components = globSync("impl/{,controllers/}*.ts").filter(isCode)
    .map((file) => file.replace(/^impl\/(controllers\/)?/, "").slice(0, -3)).toSorted().join(", ")
  console.error(`mutate: ${reason}\nusage: npm run mutate -- COMPONENT [--sample N] [--again] [--jobs N]\n` +
    "  --again     only the mutants of the last run, or sample, that survived, or were not reached\n" +
    "  --sample N  only the mutants on every N-th line: a quick estimate\n" +
    `  --jobs N    processes (default: 2)\nCOMPONENT is one of ${components}, or a file of one, as in kubelet/images`)
  console.error(`or: ${searchUsage}\nor: ${suitesUsage}\nor: npm run mutate -- --vectors [--seed N] [--mutants N]`)
  process.exit(64)
}

const parseArguments = (words: ReadonlyArray<string>): Arguments => {
  const numbers = { "--sample": 1, "--jobs": 2 }
  let component: string | undefined
  let again = false
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!
    if (word === "--sample" || word === "--jobs") {
      numbers[word] = Number(words[++i])
      if (!Number.isInteger(numbers[word])
        || numbers[word] < 1) exitWithUsage(`${word} takes a whole number of at least 1`)
    } else if (word === "--again") again = true
    else if (word.startsWith("-") || component !== undefined) exitWithUsage(`"${word}" was not expected`)
    else component = word
  }
  if (component === undefined) return exitWithUsage("which component?")
  const files = filesOf(component)
  if (files.length === 0) exitWithUsage(`there is no component "${component}"`)
  return { component, files, sample: numbers["--sample"], jobs: numbers["--jobs"], again }
}

/** Whole files, or every `sample`-th line of them: always the same lines. */
const rangesOf = ({ files, sample }: Arguments): ReadonlyArray<string> => sample === 1
  ? files : files.flatMap((file) => {
  const count = readFileSync(file, "utf8").split("\n").length
  return Array.from({ length: Math.floor(count / sample) }, (_, i) => `${file}:${(i + 1) * sample}-${(i + 1) * sample}`)
})

const planBy = <Plan>(parse: (args: Array<string>) => Plan): Plan => {
  try {
    return parse(process.argv.slice(2))
  } catch (error) {
    return exitWithUsage((error as Error).message)
  }
}
if (process.argv.includes("--vectors")) {
  await measureVectors(process.argv.slice(2), console.log)
  process.exit(0)
}
if (process.argv.includes("--search")) {
  await measureSearch(planBy(parseSearch), console.log)
  process.exit(0)
}
if (process.argv.includes("--suites")) {
  await measureSuites(planBy(parseSuites), console.log)
  process.exit(0)
}

const given = parseArguments(process.argv.slice(2))
const results = new Results(`reports/mutation-${reportName(given.component)}.json`, given.files, given.sample)
const cannotResume = given.again ? results.goOn() : undefined
if (cannotResume !== undefined) exitWithUsage(cannotResume)
// This command measures the properties, so no input that could kill a mutant is left out.
process.env["PLIMSOLL_INPUTS_PER_MUTANT"] ??= "all"
process.env["PLIMSOLL_MUTATE"] = given.component
process.env["PLIMSOLL_MUTATE_DONE"] = [...results.statuses.keys()].join(",")
const { tally } = await import("#properties/harness/dev/strength/code-mutation/tally.ts")
const printScore = (how: string): void => {
  results.save()
  console.log(`${tally.score(given.component)}${given.sample === 1 ? "" : `, 1 line in ${given.sample}`}${how}`)
  console.log(`survivors: reports/survivors-${reportName(given.component)}.txt`)
}
tally.keepIn(results)
process.once("SIGINT", () => printScore(", interrupted"))
await new Stryker({
  configFile: "stryker.config.js",
  mutate: [...rangesOf(given)],
  appendPlugins: ["./properties/harness/dev/strength/code-mutation/tally.ts"],
  concurrency: given.jobs,
  reporters: ["tally", "progress-append-only"]
}).runMutationTest()
printScore("")
