/** The functions that the cluster has at those override points which probes observe. */
import * as apiServer from "#impl/api-server/parts.ts"
import type { Parts } from "#impl/cluster/options.ts"
import * as containerRuntime from "#impl/container-runtime.ts"
import * as controller from "#impl/controller.ts"
import * as attachDetach from "#impl/controllers/attach-detach.ts"
import { manage } from "#impl/controllers/daemon-set/changes.ts"
import { split } from "#impl/controllers/deployment/scaling.ts"
import * as endpointSlice from "#impl/controllers/endpoint-slice.ts"
import * as garbageCollector from "#impl/controllers/garbage-collector.ts"
import { contradicts } from "#impl/controllers/horizontal-pod-autoscaler/recommendation.ts"
import { writesOf } from "#impl/controllers/job/writes.ts"
import * as nodeLifecycle from "#impl/controllers/node-lifecycle.ts"
import { cachedClaim } from "#impl/controllers/persistent-volume/volumes.ts"
import * as claimPods from "#impl/controllers/resource-claim/pods.ts"
import * as service from "#impl/controllers/service.ts"
import * as statefulSet from "#impl/controllers/stateful-set.ts"
import * as etcd from "#impl/etcd.ts"
import * as kubeProxy from "#impl/kube-proxy.ts"
import * as kubelet from "#impl/kubelet/parts.ts"
import * as election from "#impl/leader-election.ts"
import * as scheduler from "#impl/scheduler/parts.ts"

const { mayAct, postpones } = controller.defaultParts

export const healthyParts: Parts = {
  apiServer: apiServer.defaultParts,
  attachDetach: attachDetach.ownParts,
  cloud: { service: service.defaultParts },
  containerRuntime: containerRuntime.defaultParts,
  controllerManager: { election: { stopsLeading: election.defaultParts.stopsLeading } },
  daemonSet: { manage },
  deployment: { split },
  endpointSlice: endpointSlice.ownParts,
  etcd: etcd.defaultParts,
  garbageCollector: garbageCollector.defaultParts,
  horizontalPodAutoscaler: { contradicts },
  job: { mayAct, postpones, writes: writesOf },
  kubeProxy: kubeProxy.defaultParts,
  kubelet: kubelet.defaultParts,
  nodeLifecycle: nodeLifecycle.defaultParts,
  persistentVolume: { cachedClaim },
  replicaSet: { mayAct, postpones },
  resourceClaim: claimPods.parts,
  scheduler: scheduler.defaultParts,
  statefulSet: statefulSet.ownParts
}
