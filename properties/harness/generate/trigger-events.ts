/** The event types that each kind of process records, from the event schemas. They serve as triggers for faults. */
import type { Event } from "#model/events.ts"
import { ApiServerEvent } from "#model/events/api-server.ts"
import { ClientEvent } from "#model/events/client.ts"
import { CloudControllerManagerEvent } from "#model/events/cloud-controller-manager.ts"
import { ControllerManagerEvent } from "#model/events/controller-manager.ts"
import { CloudNodeLifecycleEvent } from "#model/events/controllers/cloud-node-lifecycle.ts"
import { ControllerEvent } from "#model/events/controllers.ts"
import { EtcdEvent } from "#model/events/etcd.ts"
import { KubeProxyEvent } from "#model/events/kube-proxy.ts"
import { KubeletEvent } from "#model/events/kubelet.ts"
import { NodeGroupEvent } from "#model/events/controllers/node-group.ts"
import { SchedulerEvent } from "#model/events/scheduler.ts"

type ByComponent = Readonly<Record<string, ReadonlyArray<Event["type"]>>>
type Group = ReadonlyArray<{ readonly fields: { readonly type: { readonly schema: { readonly literal: unknown } } } }>
const typesOf = (...groups: ReadonlyArray<unknown>): ReadonlyArray<string> =>
  groups.flatMap((group) => (group as Group).map(({ fields }) => String(fields.type.schema.literal)))
const begins = (...subjects: ReadonlyArray<string>) => (type: string): boolean =>
  subjects.some((subject) => type.startsWith(`${subject}.`))
const isOfRuntime = begins("sandbox", "container", "image")
const isOfRequests = begins("kv")
const isCommitted = begins("object")

const events: Readonly<Record<string, ReadonlyArray<string>>> = {
  etcd: typesOf(EtcdEvent).filter((type) => !isOfRequests(type)),
  "api-server": [...typesOf(ApiServerEvent).filter((type) => !isCommitted(type)),
    ...typesOf(EtcdEvent).filter(isOfRequests)],
  scheduler: typesOf(ClientEvent, SchedulerEvent),
  "controller-manager": typesOf(ClientEvent, ControllerManagerEvent, ControllerEvent),
  kubelet: [...typesOf(ClientEvent), ...typesOf(KubeletEvent).filter((type) => !isOfRuntime(type))],
  "container-runtime": typesOf(KubeletEvent).filter(isOfRuntime),
  "kube-proxy": typesOf(KubeProxyEvent),
  "cloud-controller-manager": typesOf(ClientEvent, CloudControllerManagerEvent, CloudNodeLifecycleEvent,
    NodeGroupEvent),
  "csi-driver": typesOf(ClientEvent)
}
/** Events around a process's external effects. A crash between two of them leaves work half done. */
const writes: ByComponent = {
  etcd: ["entry.applied", "entry.applied", "vote.granted", "raft.campaigned", "raft.elected"],
  "api-server": ["kv.invoked", "kv.returned", "write.requested", "write.done"],
  scheduler: ["request.sent", "request.answered", "elector.acquired", "schedulerCache.assumed", "podBinding.began"],
  "controller-manager": ["request.sent", "request.answered", "request.answered", "elector.acquired"],
  kubelet: ["request.sent", "request.answered", "kubelet.registered", "podStatus.posted", "containerStatus.started"],
  "container-runtime": ["sandbox.created", "container.created", "container.started", "container.stopping",
    "container.exited"],
  "kube-proxy": ["proxier.syncBegan", "proxier.synced"],
  "cloud-controller-manager": ["request.sent", "request.answered", "elector.acquired", "sync.planned"],
  "csi-driver": ["request.sent", "request.answered", "sync.planned"]
}
/** Decisions that take several writes to carry out. They are rare, so the first few occurrences are the triggers. */
const decisions: ByComponent = {
  etcd: ["raft.campaigned", "raft.elected", "vote.granted"],
  "api-server": ["kv.invoked", "write.requested", "finalizers.emptied"],
  scheduler: ["elector.acquired", "schedulerCache.assumed", "podBinding.began", "podBinding.failed",
    "scheduling.failed", "preemption.began"],
  "controller-manager": ["elector.acquired", "sync.planned", "sync.batchStarted", "expectations.set",
    "podGc.chosen", "podGc.markedFailed", "garbage.judged", "garbageRelease.began", "nodeHealth.markedUnknown",
    "nodeTaint.queued",
    "nodeTaint.added", "zone.changed", "taintEviction.scheduled", "taintEviction.started"],
  kubelet: ["kubelet.registered", "podWorker.started", "podWorker.rejected", "podWorker.terminating",
    "podWorker.terminated", "containerStatus.exited", "probe.failed"],
  "container-runtime": ["sandbox.created", "container.created", "container.stopping", "image.pullBegan"],
  "kube-proxy": ["proxier.changed", "proxier.syncBegan"],
  "cloud-controller-manager": ["elector.acquired", "sync.planned", "cloudNode.missed", "nodeGroup.asked",
    "idleNode.drained"],
  "csi-driver": ["elector.acquired", "sync.planned", "sync.wrote"]
}
/** Events that fewer than half of 250 generated runs recorded, and after which work remains to be done. */
const rare: ByComponent = {
  etcd: ["wal.truncated", "raft.outvoted", "raft.quorumLost", "history.marked"],
  "api-server": ["finalizers.emptied", "watchCache.reset", "apiServer.draining", "apiServer.becameUnready",
    "write.outcomeUnknown"],
  scheduler: ["podBinding.failed", "scheduling.failed", "schedulingQueue.woken", "schedulerCache.forgotten",
    "elector.lost", "preemption.began"],
  "controller-manager": ["sync.stale", "sync.failed", "expectations.forgotten",
    "nodeHealth.markedUnknown", "nodeHealth.gone",
    "nodeTaint.queued", "nodeTaint.added", "nodeTaint.swapped", "nodeTaint.cleared",
    "zone.gone", "taintEviction.scheduled", "taintEviction.started", "podGc.chosen", "podGc.markedFailed",
    "nodeQuarantine.began", "nodeQuarantine.ended", "garbage.judged", "garbageRelease.began", "retry.postponed"],
  kubelet: ["podWorker.rejected", "containerStatus.found", "containerStatus.backedOff", "containerStatus.pullFailed",
    "probe.failed"],
  "container-runtime": ["container.killed", "image.pullFailed"],
  "kube-proxy": ["proxier.changed"],
  "cloud-controller-manager": ["cloudNode.missed", "cloudNode.deleted", "nodeGroup.asked", "nodeGroup.failed",
    "idleNode.drained"],
  "csi-driver": ["sync.failed", "retry.postponed"]
}
/** Events during a process's start-up. */
const beginnings: ByComponent = {
  etcd: ["wal.truncated", "wal.truncated", "member.bootstrapped", "member.recovered", "raft.recovered",
    "raft.followed"],
  "api-server": ["apiServer.started", "watchCache.initialised", "apiServer.becameReady"],
  scheduler: ["schedulerProcess.started", "reflector.listStarted", "reflector.listed", "elector.started",
    "elector.acquired"],
  "controller-manager": ["controllerManager.started", "elector.started", "elector.acquired", "reflector.listStarted",
    "reflector.listed", "nodeHealth.seen"],
  kubelet: ["reflector.listStarted", "reflector.listed", "kubelet.registered", "kubelet.synced", "nodeStatus.posted"],
  "container-runtime": ["sandbox.stopped", "container.exited", "container.exited", "sandbox.created",
    "container.created"],
  "kube-proxy": ["reflector.listStarted", "reflector.listed", "proxier.initialized", "proxier.syncBegan"],
  "cloud-controller-manager": ["cloudManager.started", "elector.started", "elector.acquired", "reflector.listed"],
  "csi-driver": ["elector.started", "elector.acquired", "reflector.listed"]
}
/** "scheduler" of "scheduler/1", and of "scheduler". */
const componentOf = (process: string): string => process.split("/")[0]!
/** The components that every cluster has. */
export const components = Object.keys(events)
  .filter((component) => component !== "cloud-controller-manager" && component !== "csi-driver")
export const eventsOf = (process: string): ReadonlyArray<string> => events[componentOf(process)]!
export const writesOf = (process: string): ReadonlyArray<string> => writes[componentOf(process)]!
export const beginningsOf = (process: string): ReadonlyArray<string> => beginnings[componentOf(process)]!
export const decisionsOf = (process: string): ReadonlyArray<string> => decisions[componentOf(process)]!
export const rareEventsOf = (process: string): ReadonlyArray<string> => rare[componentOf(process)]!
