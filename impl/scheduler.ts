/**
 * kube-scheduler. Spec: model/scheduler.ts.
 *
 * One fiber runs the scheduling cycles, one after the other; each binding is a fiber of its own.
 * Deviates: The scheduler has no permit plugins or extenders. No property sees this, because the default configuration
 * of kube-scheduler has none either.
 * Deviates: The scheduler writes a pod's volumes and then its ResourceClaims, where Kubernetes writes them
 * concurrently. (row order-of-binding)
 * Deviates: A write of a pod's condition or nomination has a resourceVersion precondition, and a conflict ends it.
 * Kubernetes patches unconditionally, so it may mark a pod that is already bound as unschedulable.
 * (row condition-of-bound-pod)
 * Deviates: A scheduling cycle never reuses the ranking of the previous, similar pod (`OpportunisticBatching`).
 * (row scores-of-nodes)
 */
import { Effect } from "effect"
import { Client, make as makeClient } from "#impl/client.ts"
import { type ApiError, messageOf as errorMessageOf, reasonOf } from "#impl/client/errors.ts"
import { Events } from "#impl/client/events.ts"
import { NamespaceLabels } from "#impl/controller/namespace-labels.ts"
import { omissionOf } from "#impl/controller/shared-parts.ts"
import type { Informers } from "#impl/informer.ts"
import { Journal, journalOf, linesOf } from "#impl/journal.ts"
import { run as runElected } from "#impl/leader-election.ts"
import { Draws, type Network, Process } from "#impl/ports.ts"
import { SchedulerCache } from "#impl/scheduler/cache.ts"
import { deviceMessageOf, type Failure, failurePatch, messageOf, reasonsOf } from "#impl/scheduler/condition.ts"
import { Devices } from "#impl/scheduler/devices.ts"
import { DeviceAttempt } from "#impl/scheduler/devices/attempt.ts"
import { type ClaimChanged, deallocate, DeviceReservation } from "#impl/scheduler/devices/reservation.ts"
import { type PodEvents, podEvents } from "#impl/scheduler/events.ts"
import { execute } from "#impl/scheduler/executor.ts"
import { nodeHandlers, podHandlers } from "#impl/scheduler/handlers.ts"
import { type ChooseNode, NodeChoice, placingOf, podSelectors } from "#impl/scheduler/node-choice.ts"
import type { NodeInfo, PodInfo } from "#impl/scheduler/node-info.ts"
import { Nominator } from "#impl/scheduler/nominator.ts"
import {
  defaultParts, isAssigned, nominationEnded, type Parts, type SchedulerState
} from "#impl/scheduler/parts.ts"
import { PodFilters, type Placed, type Placement, Placer, type Unplaced } from "#impl/scheduler/placement.ts"
import type { Candidate, Preemption } from "#impl/scheduler/preemption.ts"
import { type QueuedPod, SchedulingQueue } from "#impl/scheduler/queue.ts"
import { withRetries } from "#impl/scheduler/retries.ts"
import { StorageCapacities } from "#impl/scheduler/storage-capacity.ts"
import { type NotBound, Volumes } from "#impl/scheduler/volumes.ts"
import * as limits from "#model/limits/scheduler.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { inSync } from "#impl/client/current-sync.ts"
import type { SyncFacts } from "#model/events/client.ts"
import { isAtLeast } from "#model/kinds/releases.ts"

export { defaultParts, type Parts } from "#impl/scheduler/parts.ts"

export interface Config {
  /** Whether pods may use PersistentVolumeClaims. */
  readonly hasStorage?: boolean
  /** Whether pods without topology spread constraints get the default ones. */
  readonly spreadsByDefault?: boolean
  /** The resources that the cluster serves. */
  readonly served?: ReadonlyArray<string>
  /** --leader-elect (default: true). */
  readonly leaderElect?: boolean
}

/** The scheduler's journal writers, one per chart. */
const recorder = (journal: typeof Journal.Service) => ({
  process: journalOf(journal, "scheduler.process", "kube-scheduler"),
  queue: linesOf(journal, "scheduler.queuePod"),
  pod: linesOf(journal, "scheduler.cachePod"),
  node: linesOf(journal, "scheduler.cacheNode"),
  cycle: journalOf(journal, "scheduler.cycle", "cycle"),
  nomination: linesOf(journal, "scheduler.nomination"),
  preemption: linesOf(journal, "scheduler.preemption"),
  binding: linesOf(journal, "scheduler.binding")
})
type Recorder = ReturnType<typeof recorder>

/** The state and services of a running scheduler. */
interface Instance extends SchedulerState {
  readonly client: typeof Client.Service
  readonly process: typeof Process.Service
  readonly parts: Parts
  readonly placer: Placer
  readonly devices: Devices | undefined
  readonly record: Recorder
  readonly events: PodEvents | undefined
  readonly draws: typeof Draws.Service
  readonly binding: Set<string>
  /** The PodDisruptionBudgets, for preemption. */
  readonly budgets: () => Iterable<PodDisruptionBudget>
  /** The resourceVersion that the pod informer has reached. */
  readonly observedVersion: () => string
  readonly informers: typeof Informers.Service
  readonly omitsRetry: () => boolean
  readonly omitsWait: () => boolean
  readonly chooseNode: ChooseNode | undefined
}
/** The scheduler in one scheduling cycle, and in the work that follows from it. */
interface InCycle extends Instance {
  readonly cycle: SyncFacts
  readonly deviceAttempt: DeviceAttempt | undefined
}

/** Makes requests that follow from the cycle, while the next cycles run. */
const forkInCycle = ({ cycle, process }: InCycle, requests: Effect.Effect<void>): void =>
  process.fork(inSync(cycle, requests))

/** The newest observed version of the pod, unless it has been bound or replaced. */
const pendingPod = ({ current }: Instance, { key, uid }: PodInfo): Pod | undefined => {
  const pod = current(key)
  return pod?.metadata.uid === uid && !isAssigned(pod) ? pod : undefined
}

const updateCondition = (scheduler: InCycle, pod: Pod, failure: Failure): void => {
  scheduler.events?.failed(pod, failure.message)
  const nominated = scheduler.nominator.nodeOf(pod.metadata.uid) ?? ""
  const patch = failurePatch(pod, failure, nominated, scheduler.process.wall_ms())
  if (patch === undefined) return
  const { namespace, name } = pod.metadata
  const write = (): Effect.Effect<Pod, ApiError> => scheduler.client.patchStatus("pods", namespace, name, patch)
  // A lasting failure only loses the message; the next attempt writes it again.
  forkInCycle(scheduler, Effect.ignore(withRetries(write, scheduler.omitsRetry)))
}

/** Sets `status.nominatedNodeName`, so that other components know where the pod is going while its volumes bind. */
const publishNomination = (scheduler: Instance, info: PodInfo, node: string): Effect.Effect<void> =>
  Effect.suspend(() => {
  const pod = pendingPod(scheduler, info)
  if (pod === undefined || pod.status.nominatedNodeName === node) return Effect.void
  const { name, namespace, resourceVersion, uid } = pod.metadata
  return Effect.ignore(scheduler.client.patchStatus("pods", namespace, name,
    { metadata: { resourceVersion, uid }, status: { nominatedNodeName: node } }))
})

interface BindingFailure {
  /** The extension point and plugin that failed, in Kubernetes' wording. */
  readonly step: string
  readonly error: ApiError | ClaimChanged | NotBound
}
const failsAs = (step: string) => (error: BindingFailure["error"]): BindingFailure => ({ step, error })

const bindingEnded = (scheduler: InCycle, entry: QueuedPod, node: string, failure?: BindingFailure): void => {
  const { binding, cache, current, parts, queue, record } = scheduler
  const { uid, key } = entry.info
  binding.delete(uid)
  cache.volumes?.unreserve(entry.info.pod)
  if (failure !== undefined) {
    const { error, step } = failure
    const [reason, message] = error._tag === "NotBound" ? [error._tag, `binding volumes: ${error.message}`]
      : error._tag === "ClaimChanged" ? ["Conflict", error.message] : [reasonOf(error), errorMessageOf(error)]
    record.binding(uid, { type: "podBinding.failed", node, reason }, "waiting")
    parts.bindingFailed(scheduler, entry)
    if (scheduler.omitsRetry()) queue.remove(uid, "deleted")
    const pod = pendingPod(scheduler, entry.info)
    if (pod !== undefined) updateCondition(scheduler, pod, { reason: "SchedulerError", message: `${step}: ${message}` })
    return
  }
  record.binding(uid, { type: "podBinding.succeeded", node }, "bound")
  scheduler.events?.scheduled(entry.info.pod, node)
  queue.remove(uid, "bound")
  // The pod was deleted before the informer observed its binding, so no confirmation will come.
  if (current(key)?.metadata.uid !== uid && cache.forget(entry.info.pod)) {
    queue.moved({ kind: "assignedPodDeleted", pod: entry.info })
  }
}

const nodeNamed = ({ cache }: Instance, node: string): NodeInfo | undefined =>
  cache.nodes.find(({ name }) => name === node)

const bind = (scheduler: InCycle, entry: QueuedPod, node: string): void => {
  const { metadata } = entry.info.pod
  scheduler.binding.add(entry.info.uid)
  scheduler.record.binding(entry.info.uid, { type: "podBinding.began", pod: entry.info.key, node }, "binding")
  const { volumes } = scheduler.cache
  const send = () => scheduler.client.bind({
    apiVersion: "v1", kind: "Binding",
    metadata: { name: metadata.name, namespace: metadata.namespace, uid: metadata.uid },
    target: { kind: "Node", name: node }
  })
  // Source: BindPod in pkg/scheduler/util/utils.go, v1.37.
  const sent = isAtLeast(scheduler.parts.release, "1.37") ? withRetries(send) : Effect.asVoid(send())
  const request = Effect.mapError(sent, failsAs('running Bind plugin "DefaultBinder"'))
  const { client, deviceAttempt, process } = scheduler
  const reservation = deviceAttempt && new DeviceReservation(client, deviceAttempt, node, process.wall_ms())
  const binding = reservation === undefined ? request : reservation.write().pipe(
    Effect.mapError(failsAs('running PreBind plugin "DynamicResources"')), Effect.andThen(request))
  const bound = volumes === undefined || claimsOf(entry.info.pod).length === 0 ? binding
    : volumes.preBind(entry.info.pod, nodeNamed(scheduler, node), publishNomination(scheduler, entry.info, node)).pipe(
      Effect.mapError(failsAs('running PreBind plugin "VolumeBinding"')), Effect.andThen(binding))
  const unreserved = reservation === undefined ? bound : Effect.tapError(bound, () => reservation.undo())
  forkInCycle(scheduler, Effect.match(unreserved, {
    onSuccess: () => bindingEnded(scheduler, entry, node),
    onFailure: (failure) => bindingEnded(scheduler, entry, node, failure)
  }))
}

/** Deletes the victims asynchronously, while scheduling cycles continue. */
const startPreemption = (scheduler: InCycle, pod: PodInfo, candidate: Candidate): void => {
  const { client, events, nominator, process, queue, record } = scheduler
  const { node, victims, violations } = candidate
  // There is nothing to delete if all victims are already terminating.
  if (victims.every((victim) => victim.pod.metadata.deletionTimestamp !== undefined)) return
  record.preemption(pod.uid, { type: "preemption.began", pod: pod.key, node: node.name,
    victims: victims.map(({ uid }) => uid), violations }, "evicting")
  queue.preemptionBegan(pod.uid)
  const onDeleted = (victim: Pod): void => events?.preempted(victim, pod.pod, node.name)
  const preemption = execute(client, nominator, pod, candidate, process.wall_ms(), onDeleted)
  forkInCycle(scheduler, Effect.map(preemption, (hasSucceeded) => {
    record.preemption(pod.uid, { type: "preemption.ended", hasFailed: !hasSucceeded }, "idle")
    queue.preemptionEnded(pod.uid, !hasSucceeded)
  }))
}

/** `popped` is the pod as the cycle began. Kubernetes assumes that version (assumeAndReserve). */
const handlePlaced = (
  scheduler: InCycle, entry: QueuedPod, popped: PodInfo, { evaluated, feasible, node }: Placed
): void => {
  const { cache, record } = scheduler
  const { uid } = entry.info
  record.cycle({ type: "scheduling.placed", uid, node, feasible, evaluated }, "idle")
  if (!scheduler.omitsWait()) cache.assume(popped, node)
  const info = cache.volumes && nodeNamed(scheduler, node)
  if (info !== undefined) cache.volumes!.reserve(entry.info.pod, info)
  nominationEnded(scheduler, uid)
  bind(scheduler, entry, node)
}

const handleUnplaced = (scheduler: InCycle, entry: QueuedPod, placement: Unplaced, preemption?: Preemption): void => {
  const { parts, queue, record } = scheduler
  const { nodes, rejections, rejectedBy, preFilterRejection } = placement
  const { info } = entry
  const nodesByPlugin: Record<string, number> = {}
  for (const { name } of rejectedBy) nodesByPlugin[name] = 0
  for (const { by } of rejections.values()) nodesByPlugin[by.name]!++
  const reasons = reasonsOf(rejections.values())
  record.cycle({ type: "scheduling.failed", uid: info.uid, nodes, refused: nodesByPlugin, reasons }, "idle")
  const pod = pendingPod(scheduler, info)
  if (preemption?.kind === "chosen" && pod !== undefined) startPreemption(scheduler, info, preemption.candidate)
  if (nodes === 0) queue.returnError(entry)
  else queue.returnUnschedulable(entry, rejectedBy)
  parts.nominate(scheduler, info, preemption)
  if (pod === undefined) return
  const { client, deviceAttempt } = scheduler
  if (deviceAttempt !== undefined) forkInCycle(scheduler, deallocate(client, deviceAttempt))
  const hasReadClaims = deviceAttempt !== undefined && nodes > 0 && preFilterRejection === deviceAttempt.rejection
  const describe = hasReadClaims ? deviceMessageOf : messageOf
  updateCondition(scheduler, pod, { reason: "Unschedulable", message: describe(nodes, reasons,
    preemption === undefined || preemption.kind === "chosen" ? undefined : preemption.message, preFilterRejection) })
}

interface Decision {
  readonly placement: Placement
  readonly preemption: Preemption | undefined
  /** True if a user's change has dropped the binding. */
  readonly isPostponed?: boolean
}

const decide = (scheduler: InCycle, info: PodInfo): Decision => {
  const { budgets, cache, deviceAttempt, draws, nominator, parts, placer, process } = scheduler
  const snapshot = deviceAttempt === undefined ? cache : { ...cache, nodes: cache.nodes, deviceAttempt }
  const podFilters = new PodFilters(parts.plugins, info, snapshot, parts.nominated(nominator))
  const placement = placer.place(podFilters, snapshot)
  // An error of the allocator on one node rejects the pod on all.
  const hasFailed = deviceAttempt?.rejection !== undefined && podFilters.preFilterRejection === undefined
  if (hasFailed) return decide(scheduler, info)
  if (placement.node !== undefined && scheduler.chooseNode !== undefined) {
    const pods = scheduler.informers.of("pods", podSelectors).values()
    const node = scheduler.chooseNode(placingOf(podFilters, placement.node, cache, pods))
    const chosen = { ...placement, node: node ?? placement.node }
    return { placement: chosen, preemption: undefined, isPostponed: node === undefined }
  }
  if (placement.node !== undefined || placement.nodes === 0) return { placement, preemption: undefined }
  if (placement.preFilterRejection !== undefined) return { placement, preemption: { kind: "waits", message: "" } }
  const preemption = parts.preempt({ podFilters, placement, budgets: [...budgets()], now_ms: process.wall_ms(),
    offset: (nodes) => draws.below("scheduler/preemption", info.uid, nodes) })
  return { placement, preemption }
}

/** One scheduling cycle. It decides on the state at its start, so the result may be stale by its end. */
const cycle = Effect.fnUntraced(function*(instance: Instance, entry: QueuedPod) {
  const { cache, informers, queue, record } = instance
  const { uid, key } = entry.info
  cache.namespaces?.informer?.tell()
  const { pod } = entry.info
  const deviceAttempt = instance.devices && hasDeviceClaims(pod) ? new DeviceAttempt(instance.devices, pod) : undefined
  const scheduler: InCycle = { ...instance, deviceAttempt, cycle: informers.syncOf(`scheduler:${key}`) }
  record.cycle({ type: "scheduling.began", uid, pod: key, revision: Number(scheduler.observedVersion()) }, "scheduling")
  if (entry.info.pod.metadata.deletionTimestamp !== undefined) {
    record.cycle({ type: "scheduling.skipped", uid, reason: "deleting" }, "idle")
    queue.remove(uid, "deleted")
    return
  }
  const popped = { ...entry.info }
  const { isPostponed = false, placement, preemption } = decide(scheduler, popped)
  yield* Effect.sleep(limits.schedulingCycle_ms)
  if (cache.pod(entry.info.pod) !== undefined) {
    // Another client bound the pod during the cycle.
    record.cycle({ type: "scheduling.skipped", uid, reason: "assumed" }, "idle")
  } else if (isPostponed) queue.returnError(entry)
  else if (placement.node !== undefined) handlePlaced(scheduler, entry, popped, placement)
  else handleUnplaced(scheduler, entry, placement, preemption)
})

/** The leader's loop: pops and schedules pods forever. */
const lead = Effect.fnUntraced(function*(scheduler: Instance, untilReady: Effect.Effect<void>) {
  scheduler.record.process({ type: "schedulerProcess.led" }, "leading")
  for (;;) {
    const namespaces = scheduler.cache.namespaces?.informer
    if (namespaces?.hasSynced() === false) yield* namespaces.synced
    const entry = scheduler.queue.pop()
    if (entry === undefined) yield* untilReady
    else yield* cycle(scheduler, entry)
  }
})

export const program = (
  { hasStorage = false, leaderElect = true, served = [], spreadsByDefault = false }: Config = {}, parts?: Partial<Parts>
): Effect.Effect<never, never, Process | Network | Journal | Draws> =>
  Effect.gen(function*() {
    const process = yield* Process
    const draws = yield* Draws
    const record = recorder(yield* Journal)
    const client = yield* makeClient("kube-scheduler")
    const eventRecorder = yield* Events
    const allParts: Parts = { ...defaultParts, ...parts }
    record.process({ type: "schedulerProcess.started", incarnation: process.incarnation }, "standby")

    const ready = process.mailbox<undefined>()
    let isWaiting = false
    const untilReady = Effect.suspend(() => {
      isWaiting = true
      return ready.take
    })
    const queue = new SchedulingQueue(process, allParts.queue, record.queue, () => {
      if (!isWaiting) return
      isWaiting = false
      ready.send(undefined)
    })
    const cache = new SchedulerCache(allParts.cache, { pod: record.pod, node: record.node })
    cache.spreadsByDefault = spreadsByDefault
    const nominator = new Nominator(
      (uid, node) => record.nomination(uid, { type: "podNomination.began", node }, "nominated"),
      (uid) => record.nomination(uid, { type: "podNomination.ended" }, "none"))
    const binding = new Set<string>()

    return yield* Effect.provideService(
      Effect.gen(function*() {
        const informers = yield* allParts.informers
        cache.namespaces = new NamespaceLabels(informers)
        const nodes = informers.of("nodes")
        nodes.addHandlers(nodeHandlers({ queue, cache }))
        const pods = informers.of("pods", podSelectors)
        pods.addHandlers(podHandlers({ queue, cache, nominator }, allParts.isSamePod, (uid) => binding.has(uid)))
        const budgets = informers.of("poddisruptionbudgets")
        if (hasStorage) {
          cache.volumes = new Volumes(informers, pods, client, process, new StorageCapacities(informers, served))
          cache.volumes.follow((claim) => queue.moved({ kind: "claimChanged", claim }))
        }
        const devices =
          served.includes("resourceclaims") ? new Devices(informers, (one) => queue.moved(one)) : undefined
        if (devices !== undefined) queue.lacksClaims = (pod) => typeof devices.claimsOf(pod) === "string"
        const scheduler: Instance = {
          budgets: () => budgets.values(), queue, cache, nominator, draws, client, process, devices,
          current: (key) => pods.get(key), parts: allParts, record, binding,
          events: eventRecorder && podEvents(eventRecorder),
          observedVersion: () => pods.resourceVersion(), informers,
          omitsRetry: yield* omissionOf("retry"), omitsWait: yield* omissionOf("wait for own writes"),
          chooseNode: yield* NodeChoice,
          placer: new Placer(allParts.plugins,
            (pod, feasible, snapshot) => allParts.best(allParts.plugins, pod, feasible, snapshot),
            (pod, among) => allParts.tieBreak(draws, pod, among))
        }
        const run = Effect.gen(function*() {
          yield* nodes.synced
          yield* pods.synced
          yield* budgets.synced
          if (cache.volumes !== undefined) yield* cache.volumes.synced
          if (devices !== undefined) yield* devices.synced
          return yield* lead(scheduler, untilReady)
        })
        // A standby runs its informers too, so its cache is warm when it becomes the leader.
        return yield* leaderElect ? runElected("kube-scheduler", run, true, { isLeaseValid: allParts.hasLeaseLeft })
          : run
      }),
      Client, client)
  })
