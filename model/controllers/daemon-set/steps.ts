/**
 * The DaemonSet controller in the exhaustive search.
 * Deviates: The search has no ControllerRevisions, and a failed pod is deleted without a back-off. No verdict rests on
 * this, because the exhaustive search claims only its own scope, and the simulator confirms its counterexamples.
 */
import { isBehind, type Mover, moverOf, type Observed } from "#model/composition/mover.ts"
import { hashOf, podOf } from "#model/composition/new-objects.ts"
import { now_ms, patched, type Request } from "#model/composition/requests.ts"
import { cachedIn } from "#model/controller/owner-view.ts"
import { contains } from "#model/controller/template.ts"
import { countsOf } from "#model/controllers/daemon-set/due.ts"
import { tolerationsOf, viewOf } from "#model/controllers/daemon-set/view.ts"
import { specification, type View, type Write } from "#model/controllers/daemon-set/writes.ts"
import type { DaemonSet } from "#model/objects/daemon-set.ts"
import type { Pod } from "#model/objects/pod.ts"

const name = "the DaemonSet controller"

const viewIn = (objects: Observed, set: DaemonSet): View | undefined => {
  if (isBehind(objects, name, ["pods", "daemonsets"])) return undefined
  const { pods } = cachedIn(objects.pods, set)
  const seen = { set, hash: hashOf(set.spec.template), nodes: objects.nodes.all(), pods }
  return { ...seen, view: viewOf({ ...seen, wall_ms: now_ms }), creations: [], deletions: [], backOffs: [] }
}

/** Source: ReplaceDaemonSetPodNodeNameNodeAffinity in pkg/controller/daemon/util/daemonset_util.go, v1.36. */
export const pinnedTo = (pod: Pod, node: string): Pod => {
  const { affinity } = pod.spec
  const term = { matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] }
  const nodeAffinity = {
    ...affinity?.nodeAffinity,
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] }
  }
  return patched(pod, { spec: { affinity: { ...affinity, nodeAffinity } } })
}

function* candidates({ hash, nodes, pods, set, view }: View): Generator<Write> {
  const unpinned = podOf(set as DaemonSet, { "controller-revision-hash": hash! })
  const pod = patched(unpinned, { spec: { tolerations: tolerationsOf(set) } })
  for (const { metadata } of nodes)
    yield { type: "pod.created", node: metadata.name, pod: pinnedTo(pod, metadata.name) }
  for (const { metadata } of pods) yield { type: "pod.deleted", pod: metadata.name, clock_ms: now_ms }
  const status = { ...countsOf(view), observedGeneration: set.metadata.generation! }
  yield { type: "status.written", status, previous: set.status }
}

const requestsOf = ({ pods, set }: View, write: Write, hasStatus: boolean): ReadonlyArray<Request> => {
  if (write.type === "pod.created") return [{ verb: "create", target: write.pod }]
  if (write.type === "pod.deleted") {
    return [{ verb: "delete", target: pods.find(({ metadata }) => metadata.name === write.pod)! }]
  }
  const status = hasStatus ? write.status : { observedGeneration: write.status.observedGeneration }
  return contains(set.status, status) ? [] : [{ verb: "patch", target: set as DaemonSet, parts: { status } }]
}

/** Without `hasStatus`, only the observedGeneration of the status is stored. */
export const daemonSetMover = (hasStatus: boolean): Mover =>
  moverOf<View, Write>({
    name,
    process: "controller-manager",
    of: "daemonsets",
    remembers: true,
    specification,
    view: viewIn,
    candidates,
    requests: (view, write) => requestsOf(view, write, hasStatus)
  })
