/**
 * Every property that Plimsoll checks, in the order in which violations at the same event are reported.
 *
 * To add a property, enter its declaration in its component's list. It also needs a situation or a stored input that
 * meets its premise.
 */
import { properties as apiServer } from "#properties/kubernetes/api-server.ts"
import { properties as client } from "#properties/kubernetes/client.ts"
import { properties as cloudControllerManager } from "#properties/kubernetes/cloud-controller-manager.ts"
import { properties as cloudNode } from "#properties/kubernetes/controllers/cloud-node.ts"
import { properties as cloudNodeLifecycle } from "#properties/kubernetes/controllers/cloud-node-lifecycle.ts"
import { properties as cloudProvider } from "#properties/kubernetes/cloud-provider.ts"
import { properties as cluster } from "#properties/kubernetes/cluster.ts"
import { properties as containerRuntime } from "#properties/kubernetes/container-runtime.ts"
import { properties as controller } from "#properties/kubernetes/controller.ts"
import { properties as controllerManager } from "#properties/kubernetes/controller-manager.ts"
import { controllers } from "#properties/kubernetes/controllers.ts"
import { properties as etcd } from "#properties/kubernetes/etcd.ts"
import { properties as hardware } from "#properties/kubernetes/hardware.ts"
import { properties as informer } from "#properties/kubernetes/informer.ts"
import { properties as kubeProxy } from "#properties/kubernetes/kube-proxy.ts"
import { properties as kubelet } from "#properties/kubernetes/kubelet.ts"
import { properties as leaderElection } from "#properties/kubernetes/leader-election.ts"
import { properties as linearizability } from "#properties/kubernetes/cluster/linearizability.ts"
import { properties as nodeGroup } from "#properties/kubernetes/controllers/node-group.ts"
import { properties as nodeNetwork } from "#properties/kubernetes/node-network.ts"
import { properties as pod } from "#properties/kubernetes/pod.ts"
import { properties as service } from "#properties/kubernetes/controllers/service.ts"
import { properties as rest } from "#properties/kubernetes/cluster/quiescence.ts"
import { properties as route } from "#properties/kubernetes/controllers/route.ts"
import { properties as scheduler } from "#properties/kubernetes/scheduler.ts"
import { properties as storage } from "#properties/kubernetes/storage.ts"
import { properties as workQueue } from "#properties/kubernetes/work-queue.ts"
import type { Property } from "#properties/framework/property.ts"

export const byComponent: Readonly<Record<string, ReadonlyArray<Property>>> = {
  hardware, etcd, linearizability, "api-server": apiServer, pod, client, informer, "work-queue": workQueue,
  "leader-election": leaderElection, scheduler, controller, ...controllers,
  "controller-manager": controllerManager, kubelet, "kube-proxy": kubeProxy,
  "container-runtime": containerRuntime, "node-network": nodeNetwork, "cloud-provider": cloudProvider,
  "cloud-controller-manager": [...cloudControllerManager, ...cloudNode, ...cloudNodeLifecycle, ...nodeGroup,
    ...service, ...route],
  storage, cluster, rest
}

/** Every property that `plimsoll check` checks. */
export const properties: ReadonlyArray<Property> = Object.values(byComponent).flat()
