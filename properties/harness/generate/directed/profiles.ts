/** What the runs of each component consist of. A component with several jobs has a profile for each. */
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import type { ComponentName } from "#harness/generate/component-names.ts"
import type { FocusArea } from "#harness/generate/focus-area-names.ts"
import { longWaits } from "#harness/generate/long-waits.ts"

export type FaultPattern =
  | "crash"
  | "restart"
  | "outage"
  | "pause"
  | "staleWatch"
  | "relist"
  | "staleServer"
  | "connection"
  | "request"
  | "environment"
  | "lostNode"

export interface Profile {
  readonly component: ComponentName
  /** A run takes its swarm options, operation sequences and sessions from one of these. */
  readonly areas: ReadonlyArray<FocusArea>
  /** Its share of the work, relative to the other profiles. */
  readonly weight: number
  /** The operations that create a run's first objects. */
  readonly first: ReadonlyArray<Operation["type"]>
  /** The operations on the component's own objects, and the rarer ones on the objects around them. */
  readonly own: RegExp
  readonly around: RegExp
  /** The processes at which faults aim, and the resources that they watch. Repetition makes one likelier. */
  readonly processes: ReadonlyArray<string>
  readonly resources: ReadonlyArray<string>
  /** The faults of its environment. */
  readonly faults?: ReadonlyArray<Fault["type"]>
  /** Set if users' operations hardly concern the component. Its runs then consist of these faults. */
  readonly patterns?: ReadonlyArray<FaultPattern>
  /** Swarm options that are always on. */
  readonly options?: ReadonlyArray<string>
  /** The features of pod specs that concern it. The others are rare, so that most pods run. */
  readonly specs?: RegExp
  /** It reacts to nodes, so a run has several, and loses some. */
  readonly hasNodes?: true
  /** Its timers take minutes, so many of its runs are slow. */
  readonly hasLongTimers?: true
}

const manager = ["controller-manager"]
const ofNode = ["kubelet", "kubelet", "kubelet", "container-runtime"]
const nodeFaults = [
  "runtime.slow",
  "runtime.slow",
  "containers.kill",
  "registry.fail",
  "machine.reboot",
  "machine.powerLoss",
  "machine.pressure",
  "disk.fail"
] as const

/** The weights are ASSUMED. They follow the size of each component. */
export const profiles: ReadonlyArray<Profile> = [
  {
    component: "api-server",
    areas: [],
    weight: 2,
    first: ["pod.create", "service.create"],
    own: /^(pods?\.((re)?create|delete|update|finalize|read|list)|service\.(create|delete)|api\.|open\.|etcd\.compact)/,
    around: /^(service|settings|namespace)\./,
    processes: ["api-server", "api-server", "api-server", "etcd"],
    resources: ["pods"],
    faults: ["network.reset", "network.halfOpen", "network.partition"],
    options: ["run:services"],
    specs: /finalizers|graces/
  },
  {
    component: "api-server",
    areas: [],
    weight: 0.7,
    first: ["api.session"],
    own: /^api\./,
    around: /^open\./,
    processes: ["api-server", "controller-manager"],
    resources: ["pods", "configmaps"]
  },
  {
    component: "leader-election",
    areas: [],
    weight: 1,
    first: ["replicaSet.create"],
    own: /^replicaSet\.scale/,
    around: /^pod\.delete/,
    processes: ["controller-manager", "scheduler"],
    resources: ["leases"],
    faults: ["network.partition", "network.slow", "clock.jump", "clock.rate"],
    patterns: ["crash", "restart", "pause", "pause", "request", "request", "request", "environment", "environment"]
  },
  {
    component: "scheduler",
    areas: ["preemption"],
    weight: 2,
    first: ["pod.create", "pod.create"],
    own: /^pod\.(create|recreate|delete)/,
    around: /^(pods\.(bind|reap)|node\.(cordon|uncordon|recreate)|budget\.create)/,
    processes: ["scheduler"],
    resources: ["pods"],
    specs: /priorities|requests|graces/
  },
  {
    component: "scheduler",
    areas: ["nodes"],
    weight: 1.5,
    first: ["pod.create", "replicaSet.create"],
    own: /^(pod\.(create|recreate|delete|update|ungate)|node\.(label|cordon|uncordon))/,
    around: /^(pods\.(bind|reap)|node\.|replicaSet\.scale)/,
    processes: ["scheduler"],
    resources: ["pods", "pods", "nodes"],
    specs: /equests|selectors|affinities|spreads|hostPorts|gates|nodeNames|tolerations/,
    hasNodes: true
  },
  {
    // The bare pods have no labels, so their terms avoid the ReplicaSet's pods without being avoided in turn.
    component: "scheduler",
    areas: ["preemption", "nodes"],
    weight: 1.5,
    first: ["pod.create", "replicaSet.create", "pod.create"],
    own: /^(pod\.(create|delete|update)|replicaSet\.scale)/,
    around: /^(node\.(label|cordon|uncordon)|replicaSet\.create)/,
    processes: ["scheduler"],
    resources: ["pods"],
    options: ["spec:affinities"],
    specs: /priorities|requests|spreads|hostPorts|graces/,
    hasNodes: true
  },
  {
    component: "kubelet",
    areas: ["termination", "termination", "probes", "probes", "programs"],
    weight: 4,
    first: ["pod.create", "pod.create", "pod.create", "pod.create"],
    own: /^(pod\.(create|recreate|delete)|source\.)/,
    around: /^(pod\.|settings\.|reader\.|node\.label)/,
    processes: ofNode,
    resources: ["pods"],
    faults: nodeFaults,
    specs: /badImages|selectors|nodeNames|requests|graces|finalizers|sidecars|init|readiness|probes|hooks|memory/
  },
  {
    component: "kubelet",
    areas: ["static-pods"],
    weight: 1.5,
    first: ["manifest.write"],
    own: /^manifest\./,
    around: /^(pod\.(create|delete)|node\.(label|recreate))/,
    processes: ofNode,
    resources: ["pods", "pods", "nodes"],
    faults: nodeFaults,
    specs: /requests|selectors/
  },
  {
    component: "kubelet",
    areas: [],
    weight: 0.7,
    first: ["pod.create", "pod.create", "pod.create", "pod.create"],
    own: /^pod\.(create|recreate)/,
    around: /^pod\.delete/,
    processes: ofNode,
    resources: ["pods", "nodes"],
    faults: ["machine.pressure", "machine.pressure", "machine.reboot"],
    options: ["spec:memory", "spec:priorities"],
    specs: /requests|graces|tolerations/
  },
  {
    component: "kube-proxy",
    areas: ["services"],
    weight: 3,
    first: ["replicaSet.create", "service.create", "traffic.send"],
    own: /^(service\.|slice\.|pod\.delete|replicaSet\.scale)/,
    around: /^(traffic\.|pod\.(create|update)|node\.(delete|recreate))/,
    processes: [...manager, ...manager, ...manager, "kube-proxy", "api-server"],
    resources: ["services", "endpointslices", "endpointslices", "pods"],
    faults: ["containers.kill"],
    options: ["run:services"],
    specs: /probes/
  },
  {
    component: "workloads",
    areas: ["deployments"],
    weight: 1.5,
    first: ["deployment.create"],
    own: /^deployment\./,
    around: /^pod\.(delete|update)/,
    processes: manager,
    resources: ["deployments", "replicasets", "replicasets", "pods"]
  },
  {
    component: "workloads",
    areas: ["statefulsets"],
    weight: 3,
    first: ["statefulSet.create"],
    own: /^statefulSet\./,
    around: /^pod\.(delete|update)/,
    processes: manager,
    resources: ["statefulsets", "statefulsets", "pods", "pods", "persistentvolumeclaims", "controllerrevisions"],
    faults: ["machine.pressure"]
  },
  {
    component: "workloads",
    areas: ["daemonsets"],
    weight: 1.5,
    first: ["daemonSet.create"],
    own: /^daemonSet\./,
    around: /^node\.(taint|label|cordon|recreate)/,
    processes: manager,
    resources: ["daemonsets", "pods", "pods", "nodes", "controllerrevisions"],
    faults: ["machine.pressure"],
    hasNodes: true
  },
  {
    component: "workloads",
    areas: ["jobs"],
    weight: 1.5,
    first: ["job.create"],
    own: /^job\./,
    around: /^(pod\.delete|node\.drain)/,
    processes: manager,
    resources: ["jobs", "pods"],
    faults: ["containers.kill"]
  },
  {
    component: "workloads",
    areas: ["cronjobs"],
    weight: 1,
    first: ["cronJob.create"],
    own: /^cronJob\./,
    around: /^pod\.delete/,
    processes: manager,
    resources: ["cronjobs", "jobs"],
    faults: ["clock.jump"],
    hasLongTimers: true
  },
  {
    component: "workloads",
    areas: ["autoscalers"],
    weight: 1,
    first: ["autoscaler.create"],
    own: /^(autoscaler|load)\./,
    around: /^(deployment\.scale|pod\.delete)/,
    processes: manager,
    resources: ["horizontalpodautoscalers", "pods"],
    hasLongTimers: true
  },
  {
    component: "policies",
    areas: ["budgets"],
    weight: 1,
    first: ["replicaSet.create", "budget.create"],
    own: /^(budget\.|pod\.evict)/,
    around: /^(replicaSet\.scale|pod\.delete|node\.(drain|uncordon))/,
    processes: [...manager, "api-server"],
    resources: ["poddisruptionbudgets", "pods"]
  },
  {
    component: "policies",
    areas: ["quotas"],
    weight: 1,
    first: ["quota.create"],
    own: /^(quota\.|pod\.(create|delete))/,
    around: /^(range\.|replicaSet\.(scale|delete))/,
    processes: [...manager, "api-server"],
    resources: ["resourcequotas", "pods"],
    specs: /requests/
  },
  {
    component: "garbage-collector",
    areas: ["owners"],
    weight: 2,
    first: ["replicaSet.create"],
    own: /^(dependent|replicaSet)\./,
    around: /^(pod\.(update|delete|finalize|price)|open\.)/,
    processes: manager,
    resources: ["replicasets", "serviceaccounts", "pods"],
    specs: /finalizers/
  },
  {
    component: "garbage-collector",
    areas: ["namespaces"],
    weight: 0.7,
    first: ["namespace.fill"],
    own: /^namespace\./,
    around: /^(account|open)\./,
    processes: [...manager, "api-server"],
    resources: ["namespaces", "serviceaccounts", "pods"],
    specs: /finalizers/
  },
  {
    component: "scheduler",
    areas: ["devices"],
    weight: 3,
    first: ["api.session"],
    own: /^api\./,
    around: /^(pod\.delete|node\.(drain|uncordon))/,
    processes: ["scheduler", ...manager],
    resources: ["resourceclaims", "resourceclaims", "resourceslices", "pods"],
    faults: ["device.fail"],
    hasNodes: true
  },
  {
    component: "storage",
    areas: ["volumes"],
    weight: 3,
    first: ["claim.create", "writer.create"],
    own: /^(claim|writer|volumes)\./,
    around: /^node\.(drain|uncordon|recreate)/,
    processes: [...manager, ...manager, "csi-driver", "kubelet", "scheduler"],
    resources: ["persistentvolumeclaims", "persistentvolumes", "volumeattachments", "pods", "nodes"],
    options: ["run:storage"],
    hasNodes: true,
    hasLongTimers: true
  },
  {
    component: "node-lifecycle",
    areas: ["nodes", "outages", "evictions"],
    weight: 3,
    first: ["pod.create", "pod.create", "pod.create"],
    own: /^(node\.(taint|recreate)|pod\.(create|recreate))/,
    around: /^(nodes?\.|pod\.delete|replicaSet\.create)/,
    processes: manager,
    resources: ["nodes", "nodes", "pods", "leases"],
    options: ["spec:tolerations"],
    specs: /nodeNames|graces/,
    hasNodes: true,
    hasLongTimers: true
  },
  {
    component: "cloud",
    areas: ["balancers"],
    weight: 2,
    first: ["service.create"],
    own: /^service\./,
    around: /^(node\.|replicaSet\.(create|scale))/,
    processes: ["cloud-controller-manager"],
    resources: ["services", "nodes"],
    faults: ["cloud.trouble", "cloud.trouble", "cloud.trouble", "machine.lose", "machine.switchOff", "vm.reclaim"],
    options: ["run:cloud", "run:services"],
    specs: /requests/,
    hasNodes: true
  },
  {
    component: "kubelet",
    areas: [],
    weight: 1,
    first: ["pod.create", "pod.create", "pod.create", "manifest.write"],
    own: /^(pod\.(create|recreate|delete)|manifest\.)/,
    around: /^(pod\.|node\.label)/,
    processes: ofNode,
    resources: ["pods", "pods", "nodes"],
    faults: nodeFaults,
    options: [longWaits],
    specs: /badImages|requests|graces|priorities|sidecars|init|readiness|probes|hooks|memory/,
    hasLongTimers: true
  }
]
