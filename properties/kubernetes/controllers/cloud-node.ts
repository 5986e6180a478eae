/**
 * Properties of the cloud node controller: a Node accepts pods only after it is initialized with the cloud's data, and
 * it is eventually initialized.
 *
 * Exemptions: a pod that tolerates the taint, sets nodeName itself or is bound by a user; and a scheduler that may
 * still have observed an earlier, initialized Node with the same name.
 */
import { Iterable } from "effect"
import {
  initializationTo, isUninitialised, specification, type View, type Write
} from "#model/controllers/cloud-node.ts"
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Line } from "#model/events.ts"
import { uninitializedTaint } from "#model/limits/controllers/cloud-node.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { backoff_ms } from "#model/work-queue.ts"
import { cloudComponent, decided, syncIn } from "#properties/kubernetes/cloud-controller-manager/component.ts"
import { CloudMachines } from "#properties/framework/obstacles/cloud-machines.ts"
import { unansweredEvents, unexpired, Unanswered } from "#properties/kubernetes/controller/expiry.ts"
import { committed, type History } from "#properties/framework/history.ts"
import {
  always, type Exemption, type MonitorResult, needing, type Property, satisfied, sharing, sometimes, type Traits
} from "#properties/framework/property.ts"
import { allowed, prompt } from "#properties/framework/specification/checks.ts"

const queue = "cloud_node"

const isInitialization = (node: Node, { previous }: { readonly previous: Node }): boolean =>
  isUninitialised(previous) && !isUninitialised(node)

const cloudNodeController = cloudComponent<View, Write>({
  name: "the cloud node controller",
  part: "cloud-controller-manager",
  queues: [queue],
  of: "nodes",
  reads: ["nodes"],
  events: ["cloudCall.sent", "instance.terminated", "machine.vanished"],
  outputs: ["nodes.updated", "cloudCall.sent"],
  specification,
  reaction_ms: 0,
  backoff_ms: (failures) => backoff_ms(queue, failures),
  observer: (history) => {
    const machines = history.part(CloudMachines)
    const instanceOf = ({ metadata }: Node): View["instance"] => {
      const known = machines.get(metadata.name)
      return known && { id: known.id, type: known.type, zone: known.zone }
    }
    return {
      decisionAt: (line) => {
        const sync = syncIn(history, line, queue)
        const change = committed(line, "nodes")
        if (change?.type === "object.updated" && (sync !== undefined || isInitialization(change.object, change))) {
          const refusals = (sync?.requests ?? []).slice(0, -1).map(({ response }) => response?.code ?? 0)
          const view = { node: change.previous, instance: instanceOf(change.object), refusals }
          return decided<View, Write>(initializationTo(change.object), change.object, view)
        }
        const node = line.event.type === "cloudCall.sent" && sync && history.views.cachesOf(sync).nodes.named(sync.key)
        return node ? decided<View, Write>({ type: "instance.requested" }, node, { node, refusals: [] }) : undefined
      },
      subjectsAt: (line) => {
        if (committed(line, "nodes") !== undefined) return [line.entity]
        if (line.event.type !== "instance.terminated" && line.event.type !== "machine.vanished") return []
        return history.now.nodes.all().filter(isUninitialised).map(({ metadata }) => metadata.uid)
      },
      viewOf: (_, subject) => {
        const { name } = subject.metadata
        // A Node without a machine is deleted instead, once it is not ready.
        const exists = machines.get(name)?.exists === true && machines.gone(name) === undefined
        return { node: subject as Node, instance: exists ? instanceOf(subject as Node) : undefined, refusals: [] }
      }
    }
  }
})

const nameReused: Exemption = {
  name: "name-reused",
  reason: "A binding names its Node without a uid, so the scheduler may have chosen an earlier Node with that name."
}
const boundByUser: Exemption = {
  name: "bound-by-user",
  reason: "The API server accepts any client's binding, and checks no taint."
}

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
    const wasUninitialised = now.nodes.versions(node.metadata.uid).some(({ object }) => isUninitialised(object!))
    if (!isUninitialised(node)) return wasUninitialised ? satisfied : undefined
    // The scheduler waits for volumes between choosing a node and binding the pod.
    const seen = unexpired(history, now.nodes.history(nodeName), line.at_ms,
      hasClaims(change.object) ? bindTimeout_ms : 0)
    const hadAnother = Iterable.some(seen, ({ object }) =>
      object !== undefined && object.metadata.uid !== node.metadata.uid && !isUninitialised(object))
    if (hadAnother) return nameReused
    return ofUsers.arrived(`${namespace}/${name}`, line.at_ms).length > 0 ? boundByUser
      : `${name} was bound to ${nodeName}, which is not initialized`
  }
}

const traits: Traits = { releasedBy: ["nodes/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  allowed(cloudNodeController, {
    id: "cloud-node.initialized-with-instance-data",
    aliases: ["cloud-node.queries-only-uninitialized-nodes", "cloud-node.conflict-retries-bounded"],
    invariants: [77],
    says: "a Node loses the uninitialized taint only together with the cloud's data about its machine",
    conditions: { "node.initialized": "all", "instance.requested": "all" }
  }),
  prompt(cloudNodeController, {
    id: "cloud-node.node-initialized",
    invariants: [77],
    says: "the Node of every cloud machine is initialized within seconds",
    work: { initialization: "node.initialized" }
  }),
  needing(["pods", "nodes"], always("cloud-node.no-pod-before-initialization",
    "no pod is bound to a Node that the cloud controller has not initialized", [77], keepsPodsOff,
    ["pods.updated", ...unansweredEvents])),
  sometimes({ id: "cloud-node.new-node-initialized", says: "a Node that was added during the run is initialized",
    each: "nodes.updated", needs: ["cloud"], uses: [CloudMachines],
    while: (node, context) => isInitialization(node, context)
      && (context.history.part(CloudMachines).get(node.metadata.name)?.since_ms ?? 0) > 0 })
])
