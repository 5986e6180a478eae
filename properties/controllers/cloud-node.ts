/**
 * Properties of the cloud node controller: a Node accepts pods only after it is initialized with the cloud's data, and
 * it is eventually initialized.
 *
 * Exemptions: a pod that tolerates the taint, sets nodeName itself or is bound by a user; and a scheduler that may
 * still have observed an earlier, initialized Node with the same name.
 */
import { Iterable } from "effect"
import { isUninitialised, invalidInitialization } from "#model/controllers/cloud-node.ts"
import { hasClaims } from "#model/controllers/volume-protection.ts"
import * as limits from "#model/limits/cloud-provider.ts"
import { retry_ms, tries_max, uninitializedTaint } from "#model/limits/controllers/cloud-node.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import type { Pod } from "#model/objects/pod.ts"
import { ByActor } from "#properties/by-actor.ts"
import { CloudMachines } from "#properties/cloud-provider/machines.ts"
import { needlessWorkEvents, noNeedlessWork } from "#properties/controller/needless-work.ts"
import { keyIn } from "#properties/controller/description.ts"
import { unansweredEvents, unexpired, Unanswered } from "#properties/controller/expiry.ts"
import { committed, type History } from "#properties/history.ts"
import {
  always, type Context, leadsTo, type MonitorResult, needing, type Property, satisfied, sharing, sometimes, type Traits
} from "#properties/property.ts"
import type { Line } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import type { Node } from "#model/objects/node.ts"
import { retried_ms } from "#properties/history/bounds.ts"

const isInitialization = (node: Node, { previous }: { readonly previous: Node }): boolean =>
  isUninitialised(previous) && !isUninitialised(node)
const uninitializedNodes = (_: unknown, { now }: Context) => now.nodes.all().filter(isUninitialised)

const tolerates = ({ spec: { tolerations = [] } }: Pod): boolean => tolerations.some(({ effect, key, operator }) =>
  (key === uninitializedTaint || ((key ?? "") === "" && operator === "Exists"))
  && ((effect ?? "") === "" || effect === "NoSchedule"))

const keepsPodsOff = (history: History) => {
  const { now } = history
  const ofUsers = new Unanswered<true>(history)
  return (line: Line): MonitorResult => {
    const { actor, event } = line
    ofUsers.onEvent(line)
    if (event.type === "request.sent" && event.subresource === "binding" && !actor.startsWith("scheduler/")) {
      ofUsers.sent(line, event.key, true)
    }
    const change = committed(line, "pods")
    if (change?.type !== "object.updated" || (change.previous.spec.nodeName ?? "") !== "") return undefined
    const { metadata: { name, namespace }, spec: { nodeName = "" } } = change.object
    const node = now.nodes.named(nodeName)
    if (node === undefined || tolerates(change.object)) return undefined
    if (!isUninitialised(node)) return satisfied
    // The scheduler waits for volumes between choosing a node and binding the pod.
    const seen = unexpired(history, now.nodes.history(nodeName), line.at_ms,
      hasClaims(change.object) ? bindTimeout_ms : 0)
    const hadAnother = Iterable.some(seen, ({ object }) =>
      object !== undefined && object.metadata.uid !== node.metadata.uid && !isUninitialised(object))
    if (hadAnother) return { name: "name-reused" }
    return ofUsers.arrived(`${namespace}/${name}`, line.at_ms).length > 0 ? { name: "bound-by-user" }
      : `${name} was bound to ${nodeName}, which is not initialized`
  }
}

interface Writing {
  readonly tries: number
  /** The reason that the last attempt failed; undefined if it succeeded. */
  readonly reason: string | undefined
  readonly clock_ms: number
}
const nothing: Writing = { tries: 0, reason: undefined, clock_ms: 0 }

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
    return reason === "Conflict" && tries < tries_max && clock_ms - last_ms >= retry_ms - 2 * clockGrain_ms ? satisfied
      : `${actor} updated ${name} again ${clock_ms - last_ms} ms after ${reason ?? "a success"} (attempt ${tries + 1})`
  }
}

const traits: Traits = { releasedBy: ["nodes/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  always({
    id: "cloud-node.initialized-with-instance-data", invariants: [77],
    says: "a Node loses the uninitialized taint only together with the cloud's data about its machine",
    each: "nodes.updated", needs: ["cloud"], uses: [CloudMachines], while: isInitialization,
    check: (node, { history, previous }) => {
      const reason = invalidInitialization(previous, node, history.part(CloudMachines).get(node.metadata.name))
      return reason === undefined || `lost the uninitialized taint, ${reason}`
    }
  }),
  needing(["pods", "nodes"], always("cloud-node.no-pod-before-initialization",
    "no pod is bound to a Node that the cloud controller has not initialized", [77], keepsPodsOff,
    ["pods.updated", ...unansweredEvents])),
  leadsTo({
    id: "cloud-node.node-initialized", invariants: [77],
    says: "the Node of every cloud machine is eventually initialized",
    each: "nodes", needs: ["cloud"], uses: [CloudMachines],
    // A Node without a machine is deleted instead, once it is not ready.
    while: (node, { history }) => isUninitialised(node)
      && history.part(CloudMachines).get(node.metadata.name)?.exists === true
      && history.part(CloudMachines).gone(node.metadata.name) === undefined,
    related: { "machine.vanished": uninitializedNodes, "instance.terminated": uninitializedNodes },
    by: "cloud-controller-manager", queue: "cloud_node",
    within_ms: retried_ms + limits.staleness_ms_max + limits.callTimeout_ms,
    detail: () => `still has the taint ${uninitializedTaint}`
  }),
  always("cloud-node.queries-only-uninitialized-nodes", "the cloud node controller works only on uninitialized Nodes",
    [], noNeedlessWork("cloud_node", "nodes",
    (node) => isUninitialised(node) ? undefined : "is already initialized"), needlessWorkEvents, {
      trust: { unchecked: "that it works on the Node: a write must be planned and reported, but a cloud query emits "
        + "no event" }
    }),
  always("cloud-node.conflict-retries-bounded",
    "the cloud node controller retries a Node update only after a conflict, at most 20 times", [],
    triesAfterConflicts, ["sync.began", "sync.wrote", "sync.failed", "sync.ended"], {
      trust: { unchecked: "its attempts: an unreported rejected write is not counted, because its client's event "
        + "does not name the sync" }
    }),
  sometimes({ id: "cloud-node.new-node-initialized", says: "a Node that was added during the run is initialized",
    each: "nodes.updated", needs: ["cloud"], uses: [CloudMachines],
    while: (node, context) => isInitialization(node, context)
      && (context.history.part(CloudMachines).get(node.metadata.name)?.since_ms ?? 0) > 0 })
])
