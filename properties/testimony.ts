/**
 * Whose word promises take. One that hears lines of the component which it judges either holds it to what it says
 * (testimony/stated.ts), or takes such a line as an excuse, or as the premise without which nothing is asked. Then it
 * stands in `taken`, with what keeps the word honest, or in `unchecked`: there a component that lies is not found out.
 * All others go by the committed objects and the world, and by clients, informers and queues, which are judged apart.
 */
import { words as controllers } from "#properties/testimony/controllers.ts"
import { words as kubelet } from "#properties/testimony/kubelet.ts"
import { words as nodes } from "#properties/testimony/nodes.ts"
import { words as scheduler } from "#properties/testimony/scheduler.ts"
import { words as store } from "#properties/testimony/store.ts"
import type { Words } from "#properties/testimony/words.ts"

const ofKit = ["sync.", "expectations."]
const ofKubelet = ["kubelet.", "podWorker.", "podStatus.", "containerStatus.", "nodeStatus.", "probe.", "shortage.",
  "shutdown.", "initialisation."]
const ofScheduler = ["schedulerProcess.", "schedulingQueue.", "schedulerCache.", "schedulerNode.", "scheduling.",
  "podBinding.", "podNomination.", "preemption."]
const ofManager = [...ofKit, "controllerManager."]

/** By the component that promises are filed under: the lines of whom they judge. */
export const ownLines: Readonly<Record<string, ReadonlyArray<string>>> = {
  etcd: ["raft.", "vote.", "entry.", "member.", "wal.", "etcdWatch."],
  "api-server": ["apiServer.", "watchCache.", "serverWatch.", "read.", "write.", "finalizers.", "kv."],
  client: ["request."],
  informer: ["reflector."],
  "work-queue": ["key.", "retry."],
  "leader-election": ["elector."],
  scheduler: ofScheduler,
  ...Object.fromEntries(["controller", "replicaset-controller", "serviceaccount-controller", "namespace-controller",
    "deployment-controller", "disruption-controller", "job-controller", "node-ipam-controller",
    "endpointslice-controller", "ttl-after-finished-controller", "resourcequota-controller",
    "persistentvolume-binder-controller", "persistentvolume-attach-detach-controller",
    "persistentvolumeclaim-protection", "controller-manager"].map((controller) => [controller, ofManager])),
  "node-lifecycle": [...ofManager, "nodeHealth.", "nodeTaint.", "zone.", "taintEviction."],
  "pod-garbage-collector-controller": [...ofManager, "nodeQuarantine.", "podGc."],
  "garbage-collector-controller": [...ofManager, "garbage.", "garbageOrphaning.", "garbageOwner.", "garbageRelease."],
  "cloud-controller-manager": [...ofKit, "cloudManager.", "cloudNode.", "idleNode.", "nodeGroup.", "nodeRoute."],
  kubelet: ofKubelet,
  "kube-proxy": ["proxier."],
  // What is promised of pods, of the world's parts and of the whole is kept by these.
  pod: ofKubelet,
  "container-runtime": ofKubelet,
  "node-network": ["proxier."],
  storage: ofScheduler,
  cluster: [...ofScheduler, ...ofKubelet, ...ofManager],
  // Machines and the cloud are the world; the others hear what clients of etcd were told, and the committed objects.
  hardware: [], "cloud-provider": [], linearizability: [], rest: []
}

/** By wing of the cluster. */
export const words: ReadonlyArray<Words> = [store, scheduler, controllers, nodes, kubelet]
