/** Simulates the scenario of a real run, and finds the objects that the simulator does not reproduce. */
import type { Parts } from "#impl/cluster/options.ts"
import { differences } from "#model/differences.ts"
import type { Difference } from "#model/differences/difference.ts"
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import { withSameTies } from "#harness/dev/differential/same-ties.ts"
import { extrasOf, lackedOf, type Mismatch } from "#harness/dev/real-runs/mismatches.ts"
import { containersPath, type Life, livesIn, startOf_ms, withoutItems } from "#harness/dev/real-runs/versions.ts"
import { readerOf } from "#harness/dev/stored-runs/play.ts"
import { Run } from "#harness/run.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { endsSteps, type Recording } from "#harness/search/real-runs/recording.ts"

export interface Compared {
  readonly name: string
  /** Empty if the simulator reproduces the object. */
  readonly mismatches: ReadonlyArray<Mismatch & { readonly row: string | undefined }>
}

/** A row of the table of differences whose situation a run has, and the objects in that situation. */
interface Situation {
  readonly row: Difference
  readonly lives: ReadonlyArray<Life>
}

interface Simulated {
  readonly lives: ReadonlyArray<Life>
  /** The beginning and the end of its steps. */
  readonly start_ms: number
  readonly end_ms: number
  readonly situations: ReadonlyArray<Situation>
}

const seeds_max = 12
/** A simulated run goes on for this long after its steps, because it may be behind the real one. */
const overtime_ms = 15_000
const events_max = 40_000

const situationsIn = (lines: ReadonlyArray<Line>, lives: ReadonlyArray<Life>): ReadonlyArray<Situation> =>
  differences.flatMap((row) => {
    const detect = row.detector?.()
    const uids = (detect === undefined ? [] : lines).flatMap((line) => {
      const found = detect!(line)
      return found === true ? [Reflect.get(line.event, "podUid") ?? line.entity] : found || []
    })
    return uids.length === 0 ? [] : { row, lives: lives.filter(({ uid }) => uids.includes(uid)) }
  })

/** `earlier` are the simulated runs so far. */
const simulate = (recording: Recording, earlier: ReadonlyArray<Simulated>, parts: Parts): Simulated => {
  const { lines: real, scenario } = recording
  const properties = [readerOf(["configmaps", "endpoints"])]
  const steps = [...scenario!.steps, { advance: `${overtime_ms}ms` }]
  const input = fastest(inputOfScenario({ ...scenario!, steps })!, properties)
  const lines: Array<Line> = []
  let isOver = false
  const listen = (line: Line): void => {
    isOver ||= endsSteps(line) || lines.length >= events_max
    if (!isOver) lines.push(line)
  }
  const options = { properties: [], waitsFor: [], listen, parts: { ...parts, scheduler: { best: withSameTies(real) } } }
  // The real components start later. A CronJob needs the steps at the same time of day.
  const lead_ms = earlier.length === 0 ? 0 : startOf_ms(real) - earlier[0]!.start_ms
  const topology = { ...input.topology, epoch_ms: (recording.input.topology.epoch_ms ?? epoch_ms) + lead_ms }
  using run = new Run({ ...input, topology, seed: input.seed + earlier.length }, options)
  while (!isOver && run.step()) {
    /* The run does the work. */
  }
  const last_ms = lines.at(-1)!.at_ms
  const lives = livesIn(lines, last_ms)
  return { lives, start_ms: startOf_ms(lines), end_ms: last_ms - overtime_ms, situations: situationsIn(lines, lives) }
}

/** True if the row has the field. Of its own resource, a situation concerns only its own objects. */
const explains = ({ lives, row }: Situation, { name, resource }: Life, path: string): boolean => {
  const alike = row.spreads ? [] : lives.filter((life) => life.resource === resource)
  const field = path === containersPath ? path : `${resource} ${withoutItems(path)}`
  const isConcerned = alike.length === 0 || alike.some((life) => life.name === name)
  return isConcerned && row.fields.some((one) => field.startsWith(withoutItems(one)))
}

/** The names of the rows that together explain each field of the mismatch, or undefined. */
const rowsFor = (situations: ReadonlyArray<Situation>, life: Life, { paths }: Mismatch): string | undefined => {
  const names = paths.map((path) => situations.find((situation) => explains(situation, life, path))?.row.name)
  return names.includes(undefined) ? undefined : [...new Set(names)].join(", ")
}

const compare = (
  real: Pick<Simulated, "lives" | "situations">,
  runs: ReadonlyArray<Simulated>
): ReadonlyArray<Compared> => {
  const situations = [real, ...runs].flatMap((run) => run.situations)
  const changed = [...real.lives, ...runs[0]!.lives].filter(({ hasChanged }) => hasChanged)
  return [...Map.groupBy(changed, ({ name }) => name)].flatMap(([name, [first]]) => {
    const named = (lives: ReadonlyArray<Life>): ReadonlyArray<Life> => lives.filter((life) => life.name === name)
    const namesakes = runs.map(({ end_ms, lives }) => ({ end_ms, lives: named(lives) }))
    const simulated = namesakes.flatMap(({ lives }) => lives)
    const all = named(real.lives).map((life) => lackedOf(life, simulated))
    // A version that only the simulator has counts against the first object of its name.
    const extras = extrasOf(named(real.lives), namesakes)
    if (extras.length > 0) all[0] = [...(all[0] ?? []), ...extras]
    const rowOf = (mismatch: Mismatch): string | undefined => rowsFor(situations, first!, mismatch)
    return all.map((mismatches) => ({ name, mismatches: mismatches.map((one) => ({ ...one, row: rowOf(one) })) }))
  })
}

/** Tries further seeds for as long as an object is not reproduced. `parts` can put a difference back. */
export const compareWithSimulator = (recording: Recording, parts: Parts = {}): ReadonlyArray<Compared> => {
  const lives = livesIn(recording.lines, recording.end_ms)
  const real = { lives, situations: situationsIn(recording.lines, lives) }
  const runs: Array<Simulated> = []
  for (;;) {
    runs.push(simulate(recording, runs, parts))
    const compared = compare(real, runs)
    if (runs.length === seeds_max || compared.every(({ mismatches }) => mismatches.length === 0)) return compared
  }
}
