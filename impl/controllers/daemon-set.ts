/**
 * daemon-set: keeps one pod on each eligible node. Spec: model/controllers/daemon-set.ts.
 *
 * Source: pkg/controller/daemon/daemon_controller.go syncDaemonSet, update.go, v1.36.
 * Deviates: A DaemonSet's sync deletes before it creates, and takes a step of the rolling update only if it has nothing
 * else to create or delete. (row daemon-set-write-order)
 * Deviates: A DaemonSet syncs at the moment when a pod becomes available. Kubernetes waits for a whole minReadySeconds
 * after each sync. (row daemon-set-availability-timer)
 */
import { Effect } from "effect"
import { BackOff } from "#impl/keyed-backoff.ts"
import { controller as make, type Seen, type Services, type Write } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import { availableIn_ms, nextAvailableIn_ms } from "#impl/controller/pod-progress.ts"
import { revisionLabel, Revisions } from "#impl/controller/revisions.ts"
import { NotYet, type Sync } from "#impl/controller/sync.ts"
import { templateHash } from "#impl/controller/template-hash.ts"
import { type Census, type Changes, manage, roll } from "#impl/controllers/daemon-set/changes.ts"
import { hashOf, repairHistory, setsOfRevision } from "#impl/controllers/daemon-set/history.ts"
import { eligibilityOf, isUpdated, newPod, setsOfNode, targetOf } from "#impl/controllers/daemon-set/nodes.ts"
import { recordDecision } from "#impl/controllers/daemon-set/trace-events.ts"
import * as limits from "#model/limits/controllers/daemon-set.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver, isReady } from "#model/objects/pod/phase.ts"
import { millisOf } from "#model/objects/time.ts"

interface OwnParts {
  readonly manage: typeof manage
  readonly roll: typeof roll
  /** The order in which a sync takes the nodes. */
  readonly order: (slots: Census["slots"]) => Census["slots"]
}
export interface Parts extends framework.Parts, OwnParts {}
type SyncInput = Seen<"daemonsets", "pods", OwnParts, BackOff>

const boundThenOldest = (a: Pod, b: Pod): number => Number(!a.spec.nodeName) - Number(!b.spec.nodeName)
  || millisOf(a.metadata.creationTimestamp) - millisOf(b.metadata.creationTimestamp)
  || (a.metadata.name < b.metadata.name ? -1 : 1)

/** Kubernetes ranges over a Go map of the nodes that have pods. The UIDs of those pods give a random order too. */
const byPodUid = (slots: Census["slots"]): Census["slots"] =>
  slots.toSorted((a, b) => {
    const [first, second] = [a.pods[0]?.metadata.uid ?? "", b.pods[0]?.metadata.uid ?? ""]
    return Number(first > second) - Number(first < second)
  })

export const censusOf = ({ object: set, owned, readFirst, wall_ms }: SyncInput, hash: string): Census => {
  const nodes = new Map((readFirst as ReadonlyArray<Node>).map((node) => [node.metadata.name, node]))
  const pods = new Map([...nodes.values()].map(({ metadata }) => [metadata.name, [] as ReadonlyArray<Pod>]))
  for (const pod of owned.toSorted(boundThenOldest)) {
    const node = targetOf(pod)
    if (node === undefined || (isOver(pod) && pod.metadata.deletionTimestamp !== undefined)) continue
    pods.set(node, [...pods.get(node) ?? [], pod])
  }
  const slots = [...pods].map(([name, own]) => {
    const node = nodes.get(name)
    return { node: name, pods: own, eligibility: node === undefined ? "deleted" as const : eligibilityOf(set, node) }
  })
  return { set, slots, isUpdated: (pod) => isUpdated(set, hash, pod),
    isOfRevision: ({ metadata }) => metadata.labels?.[revisionLabel] === hash,
    isAvailable: (pod) => availableIn_ms(pod, set.spec.minReadySeconds, wall_ms) <= 0 }
}

const countsOf = ({ isAvailable, isUpdated: hasRevision, slots }: Census) => {
  const desired = slots.filter(({ eligibility }) => eligibility === "run")
  const scheduled = desired.flatMap(({ pods }) => pods.slice(0, 1))
  const numberAvailable = scheduled.filter(isAvailable).length
  return {
    desiredNumberScheduled: desired.length, currentNumberScheduled: scheduled.length, numberAvailable,
    numberReady: scheduled.filter(isReady).length, updatedNumberScheduled: scheduled.filter(hasRevision).length,
    numberUnavailable: desired.length - numberAvailable,
    numberMisscheduled: slots.filter(({ eligibility, pods }) =>
      (eligibility === "keep" || eligibility === "none") && pods.length > 0).length
  }
}

/** Returns the changes, and the time until the back-off of a failed pod ends. */
const changesOf = (
  { memory, parts }: SyncInput, census: Census, { journal, process }: Services
): readonly [Changes, number] => {
  const now_ms = process.monotonic_ms()
  const { metadata: { uid }, spec, status } = census.set
  let wait_ms = Infinity
  const ordered = { ...census, slots: parts.order(census.slots) }
  const managed = parts.manage(ordered, (node) => {
    const key = `${uid}/${status.observedGeneration}/${node}`
    const delay_ms = memory.delay_ms(key, now_ms)
    const isWaiting = delay_ms > 0 && now_ms - memory.updated_ms(key) < delay_ms
    if (isWaiting) wait_ms = Math.min(wait_ms, delay_ms)
    else memory.next(key, now_ms, now_ms)
    return !isWaiting
  })
  const rolls = managed.create.length + managed.delete.length === 0 && spec.updateStrategy.type === "RollingUpdate"
  const changes = rolls ? parts.roll(ordered) : managed
  recordDecision(journal, census, changes, rolls)
  return [changes, wait_ms]
}

const act = Effect.fnUntraced(function*(sync: Sync<"daemonsets">, input: SyncInput, on: Services) {
  const { expectationsSatisfied, object: set, owned, view, wall_ms } = input
  const { metadata: { generation }, spec, status } = set
  const revisions = new Revisions(sync, view, on.client)
  yield* revisions.adoptOrphans
  const { matching } = revisions
  const hash = matching === undefined ? templateHash(spec.template, status.collisionCount) : hashOf(matching)
  const census = censusOf(input, hash)
  const [changes, wait_ms] = expectationsSatisfied ? changesOf(input, census, on)
    : [{ create: [], delete: [] }, Infinity]
  const writes: ReadonlyArray<Write> = [
    ...changes.delete.slice(0, limits.burstReplicas_max).map((object): Write =>
      ({ verb: "delete", resource: "pods", object })),
    ...changes.create.slice(0, limits.burstReplicas_max).map((node): Write =>
      ({ verb: "create", resource: "pods", object: newPod(set, hash, node) }))
  ]
  if (writes.length > 0) sync.plan(writes, true, true)
  if (!revisions.matches(yield* matching ? revisions.promote(matching) : revisions.create(revisionLabel, hash))) {
    yield* sync.put({ ...status, collisionCount: (status.collisionCount ?? 0) + 1 })
    return yield* Effect.fail(new NotYet(`the hash ${hash} belongs to another template`))
  }
  const failure = writes.length === 0 ? undefined : (yield* sync.carryOut(writes)).failure

  const counts = { ...countsOf(census), ...expectationsSatisfied ? { observedGeneration: generation } : {} }
  if (Object.entries(counts).some(([field, count]) => count !== (status[field as keyof typeof counts] ?? 0))) {
    yield* sync.reportActing({ ...status, ...counts })
  }
  if (failure !== undefined) return yield* Effect.fail(failure)
  if (writes.length === 0) yield* repairHistory(sync, on.client, revisions, owned)
  const old = revisions.all.filter((one) => !revisions.matches(one))
  const unused = old.filter((one) => !owned.some(({ metadata }) => metadata.labels?.[revisionLabel] === hashOf(one)))
  const surplus = Math.max(0, old.length - spec.revisionHistoryLimit)
  if (expectationsSatisfied) yield* revisions.delete(unused.slice(0, surplus))
  const again_ms = Math.min(wait_ms, nextAvailableIn_ms(owned, spec.minReadySeconds, wall_ms) ?? Infinity)
  return again_ms === Infinity ? undefined : again_ms
})

export const controller = make<"daemonsets", "pods", OwnParts, BackOff>("daemonset-controller", {
  queue: "daemonset", of: "daemonsets", owns: "pods", selector: ({ spec }) => spec.selector, readsFirst: "nodes",
  isOver: ({ metadata }) => metadata.deletionTimestamp !== undefined,
  also: {
    controllerrevisions: setsOfRevision,
    nodes: setsOfNode
  },
  workers: limits.workers, expects: true, isConsistent: true, act,
  parts: { manage, roll, order: byPodUid },
  memory: () =>
    new BackOff(limits.failedPodBackoff_ms, limits.failedPodBackoff_max_ms, 2 * limits.failedPodBackoff_max_ms)
})
