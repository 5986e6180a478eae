/** The statecharts of the controllers' events. A controller that has only a decision chart needs no entry. */
import { charts as attachDetach } from "#model/controllers/attach-detach.ts"
import { charts as persistentVolume } from "#model/controllers/persistent-volume.ts"
import { charts as cloudNodeLifecycle } from "#model/controllers/cloud-node-lifecycle.ts"
import { charts as daemonSet } from "#model/controllers/daemon-set.ts"
import { charts as cronJob } from "#model/controllers/cron-job.ts"
import { charts as autoscaler } from "#model/controllers/horizontal-pod-autoscaler.ts"
import { charts as deployment } from "#model/controllers/deployment.ts"
import { charts as disruption } from "#model/controllers/disruption.ts"
import { charts as endpointSlice } from "#model/controllers/endpoint-slice.ts"
import { charts as garbageCollector } from "#model/controllers/garbage-collector.ts"
import { charts as job } from "#model/controllers/job.ts"
import { charts as namespace } from "#model/controllers/namespace.ts"
import { charts as nodeGroup } from "#model/controllers/node-group.ts"
import { charts as nodeIpam } from "#model/controllers/node-ipam.ts"
import { charts as nodeLifecycle } from "#model/controllers/node-lifecycle.ts"
import { charts as podGc } from "#model/controllers/pod-gc.ts"
import { charts as replicaSet } from "#model/controllers/replica-set.ts"
import { charts as resourceClaim } from "#model/controllers/resource-claim.ts"
import { charts as resourceQuota } from "#model/controllers/resource-quota.ts"
import { charts as route } from "#model/controllers/route.ts"
import { charts as statefulSet } from "#model/controllers/stateful-set.ts"

/** The charts of objects that a simulated cluster serves only if its topology lists them. */
export const foreignCharts = {
  "daemon-set.daemonSet": daemonSet["daemon-set.daemonSet"],
  "stateful-set.statefulSet": statefulSet["stateful-set.statefulSet"]
} as const

export const charts = {
  ...attachDetach, ...cloudNodeLifecycle, ...deployment, ...disruption, ...endpointSlice, ...garbageCollector, ...job,
  ...namespace, ...nodeGroup, ...nodeIpam, ...nodeLifecycle, ...persistentVolume, ...podGc, ...replicaSet,
  ...cronJob, ...autoscaler,
  ...resourceQuota, ...route, ...daemonSet, ...statefulSet, ...resourceClaim
} as const
