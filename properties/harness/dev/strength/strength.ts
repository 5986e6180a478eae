/** `npm run measure -- strength`: how many planted bugs and mutants of impl/ one campaign finds. */
import "#harness/run/v8.ts"
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { parseArgs } from "node:util"
import type { Examiner, Played } from "#harness/dev/strength/campaign/healthy-campaign.ts"
import type { MutantResult } from "#harness/dev/strength/code-mutation/mutants.ts"
import { loadSample, spare } from "#harness/dev/strength/code-mutation/sample.ts"
import { isStatic, takeHits } from "#harness/dev/strength/code-mutation/switches.ts"

const usage = `usage: npm run measure -- strength [--bugs] [--mutants N] [--seed N] [--minutes N]
  [--part PART] [--only TEXT]…
  --bugs       measures the planted bugs
  --mutants N  measures this many of Stryker's mutants, drawn from impl/ without sim/ and http/
  --seed N     draws the mutants and generates the runs (default: 1)
  --minutes N  the CPU time of the campaign, without the repetitions (default: 6)
  --part PART  splits the measurement of mutants: first "campaign", then "suites" with the same flags
  --only TEXT  only the bug with this id, or the mutants of the sample at this FILE:LINE`

const exitWithUsage = (reason: string): never => {
  console.error(`strength: ${reason}\n${usage}`)
  process.exit(64)
}

const flagsOf = () => {
  const options = {
    bugs: { type: "boolean", default: false },
    mutants: { type: "string" },
    seed: { type: "string", default: "1" },
    minutes: { type: "string", default: "6" },
    part: { type: "string" },
    only: { type: "string", multiple: true }
  } as const
  try {
    return parseArgs({ options }).values
  } catch (error) {
    return exitWithUsage((error as Error).message)
  }
}

const flags = flagsOf()
const numberOf = (flag: "minutes" | "mutants" | "seed"): number =>
  /^[1-9]\d*$/.test(flags[flag]!) ? Number(flags[flag]) : exitWithUsage(`--${flag} takes a whole number of at least 1`)
if (!flags.bugs && flags.mutants === undefined) exitWithUsage("give --bugs, --mutants, or both")
if (![undefined, "campaign", "suites"].includes(flags.part)) exitWithUsage("--part takes campaign or suites")
const plan = { seed: numberOf("seed"), length_s: 60 * numberOf("minutes") }
const count = flags.mutants === undefined ? 0 : numberOf("mutants")
const isChosen = (text: string): boolean => flags.only?.some((only) => `${text}:`.includes(`${only}:`)) ?? true

const drawn = count === 0 ? [] : await loadSample(new Map([["impl", "!(sim|http)"]]), plan.seed, 2 * count + spare)
// These import the simulator, so the sample must have been loaded before.
const { playCampaign } = await import("#harness/dev/strength/campaign/healthy-campaign.ts")
const { PlantedBugs, summaryOf } = await import("#harness/dev/strength/campaign/planted-bugs.ts")
const { Mutants, scoreOf } = await import("#harness/dev/strength/code-mutation/mutants.ts")
const { playSuites } = await import("#harness/dev/strength/code-mutation/runs.ts")
const { bugs } = await import("#harness/bugs/catalogue.ts")

const fileOf = (part: string): string => `reports/strength-${plan.seed}-${part}.json`
const save = (part: string, results: object): void =>
  writeFileSync(fileOf(part), JSON.stringify({ plan, ...results }, undefined, 2))
mkdirSync("reports", { recursive: true })

const afterCampaign = (): ReadonlyArray<MutantResult> =>
  existsSync(fileOf("campaign"))
    ? (JSON.parse(readFileSync(fileOf("campaign"), "utf8")) as { mutants: ReadonlyArray<MutantResult> }).mutants
    : exitWithUsage(`${fileOf("campaign")} does not exist: run --part campaign first`)

const sample = flags.part === "suites" ? afterCampaign() : drawn.filter(({ id }) => !isStatic(id)).slice(0, count)
const mutants = new Mutants(
  sample.filter(({ description }) => isChosen(description)),
  60
)

const finish = (part: string, played: Played, results: object): void => {
  save(part, { ...results, played })
  for (const { name, violated } of played.alarms) console.log(`Without a defect, ${name} violates ${violated}`)
  console.log(`Results: ${fileOf(part)}`)
}

if (flags.part !== "suites") {
  const planted = new PlantedBugs(flags.bugs ? bugs.filter(({ id }) => isChosen(id)) : [], plan)
  const results = (): object => ({ bugs: planted.results, mutants: mutants.results })
  const afterEach: Examiner = {
    observer: {},
    examine: ({ used_s }) => {
      // The repetitions with planted bugs must not count as hits of the next run.
      takeHits()
      // An interrupted measurement leaves its results so far.
      save("campaign", { ...results(), used_s })
    }
  }
  finish("campaign", await playCampaign(plan, [mutants, planted, afterEach]), results())
  if (flags.bugs) console.log(summaryOf(planted.results, plan))
}
if (count > 0 && flags.part !== "campaign") finish("suites", playSuites(mutants), { mutants: mutants.results })
if (count > 0) console.log(scoreOf(mutants.results))
