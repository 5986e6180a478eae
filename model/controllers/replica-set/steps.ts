/** The ReplicaSet controller in the exhaustive search. */
import { type Mover, moverOf, type Observed } from "#model/composition/mover.ts"
import { freeName, podOf } from "#model/composition/new-objects.ts"
import { now_ms, patched, type Request } from "#model/composition/requests.ts"
import { controllerOf } from "#model/controller.ts"
import { cachedIn, idleView, type UnobservedWrite } from "#model/controller/owner-view.ts"
import { contains } from "#model/controller/template.ts"
import { specification } from "#model/controllers/replica-set/decision.ts"
import { betterVictims, type CrowdOf } from "#model/controllers/replica-set/ranking.ts"
import { censusOf, crowdIn, missingPods, type View, type Write } from "#model/controllers/replica-set/rules.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"

const name = "the ReplicaSet controller"

export interface ReplicaSetOptions {
  /** The fields of the status that another component or a property reads (default: all). No others are stored. */
  readonly reported?: ReadonlyArray<keyof ReplicaSet["status"]> | undefined
  /** True if another object refers to pods by their names. */
  readonly namesPods?: boolean
}

const ownWrite = (type: UnobservedWrite["type"], pod: Pod): UnobservedWrite => ({
  type,
  pod,
  isOfEarlierSync: false,
  age_ms: 0
})

/** A sync may go on while others write, so the writes that the cache lacks count as those of the current sync. */
const viewOf = (objects: Observed, set: ReplicaSet): View => {
  const unobserved = objects.unobserved("pods").flatMap(({ after, author, before }) => {
    const pod = (before ?? after) as Pod
    if (author !== name || controllerOf(pod)?.uid !== set.metadata.uid) return []
    return ownWrite(before === undefined ? "pod.created" : "pod.deleted", pod)
  })
  let crowd: CrowdOf
  return {
    ...idleView(cachedIn(objects.pods, set), now_ms),
    unobserved,
    crowd: () => (crowd ??= crowdIn(objects, set))
  }
}

function* deletions(view: View, last: Write | undefined): Generator<Write> {
  const { active } = censusOf(view)
  // The victims of one sync are a set, so each is proposed in one order only: by rank, as names must not matter.
  const ranks = new Map(active.map((pod) => [pod, betterVictims(active, pod, view.now_ms, view.crowd()).length]))
  const ranked = active.toSorted((a, b) => ranks.get(a)! - ranks.get(b)!)
  const first = last?.type === "pod.deleted" ? ranked.indexOf(last.pod) + 1 : 0
  for (const pod of ranked.slice(first)) {
    const isDeleted = view.unobserved.some((write) => write.pod.metadata.uid === pod.metadata.uid)
    if (!isDeleted) yield { type: "pod.deleted", pod, previous: pod }
  }
}

function* candidates(view: View, earlier: ReadonlyArray<Write>, { namesPods }: ReplicaSetOptions): Generator<Write> {
  const { owner, pods } = view.cached
  const taken = [...pods, ...view.unobserved.map(({ pod }) => pod)].map(({ metadata }) => metadata.name)
  // One creation too many is enough for the rules to refuse.
  if (missingPods(view) > 0 && earlier.length <= missingPods(view)) {
    yield { type: "pod.created", pod: podOf(owner, {}, namesPods ? freeName(owner, taken) : undefined) }
  }
  if (missingPods(view) < 0) yield* deletions(view, earlier.at(-1))
  if (earlier.length > 0) return
  const { counts } = censusOf(view)
  const status = { ...counts, availableReplicas: counts.readyReplicas, observedGeneration: owner.metadata.generation }
  yield { type: "status.written", previous: owner, owner: patched(owner, { status }) }
}

const requestsOf = (write: Write, { reported }: ReplicaSetOptions): ReadonlyArray<Request> => {
  if (write.type === "pod.created") return [{ verb: "create", target: write.pod }]
  if (write.type === "pod.deleted") return [{ verb: "delete", target: write.pod }]
  if (write.type !== "status.written") return []
  const { owner, previous } = write
  const status = reported ? Object.fromEntries(reported.map((field) => [field, owner.status[field]])) : owner.status
  // After a conflict the controller reads the ReplicaSet, and sends the same status again.
  return contains(previous.status, status) ? [] : [{ verb: "patch", target: previous, parts: { status } }]
}

export const replicaSetMover = (options: ReplicaSetOptions = {}): Mover =>
  moverOf<View, Write>({
    name,
    process: "controller-manager",
    of: "replicasets",
    remembers: true,
    specification,
    view: viewOf,
    candidates: (view, earlier) => candidates(view, earlier, options),
    after: (view, write) => {
      if (write.type !== "pod.created" && write.type !== "pod.deleted") return undefined
      const count = view.sync.created.surely + Number(write.type === "pod.created")
      return {
        ...view,
        unobserved: [...view.unobserved, ownWrite(write.type, write.pod)],
        sync: { ...view.sync, created: { surely: count, possibly: count } }
      }
    },
    requests: (_, write) => requestsOf(write, options),
    isWaiting: ({ unobserved }) => unobserved.length > 0
  })
