/** The resource "containers" of outcomes: every container that a runtime has created, even if it is removed. */
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/framework/faults.ts"
import type { Fact, Facts, FactSource } from "#properties/outcome/facts.ts"

/** Its metadata is that of its pod. */
interface ContainerFact extends Fact {
  readonly name: string
  readonly node: string
  readonly image: string
  readonly attempt: number
  readonly state: "created" | "running" | "exited"
  readonly hasSigterm: boolean
  readonly exitCode?: number
  /** As in the event container.exited. */
  readonly reason?: string
}

const resource = "containers"
/** Every container on the machine ends, without an event of its own. */
const machineEnds = ["machine.powerLost", "machine.panicked", "machine.reset", "machine.poweredOff"]

const changeBy = ({ event }: Line): Partial<ContainerFact> | undefined => {
  if (event.type === "container.started") return { state: "running" }
  if (event.type === "container.stopping") return { hasSigterm: true }
  if (event.type === "container.exited") return { state: "exited", exitCode: event.exitCode, reason: event.reason }
  return undefined
}

const onEvent = (line: Line, facts: Facts): void => {
  const { actor, entity, event } = line
  const node = machineOf(actor)
  const all = facts.of<ContainerFact>(resource)
  if (event.type === "container.created") {
    const { attempt, image, name, namespace, pod } = event
    const identity = { metadata: { namespace, name: pod }, name, node, image, attempt }
    facts.put<ContainerFact>(resource, entity, { ...identity, state: "created", hasSigterm: false })
  }
  if (machineEnds.includes(event.type)) {
    const running = [...all].filter(([, { fact }]) => fact.node === node && fact.state === "running")
    for (const [id, { fact }] of running) facts.put(resource, id, { ...fact, state: "exited", reason: "unknown" })
  }
  const change = changeBy(line)
  const before = all.get(entity)?.fact
  if (change !== undefined && before !== undefined) facts.put(resource, entity, { ...before, ...change })
}

export const containerFacts: FactSource = { resources: [resource], hears: ["container.", ...machineEnds], onEvent }
