/**
 * The composed model as data: all charts, and the scopes in which they are searched together. cluster/scope.ts defines
 * the types of a scope, and each scope is in cluster/<name>.ts.
 */
import type { AnyStateMachine } from "xstate"
import { charts as apiServer } from "#model/api-server.ts"
import { cronJobConcurrency } from "#model/cluster/cron-job-concurrency.ts"
import { garbageCollection } from "#model/cluster/garbage-collection.ts"
import { leaderElection as leaderElectionScope } from "#model/cluster/leader-election.ts"
import { machinePower } from "#model/cluster/machine-power.ts"
import { preemption } from "#model/cluster/preemption.ts"
import { jobTracking } from "#model/cluster/job-tracking.ts"
import { nodeReplacement } from "#model/cluster/node-replacement.ts"
import { podProbing } from "#model/cluster/pod-probing.ts"
import { podTermination } from "#model/cluster/pod-termination.ts"
import { raftElection } from "#model/cluster/raft-election.ts"
import { serviceEndpoints } from "#model/cluster/service-endpoints.ts"
import { statefulSetIdentity } from "#model/cluster/stateful-set-identity.ts"
import { volumeAttachment } from "#model/cluster/volume-attachment.ts"
import type { Scope } from "#model/cluster/scope.ts"
import { charts as client } from "#model/client.ts"
import { charts as cloudControllerManager } from "#model/cloud-controller-manager.ts"
import { charts as cloudProvider } from "#model/cloud-provider.ts"
import { charts as containerRuntime } from "#model/container-runtime.ts"
import { charts as controller } from "#model/controller.ts"
import { charts as controllerManager } from "#model/controller-manager.ts"
import { charts as controllers } from "#model/controllers.ts"
import { charts as etcd } from "#model/etcd.ts"
import { charts as hardware } from "#model/hardware.ts"
import { charts as informer } from "#model/informer.ts"
import { charts as kubeProxy } from "#model/kube-proxy.ts"
import { charts as kubelet } from "#model/kubelet.ts"
import { charts as leaderElection } from "#model/leader-election.ts"
import { charts as nodeNetwork } from "#model/node-network.ts"
import { charts as pod } from "#model/pod.ts"
import { charts as scheduler } from "#model/scheduler.ts"
import { charts as storage } from "#model/storage.ts"
import { charts as workQueue } from "#model/work-queue.ts"

/** Every chart, by the name that events use for it. */
export const charts: Readonly<Record<string, AnyStateMachine>> = {
  ...hardware, ...containerRuntime, ...kubelet, ...etcd, ...client, ...informer, ...workQueue, ...leaderElection,
  ...controller, ...controllerManager, ...scheduler, ...apiServer, ...controllers, ...pod, ...nodeNetwork,
  ...kubeProxy, ...cloudProvider, ...cloudControllerManager, ...storage
} as {}

/** What `plimsoll model-check` searches, from small to large. */
export const scopes: ReadonlyArray<Scope> = [
  podTermination({ program: "server", crashes: 1, losses: 1 }),
  podTermination({ program: "stubborn", crashes: 1, losses: 1 }),
  podProbing({ crashes: 2 }),
  machinePower({ failures: 3 }),
  garbageCollection({ crashes: 1, losses: 1 }),
  volumeAttachment({ moves: 2, deaths: 2 }),
  serviceEndpoints({ changes: 2, restarts: 1, reboots: 1, refusals: 1 }),
  cronJobConcurrency({ policy: "Forbid", crashes: 2, isPrompt: true }),
  cronJobConcurrency({ policy: "Replace", crashes: 2, isPrompt: true }),
  jobTracking({ failures: 1, crashes: 1 }),
  preemption({ preemptors: ["p", "q"], losses: 2 }),
  nodeReplacement({ pods: 2, deaths: 2, losses: 2, crashes: 1 }),
  statefulSetIdentity({ policy: "OrderedReady", failures: 1, crashes: 1, losses: 1 }),
  statefulSetIdentity({ policy: "Parallel", failures: 1, crashes: 1, losses: 1 }),
  leaderElectionScope({ candidates: ["a", "b"], leaseDuration_ms: 20_000, revision_max: 2, crashes: 1, losses: 0 }),
  raftElection({ members: ["m0", "m1", "m2"], candidates: ["m0", "m1"], term_max: 2, crashes: 1, losses: 0,
    duplicates: 0 })
]
