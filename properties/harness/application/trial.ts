/** Runs an input with a script, and describes what happened in terms of the application. */
import type { Line } from "#model/events.ts"
import type { RequirementName, Warning } from "#model/events/steps.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { problemsOf } from "#properties/application.ts"
import { Availability, type Replicas, type Requests } from "#properties/application/availability.ts"
import { type Problem, slicesOf } from "#properties/application/problems.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { scriptChecks } from "#properties/harness/application/checks.ts"
import type { CaseCounts } from "#properties/harness/check/cases.ts"
import { internalFailure } from "#properties/harness/check/internal-failures.ts"
import type { Choice } from "#properties/harness/check/selection.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { runBlocking, type Sliced } from "#properties/harness/processes/slices.ts"
import { type Broken, Run } from "#properties/harness/run.ts"
import { refText } from "#properties/object-ref.ts"

export interface Violation {
  readonly broken: Broken
  /** The object that it concerns, such as "Deployment shop/web", and the field. */
  readonly subject: string | undefined
  readonly field: string | undefined
}
/** Plain data, so that a worker can send it. */
export interface Outcome {
  /** The first violation of each property, the earliest first. */
  readonly violations: ReadonlyArray<Violation>
  /** The problems at the end of the run. */
  readonly problems: ReadonlyArray<Problem & { readonly id: string }>
  /** The objects of the deployment that the API server refused. */
  readonly rejections: ReadonlyArray<Problem>
  readonly warnings: ReadonlyArray<Warning>
  /** When each step began, by its number. */
  readonly began_ms: ReadonlyArray<number>
  readonly workarounds: ReadonlyArray<{ readonly subject: string; readonly reference: string }>
  /** For each workload and Service, the node of each of its pods at the end. */
  readonly placement: ReadonlyArray<ReadonlyArray<string>>
  readonly replicas: ReadonlyArray<readonly [subject: string, Replicas]>
  readonly requests: ReadonlyArray<readonly [subject: string, Requests]>
  readonly undecided: ReadonlyArray<string>
  /** True if the signal ended the run early. */
  readonly isStopped: boolean
  readonly cases: CaseCounts
  /** The injected faults by kind. */
  readonly faults: Readonly<Record<string, number>>
  readonly virtual_ms: number
}

export interface TrialOptions {
  readonly choice?: Choice | undefined
  /** Requirements beside the script's own. With this option the run goes on after a violation, to measure all of it. */
  readonly measuring?: ReadonlyArray<RequirementName> | undefined
  readonly record?: ((line: Line) => void) | undefined
  readonly signal?: AbortSignal | undefined
}

const violationOf = (broken: Broken): Violation => {
  const [subject] = broken.objects
  return { broken, subject: subject && refText(subject), field: broken.field }
}

/** Every node has a pod of a DaemonSet, so no place is worse for one than another. */
const placementIn = (state: ApplicationState): Outcome["placement"] => [
  ...state.workloads.filter(({ kind }) => kind !== "DaemonSet")
    .map((one) => state.podsOf(one).filter(isActive).flatMap(({ spec }) => spec.nodeName ?? [])),
  ...state.all("services").map((one) => slicesOf(one, state)
    .flatMap(({ endpoints }) => endpoints ?? []).flatMap(({ nodeName }) => nodeName ?? []))
]

export const runTrial = (input: RunInput, options?: TrialOptions): Outcome => runBlocking(slicedTrial(input, options))

export function* slicedTrial(input: RunInput, options: TrialOptions = {}): Sliced<Outcome> {
  const { choice, measuring, record, signal } = options
  const script = input.script!
  const availability = new Availability()
  const { state } = availability
  const [began_ms, rejections, workarounds]: [Array<number>, Array<Problem>, Array<Outcome["workarounds"][0]>] =
    [[], [], []]
  const warnings: Array<Warning> = []
  let panic: Broken | undefined
  const run = new Run(input, {
    ...scriptChecks({ ...script, requires: [...script.requires ?? [], ...measuring ?? []] }, choice),
    collect: measuring !== undefined,
    record: (line) => {
      const { at_ms, entity, event } = line
      availability.onEvent(line)
      record?.(line)
      if (event.type === "step.began") began_ms[Number(entity)] = at_ms
      else if (event.type === "step.rejected" && entity === "0") rejections.push(event)
      else if (event.type === "step.ended") warnings.push(...event.warnings ?? [])
      else if (event.type === "step.workedAround") workarounds.push(event)
      else if (event.type === "process.crashed" && event.reason === "panic") {
        panic ??= { ...internalFailure("plimsoll.simulator-threw", `${event.process} threw an exception`, at_ms), line }
      }
    }
  })
  yield* run.slices(signal)
  const { all, counts: { faults, virtual_ms }, undecided } = run.result()
  const problems = [...problemsOf({ state, at_ms: virtual_ms, uncheckedServices: script.uncheckedServices ?? [] })]
  return {
    violations: (panic === undefined ? all : [run.withStack(panic)]).map(violationOf),
    problems, rejections, warnings, began_ms, workarounds, undecided, virtual_ms, faults, cases: run.cases(),
    placement: placementIn(state), isStopped: !run.isOver,
    replicas: [...availability.replicas], requests: [...availability.requests]
  }
}
