/** The parts of Kubernetes whose branches a suite should take. */
import type { Replaceable } from "#model/events/replaceable.ts"

export interface Area {
  /** The component whose suite is played. */
  readonly component: Replaceable
  /** The packages with its logic, without the prefix k8s.io/. Each stands for those below it too. */
  readonly packages: ReadonlyArray<string>
}

const controller = (component: Replaceable, ...directories: ReadonlyArray<string>): Area => ({
  component,
  packages: directories.map((directory) => `kubernetes/pkg/controller/${directory}`)
})

export const areas: Readonly<Record<string, Area>> = {
  binder: {
    component: "persistentvolume-binder-controller",
    packages: ["kubernetes/pkg/controller/volume/persistentvolume", "component-helpers/storage/volume"]
  },
  endpoints: controller("endpoints-controller", "endpoint"),
  "node-lifecycle": controller("node-lifecycle", "nodelifecycle", "tainteviction"),
  "resource-claim": controller("resourceclaim-controller", "resourceclaim"),
  // With the default feature gates, the scheduler uses this one of the three allocators.
  allocator: { component: "scheduler", packages: ["dynamic-resource-allocation/structured/internal/incubating"] },
  "scheduler-plugins": { component: "scheduler", packages: ["kubernetes/pkg/scheduler/framework/plugins"] },
  "attach-detach": controller("persistentvolume-attach-detach-controller", "volume/attachdetach"),
  autoscaler: controller("horizontal-pod-autoscaler-controller", "podautoscaler"),
  "cron-job": controller("cronjob-controller", "cronjob"),
  "daemon-set": controller("daemonset-controller", "daemon"),
  deployment: controller("deployment-controller", "deployment"),
  disruption: controller("disruption-controller", "disruption"),
  "endpoint-slice": {
    component: "endpointslice-controller",
    packages: ["kubernetes/pkg/controller/endpointslice", "endpointslice"]
  },
  "ephemeral-volume": controller("ephemeral-volume-controller", "volume/ephemeral"),
  "garbage-collector": controller("garbage-collector-controller", "garbagecollector"),
  job: controller("job-controller", "job"),
  mirroring: controller("endpointslice-mirroring-controller", "endpointslicemirroring"),
  namespace: controller("namespace-controller", "namespace"),
  "pod-gc": controller("pod-garbage-collector-controller", "podgc"),
  "replica-set": controller("replicaset-controller", "replicaset"),
  "replication-controller": controller("replicationcontroller-controller", "replication"),
  "resource-quota": controller("resourcequota-controller", "resourcequota"),
  "service-account": controller("serviceaccount-controller", "serviceaccount"),
  "stateful-set": controller("statefulset-controller", "statefulset"),
  "ttl-after-finished": controller("ttl-after-finished-controller", "ttlafterfinished"),
  "volume-protection": controller("persistentvolumeclaim-protection", "volume/pvcprotection", "volume/pvprotection")
}

export const isIn = ({ packages }: Area, file: string): boolean =>
  packages.some((path) => file.startsWith(`k8s.io/${path}/`))
