/**
 * The events with which each component reports on itself. A property that subscribes to those of the component under
 * test declares how it uses them, in `trust` (property/traits.ts). All other properties rely on committed objects, the
 * simulator, and clients, informers and queues, which are checked separately.
 */
import { controllers } from "#properties/kubernetes/controllers.ts"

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
  ...Object.fromEntries(["controller", ...Object.keys(controllers), "controller-manager"]
    .map((controller) => [controller, ofManager])),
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
