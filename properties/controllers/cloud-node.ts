/**
 * Properties of the cloud node controller: a Node accepts pods only after it is initialized with the cloud's data, and
 * it is eventually initialized.
 *
 * Exemptions: a pod that tolerates the taint, sets nodeName itself or is bound by a user; and a scheduler that may
 * still have observed an earlier, initialized Node with the same name.
 */
import { Iterable } from "effect"
import { isUninitialised, lawfulStart } from "#model/controllers/cloud-node.ts"
import { hasClaims } from "#model/controllers/volume-protection.ts"
import * as limits from "#model/limits/cloud-provider.ts"
import { retry_ms, tries_max, uninitializedTaint } from "#model/limits/controllers/cloud-node.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import type { Pod } from "#model/objects/pod.ts"
import { ByActor } from "#properties/by-actor.ts"
import { CloudMachines } from "#properties/cloud-provider/machines.ts"
import { converge_ms } from "#properties/controller/converge.ts"
import { needlessWorkEvents, noNeedlessWork } from "#properties/controller/needless-work.ts"
import { keyIn } from "#properties/controller/description.ts"
import { heardByTrying, onceTried } from "#properties/controller/waiting.ts"
import { unansweredEvents, unexpired, Unanswered } from "#properties/controller/expiry.ts"
import { committed, type History } from "#properties/history.ts"
import { always, kept, leadsTo, needing, type Obligation, type Property, sometimes } from "#properties/property.ts"
import type { Line } from "#model/events.ts"

const startsAsKnown = (history: History) => {
  const machines = history.part(CloudMachines)
  return (line: Line): string | number | undefined => {
    const change = committed(line, "nodes")
    if (change?.type !== "object.updated" || !isUninitialised(change.previous)) return undefined
    const { object: node, previous } = change
    if (isUninitialised(node)) return undefined
    const why = lawfulStart(previous, node, machines.get(node.metadata.name))
    return why === undefined ? kept : `${node.metadata.name} lost the uninitialized taint, ${why}`
  }
}

const tolerates = ({ spec: { tolerations = [] } }: Pod): boolean => tolerations.some(({ effect, key, operator }) =>
  (key === uninitializedTaint || ((key ?? "") === "" && operator === "Exists"))
  && ((effect ?? "") === "" || effect === "NoSchedule"))

const keepsPodsOff = (history: History) => {
  const { now } = history
  const ofUsers = new Unanswered<true>(history)
  return (line: Line): string | number | undefined => {
    const { actor, event } = line
    ofUsers.hear(line)
    if (event.type === "request.sent" && event.subresource === "binding" && !actor.startsWith("scheduler/")) {
      ofUsers.sent(line, event.key, true)
    }
    const change = committed(line, "pods")
    if (change?.type !== "object.updated" || (change.previous.spec.nodeName ?? "") !== "") return undefined
    const { metadata: { name, namespace }, spec: { nodeName = "" } } = change.object
    const node = now.nodes.named(nodeName)
    if (node === undefined || !isUninitialised(node) || tolerates(change.object)) return undefined
    // The scheduler waits for volumes between choosing a node and binding the pod.
    const seen = unexpired(history, now.nodes.history(nodeName), line.at_ms,
      hasClaims(change.object) ? bindTimeout_ms : 0)
    const hadAnother = Iterable.some(seen, ({ object }) =>
      object !== undefined && object.metadata.uid !== node.metadata.uid && !isUninitialised(object))
    return hadAnother || ofUsers.arrived(`${namespace}/${name}`, line.at_ms).length > 0 ? undefined
      : `${name} was bound to ${nodeName}, which is not initialized`
  }
}

/**
 * Nodes without a machine are exempt: they are deleted once they are not ready. After cloud errors the controller
 * retries with a backoff that may last as long as the outage did.
 */
const comeToStart = (history: History) => {
  const machines = history.part(CloudMachines)
  const waiting = new Map<string, Obligation>()
  return {
    line: (line: Line): number | void => {
      const { at_ms: since_ms, entity, seq } = line
      const { object: node, type } = committed(line, "nodes")!
      if (type === "object.deleted" || !isUninitialised(node)) return void waiting.delete(entity)
      if (waiting.has(entity)) return
      waiting.set(entity, { entity: node.metadata.name, since_ms, seq,
        within_ms: converge_ms + limits.staleness_ms_max + limits.callTimeout_ms })
      return 1
    },
    open: (): Iterable<Obligation> => [...waiting.values()].filter(({ entity }) =>
      machines.get(entity)?.isThere === true && machines.goneSince_ms(entity) === undefined)
  }
}

interface Writing {
  readonly tries: number
  /** The reason that the last attempt failed; undefined if it succeeded. */
  readonly reason: string | undefined
  readonly clock_ms: number
}
const nothing: Writing = { tries: 0, reason: undefined, clock_ms: 0 }
const slack_ms = 2 // Allows for two clock readings rounded to whole ms.

/** Source: RetryOnConflict with UpdateNodeSpecBackoff in syncNode, node_controller.go, v1.36. */
const triesAfterConflicts = () => {
  const writings = new ByActor<Writing>()
  return ({ actor, clock_ms, entity, event }: Line): string | number | undefined => {
    const name = keyIn("cloud_node", entity)
    if (entity.startsWith(":")) return `${actor} emitted a sync event without a queue name`
    if (name === undefined) return undefined
    if (event.type === "sync.began") writings.take(actor, entity)
    const { clock_ms: last_ms, reason, tries } = writings.get(actor, entity) ?? nothing
    if (event.type === "sync.ended") {
      return event.outcome === "done" || reason !== "Conflict" || tries === tries_max ? undefined
        : `${actor} gave up on ${name} after ${tries} conflicts, expected ${tries_max} attempts`
    }
    if (event.type !== "sync.wrote" && event.type !== "sync.failed") return undefined
    if (event.verb !== "update" || event.resource !== "nodes") {
      return `${actor} initialized ${name} with ${event.verb} on ${event.resource}, expected update on nodes`
    }
    writings.set(actor, entity,
      { tries: tries + 1, reason: event.type === "sync.failed" ? event.reason : undefined, clock_ms })
    if (tries === 0) return undefined
    return reason === "Conflict" && tries < tries_max && clock_ms - last_ms >= retry_ms - slack_ms ? kept
      : `${actor} updated ${name} again ${clock_ms - last_ms} ms after ${reason ?? "a success"} (attempt ${tries + 1})`
  }
}

export const properties: ReadonlyArray<Property> = [
  needing(["nodes", "cloud"], always("cloud-node.initialized-with-instance-data",
    "a Node loses the uninitialized taint only together with the cloud's data about its machine", [77],
    startsAsKnown, ["nodes.updated"])),
  needing(["pods", "nodes"], always("cloud-node.no-pod-before-initialization",
    "no pod is bound to a Node that the cloud controller has not initialized", [77], keepsPodsOff,
    ["pods.updated", ...unansweredEvents])),
  needing(["nodes", "cloud"], leadsTo("cloud-node.node-initialized",
    "the Node of every cloud machine is eventually initialized", [77],
    onceTried("cloud_node", comeToStart), ["nodes.", ...heardByTrying])),
  always("cloud-node.queries-only-uninitialized-nodes", "the cloud node controller works only on uninitialized Nodes",
    [], noNeedlessWork("cloud_node", "nodes",
    (node) => isUninitialised(node) ? undefined : "is already initialized"), needlessWorkEvents),
  always("cloud-node.conflict-retries-bounded",
    "the cloud node controller retries a Node update only after a conflict, at most 20 times", [],
    triesAfterConflicts, ["sync.began", "sync.wrote", "sync.failed", "sync.ended"]),
  sometimes("cloud-node.new-node-initialized", "a Node that was added during the run is initialized", () => {
    const names = new Set<string>()
    return (line) => {
      if (line.event.type === "instance.requested") names.add(line.event.name)
      const node = committed(line, "nodes")
      return node?.type === "object.updated" && names.has(node.object.metadata.name)
        && isUninitialised(node.previous) && !isUninitialised(node.object)
    }
  }, ["instance.requested", "nodes.updated"])
]
