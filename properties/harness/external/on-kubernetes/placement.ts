/**
 * A finding often needs its disruption on the node of a certain pod, and a real scheduler may choose another node. So
 * the nodes and zones that an input disrupts can be exchanged for those that had the same pods on Kubernetes.
 */
import type { Line } from "#model/events.ts"
import type { Step } from "#model/events/steps.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { RunInput, Topology } from "#harness/generate/run-input.ts"
import { ObjectStates } from "#harness/external/on-kubernetes/object-states.ts"
import { isChange } from "#properties/framework/history.ts"

/** A bound pod: its entry in `ObjectStates`, and its node and zone. */
interface Placed {
  readonly entry: string
  readonly places: ReadonlyArray<string>
}

/** A string that is a name, or ends with one as "kubelet/worker-1" does. */
const lastSegment = /(?<=["/])[^"/]+(?=")/g

const namesIn = (value: object): ReadonlyArray<string> => JSON.stringify(value).match(lastSegment) ?? []

/** These contain the user's objects, in which a node's name is no choice of Plimsoll. */
const isDisruption = ({ type }: Step): boolean => type !== "apply" && type !== "patch"

/** The bound pods at the first step or fault that names a node or a zone. */
const placementIn = (lines: ReadonlyArray<Line>, { workers }: Topology): ReadonlyArray<Placed> => {
  const isPlace = (name: string): boolean => workers.some((worker) => name === worker.name || name === worker.zone)
  const states = new ObjectStates()
  const pods = new Map<string, Placed>()
  for (const line of lines) {
    const { entity, event } = line
    const isStep = event.type === "step.began" && isDisruption(event.step)
    if ((isStep || event.type === "fault.injected") && namesIn(event).some(isPlace)) break
    const entry = states.onEvent(line)
    if (entry === undefined || !isChange(event) || event.resource !== "pods") continue
    const worker = workers.find(({ name }) => name === (event.object as Pod).spec.nodeName)
    if (event.type === "object.deleted" || worker === undefined) pods.delete(entity)
    else pods.set(entity, { entry, places: [worker.name, worker.zone] })
  }
  return [...pods.values()]
}

/** The number of pods that one of the two places has and the other lacks. */
const distance = (first: ReadonlyArray<Placed>, second: ReadonlyArray<Placed>): number => {
  const count = (pods: ReadonlyArray<Placed>, entry: string): number => pods.filter((pod) => pod.entry === entry).length
  const entries = new Set([...first, ...second].map(({ entry }) => entry))
  return [...entries].reduce((sum, entry) => sum + Math.abs(count(first, entry) - count(second, entry)), 0)
}

/** Undefined if the disruptions already meet the same pods as well as they can. */
export const aimedAtSamePods = (
  input: RunInput,
  simulatedLines: ReadonlyArray<Line>,
  realLines: ReadonlyArray<Line>
): RunInput | undefined => {
  const { faults, script, topology } = input
  const [simulated, real] = [placementIn(simulatedLines, topology), placementIn(realLines, topology)]
  const at = (pods: ReadonlyArray<Placed>, place: string): ReadonlyArray<Placed> =>
    pods.filter(({ places }) => places.includes(place))
  const named = new Set(namesIn([faults, script?.steps.filter(isDisruption)]))
  const exchanged = new Map<string, string>()
  for (const places of [topology.workers.map(({ name }) => name), topology.workers.map(({ zone }) => zone)]) {
    for (const place of [...named].filter((name) => places.includes(name))) {
      const taken = new Set(exchanged.values())
      const free = [place, ...places].filter((other) => !taken.has(other))
      const costOf = (other: string): number => distance(at(simulated, place), at(real, other))
      exchanged.set(place, free.toSorted((a, b) => costOf(a) - costOf(b))[0]!)
    }
  }
  if ([...exchanged].every(([from, to]) => from === to)) return undefined
  const renamed = <T>(value: T): T =>
    JSON.parse(JSON.stringify(value).replace(lastSegment, (name) => exchanged.get(name) ?? name)) as T
  const steps = script?.steps.map((step) => (isDisruption(step) ? renamed(step) : step)) ?? []
  return { ...input, faults: renamed(faults), ...(script && { script: { ...script, steps } }) }
}
