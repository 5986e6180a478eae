/** The run input for an application and some steps, with a deadline that fits them. */
import type { Script, ScriptObject, Step } from "#model/events/steps.ts"
import type { ProgramRules } from "#model/objects/programs/settings.ts"
import { replacement_ms } from "#properties/application/timing.ts"
import {
  autoscalerOf, numberAt, restoredIn, templateOf, unlessMalformed
} from "#harness/manifests/application/objects.ts"
import type { Application } from "#harness/manifests/application/prepare.ts"
import { withReadResources } from "#harness/manifests/application/read-resources.ts"
import type { Choice } from "#harness/checks/selection.ts"
import { runLimits } from "#harness/files/run-limits.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { durationOf } from "#harness/run/script/faults.ts"
import { isStricter, undecidableBy } from "#harness/manifests/fields/uses.ts"

const minute_ms = 60_000
/** Longer than the eviction from a lost node (6 min) and a forced detach (6 min) or an image's backoff (5 min). */
const base_ms = 15 * minute_ms
const reboot_ms = 4 * minute_ms // ASSUMED: a shutdown and a boot.
const jobBackoff_max_ms = 10 * minute_ms

/** A bound on the time to replace, or to run, all pods of the object one after the other. */
const turnover_ms = (object: ScriptObject, all: ReadonlyArray<ScriptObject>, nodes: number, rules: ProgramRules) => {
  const template = templateOf(object)?.template
  if (template === undefined) return 0
  const job = object.kind === "Job" ? object : fieldOf(object, "spec.jobTemplate")
  const mayFail = job !== undefined && JSON.stringify([template.metadata, rules]).includes("exit-code")
  const retries = mayFail ? numberAt(job, "spec.backoffLimit", 6) : 0
  const pods = object.kind === "DaemonSet" ? nodes
    : job !== undefined ? numberAt(job, "spec.completions", 1) / Math.max(1, numberAt(job, "spec.parallelism", 1))
    : Math.max(numberAt(object, "spec.replicas", 1), numberAt(autoscalerOf(object, all), "spec.maxReplicas", 1))
  const each_ms = unlessMalformed(() => replacement_ms(template, rules), 0)
  return (pods + retries) * (each_ms + 1000 * numberAt(object, "spec.minReadySeconds", 0))
    + retries * jobBackoff_max_ms + 1000 * numberAt(job, "spec.activeDeadlineSeconds", 0)
}

const deadlineOf = ({ objects, topology }: Application, steps: ReadonlyArray<Step>): number => {
  const workloads = restoredIn(topology).filter(({ kind }) => kind !== "Pod")
  const all = [...workloads, ...objects, ...steps.flatMap((step) => step.type === "apply" ? step.objects ?? [] : [])]
  const slowest_ms = Math.max(0, ...all.map((one) =>
    turnover_ms(one, all, topology.workers.length, topology.programs ?? []) || 0))
  const maintenance_ms = steps.reduce((sum, step) => sum + (step.type === "drain" ? slowest_ms
    : "nodes" in step ? step.nodes.length * (slowest_ms + reboot_ms) : 0), 0)
  return Math.min(24 * 60, Math.ceil((base_ms + slowest_ms + maintenance_ms) / minute_ms)) * minute_ms
}

export const runInputFor = (
  application: Application, steps: ReadonlyArray<Step>, seed: number,
  checks: Pick<Script, "accepted" | "requires" | "expectations" | "checksCluster"> = {}
): RunInput => {
  const { helm, objects, topology, uncheckedServices } = application
  const deadline_ms = deadlineOf(application, steps)
  const undecidable = undecidableBy(application.fieldUses?.filter(isStricter) ?? [])
  // The safety phase ends with the script; this is only a bound.
  const bound_ms = steps.reduce((sum, step) => sum + deadline_ms
    + ("by_ms" in step ? step.by_ms : "timeout_ms" in step ? step.timeout_ms ?? 0 : durationOf(step) ?? 0),
  2 * deadline_ms)
  const safety_ms = Math.min(bound_ms, runLimits["simulated days"] * 24 * 60 * minute_ms)
  return withReadResources({ seed, topology, swarm: [], operations: [], faults: [], choices: [], safety_ms, core_ms: 0,
    healed_ms: deadline_ms, script: { objects, steps, deadline_ms, uncheckedServices, ...helm && { helm },
      ...checks, ...undecidable.length > 0 && { accepted: [...checks.accepted ?? [], ...undecidable] } } })
}

const mayConcernControlPlane = (step: Step): boolean =>
  step.type === "inject" || (step.type === "kubectl" && /lease/i.test(step.command))
  || ("select" in step && step.select.kind === "Lease")

/**
 * A control plane of one machine needs neither raft nor leader election, which cost much of a run's time. The input
 * keeps them if a property or a step may concern them.
 */
export const withSimpleControlPlane = (given: RunInput, { properties = [] }: Choice): RunInput => {
  const input = withReadResources(given, properties)
  const { checksCluster, expectations = [], steps } = input.script!
  const isObserved = checksCluster === true || properties.length + expectations.length > 0
  if (isObserved || input.topology.etcds > 1 || steps.some(mayConcernControlPlane)) return input
  return { ...input, topology: { ...input.topology, store: "abstract", leaderElect: false, addonsElect: false } }
}
