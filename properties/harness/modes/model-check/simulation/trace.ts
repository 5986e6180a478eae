/** Writes the trace and the page of a simulated run of a scope. */
import { refOf } from "#properties/framework/object-ref.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { headerOf } from "#harness/options/checks.ts"
import { writeText } from "#harness/report/outcome.ts"
import { type OutputDirectory, writtenIfPossible } from "#harness/report/output-directory.ts"
import type { Finding } from "#harness/report/report.ts"
import { writePageBeside } from "#harness/report/write-pages.ts"
import { claimKindOf } from "#harness/modes/model-check/rule-scopes.ts"
import type { NarratedStep } from "#harness/modes/model-check/simulation/narration.ts"
import type { Simulation } from "#harness/modes/model-check/simulation/simulation.ts"
import { make as makeRecorder } from "#traces/recorder.ts"

/** The run's violation under this id, if it has one. */
export const brokenIn = ({ lines, monitor, violating }: Simulation, id: string): Broken | undefined => {
  if (monitor.violation === undefined) return undefined
  const { problem, property } = monitor.violation
  const { says } = property
  const object = violating && refOf(violating.object)
  return {
    kind: claimKindOf(property) === "leadsTo" ? "liveness" : "safety",
    id,
    says,
    invariants: [],
    objects: object === undefined ? [] : [{ ...object, kind: object.kind.split(".")[0]! }],
    expected: says,
    found: problem,
    message: problem,
    at_ms: lines.at(-1)!.at_ms,
    ...(violating && { line: violating.line })
  }
}

interface Origin {
  /** The id of the violation, which names the files. */
  readonly id: string
  /** The user's module. */
  readonly module: string
  /** How the run came about. */
  readonly why: string
}

/** The trace has no input, because the run depends on the scope's code. */
export const traceOfRun = (
  simulation: Simulation,
  { id, module, why }: Origin,
  steps: ReadonlyArray<NarratedStep> = simulation.narration.steps
): string => {
  const { generated, input, lines, scope } = simulation
  const recorder = makeRecorder()
  for (const line of lines) recorder.line(line)
  const { input: _, ...header } = headerOf(input, brokenIn(simulation, id), { why, module })
  return recorder.trace({ ...header, design: { steps, scope: scope.name, ...(generated && { run: generated }) } })
}

export const writeRun = (
  simulation: Simulation,
  origin: Origin & { readonly out: OutputDirectory },
  steps?: ReadonlyArray<NarratedStep>
): Pick<Finding, "page" | "trace"> => {
  const file = origin.out.pathsFor(origin.id).trace
  const trace = writtenIfPossible(file, () => writeText(file, traceOfRun(simulation, origin, steps)))
  return { trace, page: trace && writePageBeside(trace).page }
}
