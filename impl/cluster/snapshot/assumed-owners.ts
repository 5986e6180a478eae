/**
 * Stands in for the owners that a snapshot lacks, or whose controllers are not simulated. Each replaces a pod with an
 * equal one. A static pod or the pod of a DaemonSet returns to its node, and appears on that node's successor.
 * So does a pod that an operator runs for one node.
 */
import { Effect, Struct } from "effect"
import * as client from "#impl/client.ts"
import { untilAnswered } from "#impl/client/until-answered.ts"
import { controllerOf } from "#impl/controller/references.ts"
import * as informer from "#impl/informer.ts"
import { Process } from "#impl/ports.ts"
import type { Program } from "#impl/sim/world.ts"
import type { Evidence } from "#impl/cluster/snapshot/evidence.ts"
import { ownLabelsOf, sentSpecOf } from "#impl/cluster/snapshot/injected.ts"
import { belongsToNode } from "#model/events/snapshot.ts"
import { operatorOf } from "#model/objects/restored-pods.ts"
import type { GivenObjects } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver } from "#model/objects/pod/phase.ts"

/** The annotation of a new Node that names the Node of the snapshot that it replaces. */
export const replacesKey = "plimsoll.test/replaces"

const retry_ms = 10_000 // ASSUMED

/** True if a kubelet or an operator creates the pod again, although it has no controller. */
const returnsUnowned = (pod: Pod): boolean =>
  controllerOf(pod) === undefined && (belongsToNode(pod) || operatorOf(pod) !== undefined)

/** True for a pod that an operator runs for its node. Its name or a label then names that node. */
const isForNode = (pod: Pod): boolean => {
  const { nodeName } = pod.spec
  if (nodeName === undefined || operatorOf(pod) === undefined) return false
  return pod.metadata.name.endsWith(`-${nodeName}`) || Object.values(ownLabelsOf(pod)).includes(nodeName)
}

export const isAssumed = (pod: Pod, evidence: Evidence): boolean =>
  evidence.assumedOwnerOf(pod) !== undefined || returnsUnowned(pod)

/** Such an owner does not wait until the old pod is gone, because the new one gets another name. */
const generatesNames = (pod: Pod): boolean =>
  ["ReplicaSet", "ReplicationController", "Job"].includes(controllerOf(pod)?.kind ?? "")

/** The owner does not give these. Admission refuses a priority that differs from today's PriorityClass. */
const laterFields = ["ephemeralContainers", "nodeName", "preemptionPolicy", "priority", "schedulingGates"] as const

const replacementOf = (pod: Pod): GivenObjects["pods"] => {
  const { annotations, generateName, name, namespace, ownerReferences } = pod.metadata
  const spec = Struct.omit(sentSpecOf(pod), laterFields)
  const naming = generatesNames(pod) ? { generateName: generateName ?? `${controllerOf(pod)!.name}-` } : { name }
  const labels = ownLabelsOf(pod)
  return {
    metadata: {
      ...naming,
      namespace,
      labels,
      ...(annotations && { annotations }),
      ...(ownerReferences && { ownerReferences })
    },
    spec
  }
}

const copyOn = (pod: Pod, { metadata: { name: nodeName, uid } }: Node): GivenObjects["pods"] => {
  const { metadata, spec } = replacementOf(pod)
  const { affinity: _affinity, ...unplaced } = spec!
  const old = pod.metadata.name
  const name = pod.spec.nodeName === nodeName ? old : `${old.replace(`-${pod.spec.nodeName}`, "")}-${nodeName}`
  const labels = Object.entries(metadata!.labels ?? {}).map(([key, value]) => [
    key,
    value === pod.spec.nodeName ? nodeName : value
  ])
  const ownerReferences = (pod.metadata.ownerReferences ?? []).map((owner) =>
    owner.kind === "Node" ? { ...owner, name: nodeName, uid } : owner
  )
  return {
    metadata: { ...metadata, name, labels: Object.fromEntries(labels), ownerReferences },
    spec: { ...unplaced, nodeName }
  }
}

export const program = (evidence: Evidence): Program =>
  Effect.gen(function* () {
    const process = yield* Process
    const api = yield* client.make("assumed-owners")
    const informers = yield* Effect.provideService(informer.make(), client.Client, api)
    const assumed = [...evidence.pods.values()].filter((pod) => isAssumed(pod, evidence))
    const owners = new Set(assumed.flatMap((pod) => controllerOf(pod)?.uid ?? []))
    /** The pods that need no replacement any more. */
    const done = new Set(
      assumed
        .filter((pod) => isOver(pod) || (!isActive(pod) && generatesNames(pod)))
        .map(({ metadata }) => metadata.uid)
    )
    const create = (pod: GivenObjects["pods"]): void =>
      process.fork(untilAnswered(() => api.create("pods", pod), retry_ms))

    /** The pods that return to their node once it is uncordoned. */
    const evicted = new Set<Pod>()
    const nodes = informers.of("nodes")
    nodes.addHandlers({
      added: (node) => {
        const replaced = node.metadata.annotations?.[replacesKey]
        if (replaced === undefined || evidence.has(node.metadata.uid)) return
        const own = assumed.filter((pod) => pod.spec.nodeName === replaced && isActive(pod))
        for (const pod of own) if (belongsToNode(pod) || isForNode(pod)) create(copyOn(pod, node))
      },
      updated: (_, node) => {
        if (node.spec.unschedulable === true) return
        for (const pod of evicted) {
          if (pod.spec.nodeName === node.metadata.name && evicted.delete(pod)) create(copyOn(pod, node))
        }
      }
    })

    const replace = (pod: Pod): void => {
      const owner = controllerOf(pod)
      const isOwn = owner === undefined ? returnsUnowned(pod) : owners.has(owner.uid) || owner.kind === "Node"
      if (!isOwn || done.has(pod.metadata.uid)) return
      done.add(pod.metadata.uid)
      const node = nodes.get(pod.spec.nodeName ?? "")
      if (isForNode(pod) && node?.spec.unschedulable === true) evicted.add(pod)
      else if (!belongsToNode(pod) && !isForNode(pod)) create(replacementOf(pod))
      else if (node !== undefined) create(copyOn(pod, node))
    }
    informers.of("pods").addHandlers({
      updated: (_, pod) => {
        if (pod.metadata.deletionTimestamp !== undefined && generatesNames(pod)) replace(pod)
      },
      deleted: replace
    })
    return yield* Effect.never
  })
