/**
 * The trust assumptions of the properties. A property that subscribes to events of the component under test either
 * checks those events themselves (trust-assumptions/cross-checked.ts), or trusts them as an exemption or a premise. In
 * that case it is listed in `taken`, with the check that covers the event; in `witnessed`, with the properties over
 * outcomes that see the harm which a false report could hide; or in `unchecked`, where a false report would go
 * unnoticed. All other properties rely on committed objects, the simulator, and clients, informers and queues, which
 * are checked separately.
 */
import { words as controllers } from "#properties/trust-assumptions/controllers.ts"
import { words as kubelet } from "#properties/trust-assumptions/kubelet.ts"
import { words as nodes } from "#properties/trust-assumptions/nodes.ts"
import { words as scheduler } from "#properties/trust-assumptions/scheduler.ts"
import { words as store } from "#properties/trust-assumptions/store.ts"
import type { Words } from "#properties/trust-assumptions/entries.ts"

const ofFramework = ["sync.", "expectations."]
const ofKubelet = ["kubelet.", "podWorker.", "podStatus.", "containerStatus.", "nodeStatus.", "probe.", "shortage.",
  "shutdown.", "initialisation."]
const ofScheduler = ["schedulerProcess.", "schedulingQueue.", "schedulerCache.", "schedulerNode.", "scheduling.",
  "podBinding.", "podNomination.", "preemption."]
const ofManager = [...ofFramework, "controllerManager."]

/** By the component that properties are filed under: the events of the component under test. */
export const ownLines: Readonly<Record<string, ReadonlyArray<string>>> = {
  etcd: ["raft.", "vote.", "entry.", "member.", "wal.", "etcdWatch.", "snapshot."],
  "api-server": ["apiServer.", "watchCache.", "serverWatch.", "read.", "write.", "finalizers.", "kv."],
  client: ["request."],
  informer: ["reflector."],
  "work-queue": ["key.", "retry."],
  "leader-election": ["elector."],
  scheduler: ofScheduler,
  ...Object.fromEntries(["controller", "replicaset-controller", "serviceaccount-controller", "namespace-controller",
    "deployment-controller", "disruption-controller", "job-controller", "node-ipam-controller",
    "endpointslice-controller", "ttl-after-finished-controller", "resourcequota-controller",
    "cronjob-controller", "horizontal-pod-autoscaler-controller",
    "statefulset-controller", "daemonset-controller",
    "persistentvolume-binder-controller", "persistentvolume-attach-detach-controller",
    "persistentvolumeclaim-protection", "controller-manager"].map((controller) => [controller, ofManager])),
  "node-lifecycle": [...ofManager, "nodeHealth.", "nodeTaint.", "zone.", "taintEviction."],
  "pod-garbage-collector-controller": [...ofManager, "nodeQuarantine.", "podGc."],
  "garbage-collector-controller": [...ofManager, "garbage.", "garbageOrphaning.", "garbageOwner.", "garbageRelease."],
  "cloud-controller-manager": [...ofFramework, "cloudManager.", "cloudNode.", "idleNode.", "nodeGroup.", "nodeRoute."],
  kubelet: ofKubelet,
  "kube-proxy": ["proxier."],
  // The properties of pods, of the infrastructure and of the whole cluster test these components.
  pod: ofKubelet,
  "container-runtime": ofKubelet,
  "node-network": ["proxier."],
  storage: ofScheduler,
  cluster: [...ofScheduler, ...ofKubelet, ...ofManager],
  // Machines and the cloud belong to the simulator. The others use etcd's responses and the committed objects.
  hardware: [], "cloud-provider": [], linearizability: [], rest: []
}

/** The trust assumptions, grouped by area of the cluster. */
export const words: ReadonlyArray<Words> = [store, scheduler, controllers, nodes, kubelet]
