/** plimsoll bugs: lists the planted bugs, or measures whether the harness finds them. This file has the flags. */
import { availableParallelism } from "node:os"
import { Effect, Option } from "effect"
import { Command, Flag } from "effect/cli"
import { BadInput, ExitWith, readText, writeText } from "#harness/report/outcome.ts"
import { lazyStopSignal } from "#harness/processes/signals.ts"

const toggle = (name: string, description: string) =>
  Flag.Boolean(name).pipe(Flag.withDescription(`${description} (default: off)`), Flag.withDefault(false))

const runsPerBug = 10

const flags = {
  list: toggle("list", "List the planted bugs with their mechanism and source, without searching"),
  only: Flag.String("only").pipe(Flag.optional,
    Flag.withDescription("Comma-separated bug ids, or components with --classes and --generic (default: all)")),
  properties: Flag.String("properties").pipe(Flag.optional,
    Flag.withDescription("Module of your own properties: search for their violations under each bug instead")),
  runs: Flag.Int("runs").pipe(Flag.optional,
    Flag.withDescription(`With --properties, the number of runs under each bug (default: ${runsPerBug})`)),
  seed: Flag.Int("seed").pipe(Flag.withDescription("Seed of the search (default: 1)"), Flag.withDefault(1)),
  findSeconds: Flag.Finite("find-seconds").pipe(Flag.withDefault(120),
    Flag.withDescription("CPU time for finding each bug, summed over all processes, in seconds (default: 120)")),
  shrinkSeconds: Flag.Finite("shrink-seconds").pipe(Flag.withDefault(120),
    Flag.withDescription("Time for shrinking each counterexample, in seconds; 0 skips it (default: 120)")),
  out: Flag.String("out").pipe(Flag.withDefault("plimsoll-out"),
    Flag.withDescription("Directory for the traces and shrunk inputs (default: plimsoll-out)")),
  markdown: Flag.String("markdown").pipe(Flag.optional,
    Flag.withDescription("Markdown file whose tables receive the results, such as traces/bugs/README.md")),
  keep: toggle("keep", "Update the regressions, descriptions and ids in --markdown FILE, without searching"),
  classes: toggle("classes", "Use one defect of each of Sieve's classes per controller instead of the planted bugs"),
  fromOutside: toggle("from-outside",
    "Run the bugs of the scheduler and the controllers on their saved inputs, checked as an external process is"),
  generic: toggle("generic", "Plant each generic defect in each component, and list which ones its suite catches"),
  hint: toggle("hint", "Search each bug only in runs about its component, instead of with a default campaign"),
  together: toggle("together", "Plant all bugs that replace different parts at once, which is faster"),
  jobs: Flag.Int("jobs").pipe(Flag.withDescription("Number of processes (default: one per core)"), Flag.optional),
  share: Flag.String("share").pipe(
    Flag.withDescription("Search one shard, FIRST/EVERY, as a worker process"), Flag.withHidden, Flag.optional),
  healthy: Flag.Int("healthy").pipe(
    Flag.withDescription("Number of runs to repeat with no bug planted"), Flag.withHidden, Flag.optional),
  json: toggle("json", "Print one JSON document")
}
type Given = Command.Command.Config.Infer<typeof flags>

const validate = (given: Given): void => {
  const { classes, findSeconds, fromOutside, hint, jobs, keep, list, markdown, shrinkSeconds, together } = given
  const mistakes: ReadonlyArray<readonly [boolean, string]> = [
    [keep && Option.isNone(markdown), "--keep needs --markdown FILE, the file to update"],
    [list && Option.isSome(markdown), "--list writes no file; remove --markdown"],
    [hint && (together || classes), `--hint and ${together ? "--together" : "--classes"} cannot be combined`],
    [fromOutside && (classes || hint || together || Option.isSome(markdown)),
      "--from-outside does not search; remove --classes, --hint, --together and --markdown"],
    [given.generic && (classes || fromOutside || hint || together || list || Option.isSome(markdown)),
      "--generic plays the suites; remove --classes, --from-outside, --hint, --together, --list and --markdown"],
    [Option.isSome(given.properties) && (classes || fromOutside || given.generic || hint || together || list
      || Option.isSome(markdown)),
      "--properties has its own search; remove --classes, --from-outside, --generic, --hint, --together, --list and "
        + "--markdown"],
    [Option.isSome(given.runs) && Option.isNone(given.properties), "--runs needs --properties FILE"],
    [Option.exists(given.runs, (n) => n < 1), `--runs ${Option.getOrUndefined(given.runs)}: must be at least 1`],
    [Option.exists(jobs, (n) => n < 1), `--jobs ${Option.getOrUndefined(jobs)}: must be at least 1`],
    [findSeconds < 0, `--find-seconds ${findSeconds}: must not be negative`],
    [shrinkSeconds < 0, `--shrink-seconds ${shrinkSeconds}: must not be negative`]
  ]
  const message = mistakes.find(([isMade]) => isMade)?.[1]
  if (message !== undefined) throw new BadInput({ message })
}

const refresh = async (file: string, json: boolean): Promise<void> => {
  const before = readText(file)
  const { refreshed } = await import("#harness/cli/commands/bugs/tables.ts")
  const after = refreshed(before, file)
  const isChanged = after !== before
  if (isChanged) writeText(file, after)
  console.log(json ? JSON.stringify({ file, isChanged }) : `${file} ${isChanged ? "was updated" : "is up to date"}`)
}

/** Runs the mode that the flags select. Returns false if a search missed a bug. It may reject with ExitWith. */
const run = async (given: Given, stop: () => AbortSignal): Promise<boolean> => {
  validate(given)
  const options = {
    ...given, markdown: Option.getOrUndefined(given.markdown), jobs: Option.getOrElse(given.jobs, availableParallelism),
    only: Option.getOrUndefined(given.only)?.split(",").map((name) => name.trim())
  }
  if (given.keep) {
    await refresh(options.markdown!, given.json)
  } else if (given.generic) {
    return (await import("#harness/cli/commands/bugs/generic.ts")).measureGenericDefects(options)
  } else if (given.classes) {
    const { listClasses, searchClasses } = await import("#harness/cli/commands/bugs/classes.ts")
    if (!given.list) return searchClasses(options)
    listClasses(options)
  } else {
    const { listBugs, searchBugs, selectedBugs } = await import("#harness/cli/commands/bugs/planted-bugs.ts")
    const chosen = selectedBugs(options.only)
    if (Option.isSome(given.properties)) {
      const { measureProperties } = await import("#harness/cli/commands/bugs/property-strength.ts")
      const runs = Option.getOrElse(given.runs, () => runsPerBug)
      const code = await measureProperties(chosen,
        { ...options, file: given.properties.value, runs, isNamed: options.only !== undefined, stop })
      if (code !== 0) throw new ExitWith({ code })
      return true
    }
    if (given.fromOutside) {
      const { measureFromOutside, replaceableBugs } =
        await import("#harness/cli/commands/bugs/from-outside.ts")
      const replaceable = replaceableBugs(chosen, options.only !== undefined)
      if (!given.list) return measureFromOutside(replaceable, given.json)
      listBugs(replaceable, given.json)
    } else if (given.list) listBugs(chosen, given.json)
    else if (Option.isNone(given.share)) return searchBugs(chosen, options)
    else {
      const { work } = await import("#harness/cli/commands/bugs/search-workers.ts")
      await work(chosen[0]!, options, given.share.value, Option.getOrUndefined(given.healthy))
    }
  }
  return true
}

export const bugs = Command.make("bugs", flags, (given) => Effect.gen(function*() {
  const stop = yield* lazyStopSignal
  const isComplete = yield* Effect.tryPromise({ try: () => run(given, stop), catch: (error) => error })
  if (!isComplete) return yield* new ExitWith({ code: 1 })
}).pipe(Effect.scoped)).pipe(
  Command.withDescription("List the planted bugs, or measure whether random runs or your properties find them"))
