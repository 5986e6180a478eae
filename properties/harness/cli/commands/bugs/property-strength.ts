/** `bugs --properties`: measures which planted bugs a user's properties find. */
import type { Property } from "#properties/framework/property.ts"
import type { Bug } from "#harness/bugs/bug.ts"
import { canReach } from "#harness/bugs/reach.ts"
import { type Searched, searcherOf, type Task } from "#harness/cli/commands/bugs/property-search.ts"
import { plural, sumOf } from "#harness/counts.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import { withWorkers } from "#harness/processes/task-workers.ts"
import { commandText } from "#harness/report/command-text.ts"
import { Progress } from "#harness/report/progress.ts"
import { playAll } from "#harness/search/loop.ts"
import { exitCodes } from "#harness/report/outcome.ts"

export interface StrengthOptions {
  readonly file: string
  readonly seed: number
  /** The runs under each bug. */
  readonly runs: number
  readonly jobs: number
  /** True if the user has named the bugs. Each is then searched, whatever the properties read. */
  readonly isNamed: boolean
  readonly json: boolean
  /** Returns the signal with which the user stops the measurement. */
  readonly stop: () => AbortSignal
}

interface OfProperty {
  readonly id: string
  /** The ids of the bugs that it finds. */
  readonly finds: ReadonlyArray<string>
  /** The message of its violation in a run without a bug. It then finds none. */
  readonly violatedWithoutBug?: string | undefined
  /** False if its premise was true in no run. */
  readonly isExercised: boolean
}

interface Strength {
  readonly runs: number
  readonly properties: ReadonlyArray<OfProperty>
  /** The ids of the bugs that were searched, and that no property finds. */
  readonly notFound: ReadonlyArray<string>
  /** The ids of the bugs that cannot change what a property that counts reads. */
  readonly notSearched: ReadonlyArray<string>
  /** Present if the measurement ended early: why, and the ids of the bugs whose search did not finish. */
  readonly unfinished?: { readonly reason: string; readonly bugs: ReadonlyArray<string> }
}

/** The search without a bug has this many times the runs, because a false property would find any bug. */
const healthyFactor = 10

type Result = Searched & Pick<Task, "bug">

interface Measured {
  /** Those of the searches that have finished. */
  readonly results: ReadonlyArray<Result>
  readonly unfinished?: Strength["unfinished"]
}

const searchAll = (
  properties: ReadonlyArray<Property>,
  bugs: ReadonlyArray<Bug>,
  { file, isNamed, jobs, runs, seed, stop }: StrengthOptions
): Promise<Measured> => {
  const setup = { file, seed }
  const progress = new Progress()
  const lost = new AbortController()
  const stopped = stop()
  const signal = AbortSignal.any([stopped, lost.signal])
  const onLost = (reason: string): void => lost.abort(reason)
  return withWorkers({ name: "bugs", setup, jobs, onLost, playHere: searcherOf(setup) }, async (play) => {
    progress.update(0, "searching without a bug")
    const healthy = await play({ ids: properties.map(({ id }) => id), runs: healthyFactor * runs }, signal)
    const standing = properties.filter(({ id }) => !healthy.violations.some(({ property }) => property === id))
    const tasks = bugs
      .map((bug) => {
        const ids = standing.filter((property) => isNamed || canReach(property, bug)).map(({ id }) => id)
        return { bug: bug.id, ids, runs }
      })
      .filter(({ ids }) => ids.length > 0)
    const results: Array<Result> = [healthy]
    const source = {
      play: async (task: Task, abandoned: AbortSignal): Promise<void> => {
        const searched = await play(task, abandoned)
        if (!abandoned.aborted) results.push({ ...task, ...searched })
      },
      learn: (_: void, task: (typeof tasks)[number]): void =>
        progress.update((tasks.indexOf(task) + 1) / tasks.length, `searched under ${task.bug}`)
    }
    await playAll(tasks, source, { jobs, signal })
    progress.clear()
    const order = tasks.map(({ bug }) => bug)
    results.sort((a, b) => order.indexOf(a.bug ?? "") - order.indexOf(b.bug ?? ""))
    if (!signal.aborted) return { results }
    // Ctrl-C also ends a worker that is still starting.
    const reason = stopped.aborted ? "the measurement was stopped" : String(lost.signal.reason)
    return { results, unfinished: { reason, bugs: order.filter((id) => results.every(({ bug }) => bug !== id)) } }
  })
}

const strengthOf = (
  properties: ReadonlyArray<Property>,
  bugs: ReadonlyArray<Bug>,
  { results, unfinished }: Measured
): Strength => {
  const ofProperties = properties.map(({ id }): OfProperty => {
    const violations = results.flatMap(({ bug, violations: all }) =>
      all.filter(({ property }) => property === id).map((violation) => ({ ...violation, bug }))
    )
    const violatedWithoutBug = violations.find(({ needsBug }) => !needsBug)?.message
    const finds = violatedWithoutBug === undefined ? violations.map(({ bug }) => bug!) : []
    const isExercised = violations.length > 0 || results.some(({ exercised }) => exercised.includes(id))
    return { id, finds, violatedWithoutBug, isExercised }
  })
  const found = new Set(ofProperties.flatMap(({ finds }) => finds))
  const searched = new Set(results.map(({ bug }) => bug))
  const ids = bugs.map(({ id }) => id)
  return {
    runs: sumOf(results, ({ runs }) => runs),
    properties: ofProperties,
    notFound: ids.filter((id) => searched.has(id) && !found.has(id)),
    notSearched: ids.filter((id) => !searched.has(id) && unfinished?.bugs.includes(id) !== true),
    ...(unfinished && { unfinished })
  }
}

const propertyText = ({ finds, isExercised, violatedWithoutBug }: OfProperty): string => {
  if (violatedWithoutBug !== undefined) return `is violated without any bug, and does not count: ${violatedWithoutBug}`
  if (finds.length > 0) return `finds ${finds.join(", ")}`
  return isExercised ? "finds no bug" : "finds no bug: its premise was never true"
}

const strengthText = (strength: Strength, bugs: ReadonlyArray<Bug>, { file, runs, seed }: StrengthOptions): string => {
  const { notFound, notSearched, properties, unfinished } = strength
  const found = new Set(properties.flatMap(({ finds }) => finds))
  const width = Math.max(...bugs.map(({ id }) => id.length)) + 2
  const section = (title: string, ids: Iterable<string>): ReadonlyArray<string> => {
    const wanted = new Set(ids)
    const rows = bugs.filter(({ id }) => wanted.has(id)).map(({ id, mechanism }) => `  ${id.padEnd(width)}${mechanism}`)
    return rows.length === 0 ? [] : [title, ...rows, ""]
  }
  const finder = properties.find(({ finds }) => finds.length > 0)
  const command = finder && commandText(["check"], { bug: finder.finds[0], properties: file, only: finder.id, seed })
  const others = `${plural(notSearched.length, "other bug")} cannot change what the properties that count read.`
  return [
    ...section("Not found:", notFound),
    ...section("Found:", found),
    ...properties.map((property) => `${property.id} ${propertyText(property)}`),
    "",
    `The properties find ${found.size} of ${plural(found.size + notFound.length, "planted bug")}, ` +
      `in at most ${plural(runs, "run")} under each.`,
    ...(notSearched.length === 0 ? [] : [others]),
    ...(command === undefined ? [] : [`For a counterexample: ${command}`]),
    ...(unfinished === undefined
      ? []
      : ["", `inconclusive: ${unfinished.reason}, and left ${plural(unfinished.bugs.length, "bug")} unsearched`])
  ].join("\n")
}

/** Returns the exit code, which is 1 if a property is violated without a bug. Throws BadInput. */
export const measureProperties = async (bugs: ReadonlyArray<Bug>, options: StrengthOptions): Promise<number> => {
  const { properties: all = [] } = await loadChoice({ properties: options.file })
  const properties = all.filter(({ kind }) => kind !== "sometimes")
  if (properties.length === 0) {
    throw new BadInput({ message: `${options.file} has only "sometimes" properties, which no bug can violate` })
  }
  const strength = strengthOf(properties, bugs, await searchAll(properties, bugs, options))
  console.log(options.json ? JSON.stringify(strength) : strengthText(strength, bugs, options))
  if (strength.properties.some(({ violatedWithoutBug }) => violatedWithoutBug !== undefined)) return exitCodes.safety
  return strength.unfinished === undefined ? exitCodes.held : exitCodes.unknown
}
