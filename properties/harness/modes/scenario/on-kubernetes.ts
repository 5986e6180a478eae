/** run --on-kubernetes: the runs of a scenario on real components, and what they add to its report. */
import { basename } from "node:path"
import type { RunInput } from "#harness/generate/run-input.ts"
import { writeRealTrace } from "#harness/external/confirm/confirm.ts"
import { playOnKubernetes, type RealRun } from "#harness/external/confirm/play.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import type { Kubernetes } from "#harness/external/on-kubernetes/commands.ts"
import { whyNotPlayable } from "#harness/external/on-kubernetes/input.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { FilePaths } from "#harness/report/output-directory.ts"
import { findingOf, optionalRow, type Report } from "#harness/report/report.ts"
import type { Options } from "#harness/run.ts"

export class RealRuns {
  readonly #file: string
  readonly #kubernetes: Kubernetes
  readonly #selfCheck: boolean
  readonly #context: ModeContext
  readonly #paths: FilePaths
  #last: RealRun | undefined
  #nondeterminism: RealRun["nondeterminism"]

  constructor(file: string, kubernetes: Kubernetes, selfCheck: boolean, context: ModeContext) {
    this.#file = file
    this.#kubernetes = kubernetes
    this.#selfCheck = selfCheck
    this.#context = context
    this.#paths = context.out.pathsFor(`${basename(file).split(".")[0]}.kubernetes`)
  }

  /** Returns the input that replays the run. Rejects with BadInput. */
  readonly play = async (input: RunInput, checks: Options): Promise<RunInput> => {
    const { progress, signal } = this.#context
    const why = whyNotPlayable(input)
    if (why !== undefined) throw new BadInput({ message: `${this.#file} cannot be played on Kubernetes: ${why}` })
    const onProgress = (at_ms: number): void =>
      progress.update(0, `seed ${input.seed} on ${this.#kubernetes.label}: ${Math.floor(at_ms / 1_000)} simulated s`)
    const options = { checks, signal, onProgress, endsAt: () => true, log: this.#paths.log, selfCheck: this.#selfCheck }
    this.#last = await playOnKubernetes(this.#kubernetes, input, options)
    this.#nondeterminism ??= this.#last.nondeterminism
    return this.#last.input
  }

  /** Only Go could make the last run's trace again, so it is written even without a violation. */
  addTo(report: Report): Report {
    const [last, { label }] = [this.#last!, this.#kubernetes]
    const why = `plimsoll run ${this.#file} played it on ${label} with --seed ${last.input.seed}`
    const trace = report.findings[0]?.trace ?? writeRealTrace(this.#paths.trace, last, undefined, why)
    const isCut = this.#context.signal.aborted && report.findings.length === 0
    const isRepeated = this.#selfCheck && this.#nondeterminism === undefined && !isCut
    return {
      ...report,
      findings: [...report.findings, ...(this.#nondeterminism ? [findingOf(this.#nondeterminism)] : [])],
      facts: [
        ["Components", `those of ${label}, on simulated machines`],
        ...report.facts,
        ...optionalRow("Self-check", isRepeated ? "each run was repeated byte for byte" : undefined),
        ...optionalRow("Trace", report.findings.length === 0 ? trace : undefined),
        ...optionalRow("Log", last.log)
      ],
      json: (conclusion) => ({ ...report.json(conclusion), kubernetes: { version: label, trace, log: last.log } })
    }
  }
}
