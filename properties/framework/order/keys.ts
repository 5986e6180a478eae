/** Home and key functions that the ordering rules of several components share. */
import type { Line } from "#model/events.ts"
import { slowestClock } from "#model/limits/hardware.ts"
import type { Pod } from "#model/objects/pod.ts"
import { keyed, type EventKeys } from "#properties/framework/order.ts"

/** One home for the whole cluster. */
export const anywhere = (): string => ""
/** Uses the actor as the key. */
export const itself = (_event: object, { actor }: Line): string => actor
/** The home of a start event is the process that starts, not the machine that emits the event. */
export const processOf = ({ actor, event }: Line): string => event.type === "process.started" ? event.process : actor
/** Matches the start of a process of that component, keyed by its incarnation. */
export const startOf = (component: string): EventKeys => keyed("process.started", ({ incarnation, process }) =>
  process.startsWith(`${component}/`) ? String(incarnation) : undefined)

/** The kubelet and the container runtime of a node share one home. */
export const nodeOf = ({ actor }: Line): string => actor.slice(actor.indexOf("/") + 1)
export const onOwnNode = (_event: object, line: Line): string => `${line.entity} on ${nodeOf(line)}`

type Stored = { readonly resource: string; readonly object?: unknown }
const boundTo = ({ object, resource }: Stored, { entity }: Line): string | undefined => {
  const node = resource === "pods" ? (object as Pod).spec.nodeName ?? "" : ""
  return node === "" ? undefined : `${entity} on ${node}`
}
/** A pod is committed as bound to a node. */
export const boundAsCommitted: EventKeys = { ...keyed("object.created", boundTo), ...keyed("object.updated", boundTo) }

/** The factor by which a wait on the slowest valid clock is longer in simulated time. */
export const clockLeeway = 1 / slowestClock
