/**
 * The work that a StatefulSet's controller owes: each step that rules.ts allows, and a status that counts the pods.
 * Source: pkg/controller/statefulset/stateful_set.go syncStatefulSet; stateful_set_control.go computeReplicaStatus,
 * v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { readySince_ms } from "#model/controllers/replica-set/ranking.ts"
import { type Decision, openCreations, openDeletions } from "#model/controllers/stateful-set/rules.ts"
import { viewOf } from "#model/controllers/stateful-set/view.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ObservedObjects } from "#model/observed.ts"
import { isReady } from "#model/pod/phase.ts"
import type { Work } from "#model/specification.ts"

export interface View {
  readonly set: ObservedObjects["statefulsets"]
  /** The pods that the StatefulSet controls, selects and names. */
  readonly pods: ReadonlyArray<Pod>
}

export interface Write {
  readonly type: "pod.created" | "pod.deleted" | "status.written"
}

/** The Unix time at which each ready pod is available, in ascending order. */
const availableFrom_ms = ({ pods, set }: View): ReadonlyArray<number> => {
  const wait_ms = 1_000 * (set.spec.minReadySeconds ?? 0)
  const ready = pods.filter((pod) => pod.status.phase === "Running" && isReady(pod))
  return wait_ms === 0
    ? ready.map(() => -Infinity)
    : ready.map((pod) => readySince_ms(pod) + wait_ms).sort((a, b) => a - b)
}

const wrongStatus = ({ pods, set: { metadata, status } }: View, ready: number): string | undefined => {
  const { availableReplicas = 0, observedGeneration = 0, readyReplicas = 0, replicas = 0 } = status
  if (observedGeneration < metadata.generation) {
    return `it has observedGeneration ${observedGeneration}, expected ${metadata.generation}`
  }
  if (replicas !== pods.length) return `it has status.replicas ${replicas}, expected ${pods.length}`
  if (readyReplicas !== ready) return `it has status.readyReplicas ${readyReplicas}, expected ${ready}`
  return availableReplicas > ready
    ? `it counts ${availableReplicas} available pods, and has ${ready} ready ones`
    : undefined
}

const stepOf = ({ set }: View, decision: Decision): Work<Write> | undefined => {
  const [creation] = openCreations(decision)
  if (creation !== undefined) {
    return { name: "creation", write: "pod.created", detail: `it has no pod ${set.metadata.name}-${creation.ordinal}` }
  }
  const [ordinal] = openDeletions(decision)
  if (ordinal === undefined) return undefined
  return { name: "deletion", write: "pod.deleted", detail: `it has not deleted ${set.metadata.name}-${ordinal}` }
}

/** The first step that the rules allow, now or once more pods are available. */
const nextStep = (view: View, instants_ms: ReadonlyArray<number>): Work<Write> | undefined => {
  const { pods, set } = view
  const revisions = { current: set.status.currentRevision, update: set.status.updateRevision }
  for (const from_ms of new Set([-Infinity, ...instants_ms])) {
    const step = stepOf(view, { view: viewOf(set, pods, revisions, from_ms), chosen: [] })
    if (step !== undefined) return { ...step, from_ms }
  }
  return undefined
}

/** A terminating StatefulSet leaves its pods to the garbage collector. */
export function* due(view: View): Generator<Work<Write>> {
  const { metadata, status } = view.set
  if (hasDeletionTimestamp(view.set)) return
  const instants_ms = availableFrom_ms(view)
  const detail = wrongStatus(view, instants_ms.length)
  if (detail !== undefined) yield { name: "status", write: "status.written", field: "status", detail }
  const { availableReplicas = 0 } = status
  const from_ms = instants_ms[availableReplicas]
  if (from_ms !== undefined) {
    const counted = `it has status.availableReplicas ${availableReplicas}, and a further pod is available`
    yield { name: "availability", write: "status.written", field: "status", from_ms, detail: counted }
  }
  // Only then does the status name the revisions that the rules need.
  const step = status.observedGeneration === metadata.generation ? nextStep(view, instants_ms) : undefined
  if (step !== undefined) yield step
}
