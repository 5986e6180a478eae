/** The properties of each controller, keyed by the name under which the controller manager starts it. */
import { properties as deployment, situations as deployments } from "#properties/controllers/deployment.ts"
import { properties as daemonSet, situations as daemonSets } from "#properties/controllers/daemon-set.ts"
import { properties as statefulSet, situations as statefulSets } from "#properties/controllers/stateful-set.ts"
import { properties as attachDetach } from "#properties/controllers/attach-detach.ts"
import { properties as persistentVolume } from "#properties/controllers/persistent-volume.ts"
import { properties as volumeProtection } from "#properties/controllers/volume-protection.ts"
import { properties as disruption, situations as disruptions } from "#properties/controllers/disruption.ts"
import { properties as garbageCollector } from "#properties/controllers/garbage-collector.ts"
import { properties as job, situations as jobs } from "#properties/controllers/job.ts"
import { properties as namespace } from "#properties/controllers/namespace.ts"
import { properties as endpointSlice } from "#properties/controllers/endpoint-slice.ts"
import { properties as nodeIpam } from "#properties/controllers/node-ipam.ts"
import { properties as nodeLifecycle } from "#properties/controllers/node-lifecycle.ts"
import { properties as podGc } from "#properties/controllers/pod-gc.ts"
import { properties as replicaSet } from "#properties/controllers/replica-set.ts"
import { properties as resourceQuota, situations as quotas } from "#properties/controllers/resource-quota.ts"
import { properties as serviceAccount } from "#properties/controllers/service-account.ts"
import { properties as ttlAfterFinished } from "#properties/controllers/ttl-after-finished.ts"
import type { Property } from "#properties/property.ts"
import { properties as ephemeralVolume } from "#properties/controllers/ephemeral-volume.ts"
import { properties as mirroring } from "#properties/controllers/endpoint-slice-mirroring.ts"
import { properties as replicationController } from "#properties/controllers/replication-controller.ts"

export const controllers: Readonly<Record<string, ReadonlyArray<Property>>> = {
  "replicaset-controller": replicaSet,
  "node-lifecycle": nodeLifecycle,
  "pod-garbage-collector-controller": podGc,
  "serviceaccount-controller": serviceAccount,
  "namespace-controller": namespace,
  "deployment-controller": [...deployment, ...deployments],
  "disruption-controller": [...disruption, ...disruptions],
  "garbage-collector-controller": garbageCollector,
  "job-controller": [...job, ...jobs],
  "node-ipam-controller": nodeIpam,
  "endpointslice-controller": endpointSlice,
  "ttl-after-finished-controller": ttlAfterFinished,
  "resourcequota-controller": [...resourceQuota, ...quotas]
}

/** The controllers that run only in clusters with storage. */
export const controllersOfStorage: Readonly<Record<string, ReadonlyArray<Property>>> = {
  "persistentvolume-binder-controller": persistentVolume,
  "persistentvolume-attach-detach-controller": attachDetach,
  "persistentvolumeclaim-protection": volumeProtection,
  "ephemeral-volume-controller": ephemeralVolume
}

/** The controllers that run only in clusters that serve their kinds. */
export const controllersOfSets: Readonly<Record<string, ReadonlyArray<Property>>> = {
  "statefulset-controller": [...statefulSet, ...statefulSets],
  "daemonset-controller": [...daemonSet, ...daemonSets],
  "replicationcontroller-controller": replicationController,
  "endpointslice-mirroring-controller": mirroring
}
