/** Converts the times of a saved failure to event triggers, so that it survives changes to the simulator's timing. */
import { judging } from "#harness/options/checks.ts"
import { BadInput, probeFile, writeText } from "#harness/report/outcome.ts"
import { readStored, runInputOf, type SavedInput } from "#harness/saved/stored.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"
import { aim, type Aimed, type Reproduces } from "#harness/shrink/to-event-triggers.ts"
import { narrowed } from "#harness/shrink/counterexample.ts"
import { partsOf } from "#harness/bugs/catalogue.ts"
import {
  encodeRegression, regressionFormat, ExpectedEvents, type Regression, type ExpectedEvent
} from "#traces/regression.ts"

export interface AimFlags {
  readonly file: string
  readonly to: string
  readonly seconds: number
  readonly json: boolean
}

const savedInputOf = (file: string): SavedInput => {
  const stored = readStored(file)
  if (!("header" in stored)) return stored
  const { broke, bug, input, shrunk, why } = stored.header
  if (broke === undefined || input === undefined) {
    throw new BadInput({ message: `${file} is not the trace of a simulated run with a violation` })
  }
  const { id, invariants, kind } = broke
  return { plimsoll: bug === undefined ? "regression" : "bug", format: regressionFormat, why, found: why,
    broke: { kind, id, invariants }, ...(shrunk === undefined ? {} : { shrunk }), reaches: [], input,
    ...(bug === undefined ? {} : { bug }) }
}

interface Converted extends Aimed {
  readonly reaches: ReadonlyArray<ExpectedEvent>
}

const convert = (saved: SavedInput, { file, seconds }: AimFlags): Converted => {
  const { broke, bug, reaches } = saved
  const { options } = judging(bug === undefined ? undefined : partsOf(bug))
  const violates: Reproduces = (input) => run(input, narrowed(options, broke)).broken?.id === broke.id
  const reachesAll: Reproduces = (input) => {
    const expectedEvents = new ExpectedEvents(reaches)
    const { broken } = run(input, { ...options, record: (line) => expectedEvents.onEvent(line) })
    return broken === undefined && expectedEvents.missing === undefined
  }
  const reproduces = reaches.length === 0 ? violates : reachesAll
  const original = runInputOf(saved.input, file)
  if (!reproduces(original)) throw new BadInput({ message: `${file}: its input does not reproduce the failure` })
  const end_ms = performance.now() + seconds * 1000
  const aimed = aim(original, reproduces, options, () => performance.now() >= end_ms)
  if (reaches.length > 0 || bug !== undefined) return { ...aimed, reaches }
  // A first version of `reaches`, for the author to improve: the events that trigger the operations and faults.
  const triggers: Array<ExpectedEvent> = []
  run(aimed.input, { ...narrowed(options, broke), record: ({ event }) => {
    const upon = event.type === "fault.injected" ? event.fault.upon
      : event.type === "operation.invoked" ? event.operation.upon : undefined
    if (upon === undefined) return
    const { actor, event: type, of } = upon
    triggers.push({ actor, ...(of === undefined ? {} : { of }), event: { type } })
  } })
  return { ...aimed, reaches: triggers }
}

const shrunkTo = ({ shrunk }: Regression, { operations, faults, choices }: RunInput): Pick<Regression, "shrunk"> =>
  shrunk === undefined ? {} : { shrunk: { operations: [shrunk.operations[0], operations.length],
    faults: [shrunk.faults[0], faults.length], choices: [shrunk.choices[0], choices.length] } }

/** Returns the exit code. */
export const aimInput = (flags: AimFlags): number => {
  const { file, json, to } = flags
  const saved = savedInputOf(file)
  probeFile(to)
  const { after, before, input, reaches, seeds } = convert(saved, flags)
  writeText(to, encodeRegression({ ...saved, ...shrunkTo(saved, input), reaches, input }))
  if (json) console.log(JSON.stringify({ file: to, seeds, before, after }))
  else {
    console.log(`Wrote ${to}. It reproduces under ${after} of ${seeds} other seeds; the original did under ${before}.`)
    if (saved.bug === undefined && saved.reaches.length === 0) {
      console.log("Edit the file: describe the defect in \"why\", and list the events that show it in \"reaches\".")
    }
  }
  return 0
}
