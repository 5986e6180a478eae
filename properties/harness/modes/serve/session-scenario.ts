/**
 * Writes the trace of a served session as a scenario with the same writes, faults and pauses. Its run only resembles
 * the session, because generated names and the timing differ.
 */
import { stringify } from "yaml"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import type { Step } from "#model/events/steps.ts"
import { withPrefix } from "#harness/explain/generated-names.ts"
import { type UserRequest, userRequestsIn } from "#harness/explain/user-requests.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { controlPlane, type RunInput, type Topology } from "#harness/generate/run-input.ts"
import { stepText } from "#harness/run/script/narration.ts"
import { isChange } from "#properties/framework/history.ts"
import { descriptionOf } from "#harness/manifests/cluster-description/of-topology.ts"
import { writtenStep } from "#harness/scenario/write.ts"

interface Timed {
  readonly at_ms: number
  /** As a scenario has it. */
  readonly step: unknown
}

/** ASSUMED: steps that are closer in time were meant to follow each other at once. */
const gap_min_ms = 500

const written = (step: Step): unknown => writtenStep(step, { objects: [] })

/** The step that has this fault as its effect. */
const stepOfFault = (fault: Fault, topology: Topology): Step => {
  const lasting = "duration_ms" in fault && fault.duration_ms !== undefined ? { for_ms: fault.duration_ms } : {}
  const isWorker = (machine: string): boolean => topology.workers.some(({ name }) => name === machine)
  if (fault.type === "registry.fail") return { type: "loseRegistry", ...lasting }
  if (fault.type === "containers.kill") return { type: "killContainers", node: fault.machine }
  if (fault.type === "machine.powerLoss" && isWorker(fault.machine)) {
    return { type: "loseNode", node: fault.machine, ...lasting }
  }
  // Only these two steps cut machines off from the users' machine too.
  if (fault.type !== "network.partition" || !fault.to.includes("user")) return { type: "inject", fault }
  if (fault.from.join() === controlPlane(topology).join()) return { type: "loseControlPlane", ...lasting }
  return { type: "partition", node: fault.from[0]!, ...lasting }
}

/** The node of an evicted pod, if it was cordoned then. */
const drainedNodeOf = ({ line, sent, target }: UserRequest, lines: ReadonlyArray<Line>): string | undefined => {
  if (sent.subresource !== "eviction") return undefined
  const specOf = (key: string): { readonly nodeName?: string; readonly unschedulable?: boolean } => {
    const commit = lines.findLast(({ event, seq }) => seq < line.seq && isChange(event) && event.key === key)
    return Object(commit?.event).object?.spec ?? {}
  }
  const { nodeName } = specOf(`/registry/pods/${target.namespace}/${target.name}`)
  return specOf(`/registry/nodes/${nodeName}`).unschedulable === true ? nodeName : undefined
}

const stepOfRequest = ({ sent, step }: UserRequest, lines: ReadonlyArray<Line>): unknown => {
  if (step!.type === "apply") return { apply: { manifests: step!.objects } }
  // No other step writes a status.
  if (sent.subresource === "status") return { kubectl: `${stepText(step!, "")} --subresource status` }
  return written(withPrefix(step!, lines))
}

/** The evictions of a drain become one step, because the scenario's pods have other names and places. */
const requestSteps = (lines: ReadonlyArray<Line>): ReadonlyArray<Timed> => {
  const drained = new Set<string>()
  return userRequestsIn(lines).flatMap((request): ReadonlyArray<Timed> => {
    const { line, step, target } = request
    if (step === undefined || target.resource === "events") return []
    if (target.kind === "Node") drained.delete(target.name)
    const node = drainedNodeOf(request, lines)
    if (node === undefined) return [{ at_ms: line.at_ms, step: stepOfRequest(request, lines) }]
    if (drained.has(node)) return []
    drained.add(node)
    return [{ at_ms: line.at_ms, step: written({ type: "drain", node, keepCordoned: true }) }]
  })
}

/** Throws BadInput. */
export const sessionScenarioText = (input: RunInput, lines: ReadonlyArray<Line>): string => {
  const { external, safety_ms, script, seed, topology } = input
  const isPlain = topology.workers.length > 0 && (script ?? topology.snapshot ?? topology.replaced) === undefined
  if (external === undefined || !isPlain) {
    throw new BadInput({
      message: "--scenario needs the trace of a session of plimsoll serve, without a snapshot, --profile or --without"
    })
  }
  const faults = external.flatMap((given): ReadonlyArray<Timed> => {
    if (given.type === "fault") return [{ at_ms: given.at_ms, step: written(stepOfFault(given.fault, topology)) }]
    return given.type === "heal" ? [{ at_ms: given.at_ms, step: "heal" }] : []
  })
  const timed = [...requestSteps(lines), ...faults].toSorted((a, b) => a.at_ms - b.at_ms)
  const steps = timed.flatMap(({ at_ms, step }, index) => {
    const gap_ms = (timed[index + 1]?.at_ms ?? safety_ms) - at_ms
    return gap_ms < gap_min_ms ? [step] : [step, { advance: `${Math.round(gap_ms / 1_000)}s` }]
  })
  const fields = { cluster: descriptionOf(topology), seed, steps }
  const heading = "# A session of plimsoll serve. Run it with `plimsoll run FILE`.\n"
  return heading + stringify(fields, { aliasDuplicateObjects: false, compat: "yaml-1.1", lineWidth: 0 })
}
