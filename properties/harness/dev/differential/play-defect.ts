/** Plays the scenario of a known defect, or of an unsimulated feature, on Kubernetes. */
import { Struct } from "effect"
import type { Line } from "#model/events.ts"
import type { Script } from "#model/events/steps.ts"
import { isChange } from "#properties/framework/history.ts"
import { scriptChecks } from "#harness/options/script-checks.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { judging } from "#harness/options/checks.ts"
import { playOnKubernetes, type RealRun } from "#harness/external/confirm/play.ts"
import type { Kubernetes } from "#harness/external/on-kubernetes/commands.ts"
import { onKubernetes, whyNotPlayable } from "#harness/external/on-kubernetes/input.ts"
import { packageFile } from "#harness/package-files.ts"
import { inputOfFile } from "#harness/dev/defect-input.ts"
import { keptLines, type Recording } from "#harness/search/real-runs/recording.ts"
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"

/** ASSUMED: as for --confirm. */
const seeds_max = 3
/**
 * How long a run goes on after its faults are healed. That is longer than the eviction from a lost node, a forced
 * detach, the longest back-off of a container, and the scheduler's retry of all pods.
 */
const aftermath_ms = 7 * 60_000
/** ASSUMED: a cluster that makes more changes after its last step is in a loop. */
const changesInAftermath_max = 1_500
const day_ms = 86_400_000

/** The steps after the last assertion only remove the symptom, so that the scenario's other properties hold. */
const untilSymptom = (input: RunInput, script: Script): RunInput => {
  const steps = script.steps.slice(0, script.steps.findLastIndex((step) => "select" in step) + 1)
  return { ...input, script: { ...script, steps } }
}

/** True of the event that ends the run. */
const endOfRun = (): ((line: Line) => boolean) => {
  let healed_ms = Infinity
  let changes = 0
  return ({ at_ms, event }) => {
    if (event.type === "phase.began" && event.phase === "healed") healed_ms = at_ms
    if (at_ms > healed_ms && isChange(event) && event.resource !== "leases") changes++
    return at_ms >= healed_ms + aftermath_ms || changes > changesInAftermath_max
  }
}

export const recordingOf = (
  { input, lines }: Pick<RealRun, "input" | "lines">,
  on: string,
  name: string
): Recording => {
  const healed_ms = lines.find(({ event }) => event.type === "phase.began" && event.phase === "healed")?.at_ms
  const end_ms = lines.at(-1)!.at_ms
  const afterHealing_ms = end_ms - (healed_ms ?? end_ms)
  const topology = Struct.omit(input.topology, ["rootCertificate"])
  return {
    name,
    on,
    input: { ...Struct.omit(input, ["external", "stop_ms"]), topology, healed_ms: afterHealing_ms, until_ms: end_ms },
    lines: keptLines(lines),
    end_ms,
    isCut: afterHealing_ms < aftermath_ms
  }
}

export interface PlayedDefect {
  /** For the table of known defects. */
  readonly cell: string
  /** Of the run that has shown the defect. */
  readonly recording?: Recording
}

/**
 * A scenario shows its defect if its assertions hold. Any other input does if a property is exempted for the defect.
 * `onMiss` receives what happened instead.
 */
export const playDefect = async (
  { name, scenario }: Pick<KnownDefect, "name" | "scenario">,
  kubernetes: Kubernetes,
  onMiss: (text: string) => void
): Promise<PlayedDefect> => {
  const whole = inputOfFile(packageFile(scenario))
  const why = whyNotPlayable(whole)
  if (why !== undefined) return { cell: `Not playable: ${why}` }
  const { script } = whole
  const assertsSymptom = script?.checksCluster !== true && script?.steps.some((step) => "select" in step) === true
  const input = assertsSymptom ? untilSymptom(whole, script) : whole
  const only = assertsSymptom ? { only: ["app.step-succeeds"] } : {}
  const checks = input.script === undefined ? judging().options : scriptChecks(input.script, only)
  const isExemptedIn = ({ cases }: RealRun): boolean => Object.values(cases).some(({ exempted }) => name in exempted)
  for (let tries = 1; tries <= seeds_max; tries++) {
    const seed = input.seed + tries - 1
    // Only `endOfRun` ends the healed phase.
    const endless = { ...onKubernetes({ ...input, seed }), healed_ms: day_ms, until_ms: day_ms }
    const signal = new AbortController().signal
    const options = { checks, signal, endsAt: () => assertsSymptom, endsAfter: endOfRun() }
    const run = await playOnKubernetes(kubernetes, endless, options)
    const { broken, undecided } = run.result
    // The exemption of an end state counts only for a run's last moment, by which the symptom may have ended.
    const isShown = assertsSymptom
      ? broken === undefined
      : isExemptedIn(run) || isExemptedIn(await playOnKubernetes(kubernetes, { ...input, seed }, { checks, signal }))
    const cell = tries === 1 ? "Yes" : `Yes, with seed ${seed}`
    if (isShown) return { cell, recording: recordingOf(run, kubernetes.label, name) }
    onMiss(`seed ${seed}: ${broken?.message ?? undecided[0] ?? "no property was exempted for it"}`)
  }
  return { cell: "No" }
}
