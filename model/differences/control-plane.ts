/** The differences of the API server, etcd, the clients, the network and the machines. */
import {
  admissionInputDuringFault,
  changeOf,
  conflictAfterChange,
  isNearClockChange,
  isOwnService,
  onWrite,
  retriesBeyondBurst,
  stoppedServer,
  unchargedUsage,
  type Scheduled
} from "#model/differences/control-plane/detectors.ts"
import type { Difference } from "#model/differences/difference.ts"
import { faultNames } from "#model/events/assumptions.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isMirror } from "#model/objects/pod/static.ts"

/** The resources whose objects the components write in most runs. */
const usual = ["pods", "nodes", "deployments", "replicasets", "statefulsets", "daemonsets", "jobs", "endpointslices"]
const managed = [...usual, "controllerrevisions", "endpoints", "persistentvolumeclaims"]
const ofEach = (resources: ReadonlyArray<string>, path: string): ReadonlyArray<string> =>
  resources.map((resource) => `${resource} ${path}`)

/** The faults that can cut a component off from the API server, or that server from etcd. */
const outages = faultNames.filter((name) => !["clock-jump", "registry", "pressure", "kill-containers"].includes(name))

const ofStoredObjects: ReadonlyArray<Difference> = [
  {
    name: "lenient-validation",
    says:
      "Kubernetes rejects some rare invalid objects that the simulator stores. Most are of the kinds for devices, " +
      "RBAC, admission, flow control and certificates, or have a costly or mistyped CEL rule",
    fields: [
      "requests",
      "resourceclaims spec",
      "resourceslices spec",
      "customresourcedefinitions spec",
      "roles rules",
      "clusterroles rules",
      "flowschemas spec",
      "prioritylevelconfigurations spec",
      "certificatesigningrequests",
      "volumeattachments spec.source.inlineVolumeSpec"
    ],
    effect: "lacks",
    when: "a client writes such an object"
  },
  {
    name: "managed-fields",
    says:
      "Kubernetes records each component as the manager of what it writes. In the simulator, an object that a " +
      "component creates has no managedFields, and every component is kube-controller-manager",
    fields: ofEach(managed, "metadata.managedFields"),
    effect: "adds",
    when: "a component writes an object",
    detector: onWrite(
      managed,
      ({ metadata }) => metadata.managedFields?.some(({ manager }) => manager === "kube-controller-manager") ?? true
    )
  },
  {
    name: "repeated-owner",
    says: "Kubernetes keeps one of several identical owner references. The simulator keeps all",
    fields: ofEach([...usual, "configmaps", "secrets"], "metadata.ownerReferences"),
    effect: "adds",
    when: "an object names one owner twice",
    needs: ["write-owned"],
    detector: onWrite(
      [...usual, "configmaps", "secrets"],
      ({ metadata: { ownerReferences: owners = [] } }) =>
        owners.length > 1 && new Set(owners.map(({ uid }) => uid)).size < owners.length
    )
  },
  {
    name: "generated-names",
    says:
      "Kubernetes uses random or hashed names for a pod's token volume, a VolumeAttachment and a LimitRange without " +
      "a name. The simulator derives them from other names",
    fields: ["pods spec.volumes.name", "volumeattachments metadata.name", "limitranges metadata.name"],
    effect: "lacks",
    when: "such a name is generated"
  },
  {
    name: "direct-priority",
    says: "Kubernetes takes a pod's priority from its PriorityClass. A generated pod may set it without a class",
    fields: ["pods spec.priorityClassName"],
    effect: "adds",
    when: "a pod has a priority without a PriorityClass",
    detector: onWrite<Pod>(["pods"], ({ spec }) => (spec.priority ?? 0) !== 0 && spec.priorityClassName === undefined)
  },
  {
    name: "mirror-pod-defaults",
    says:
      "Kubernetes gives a mirror pod no ServiceAccount and no token volume, and the simulator does. With an empty " +
      "`spec.resources`, the simulator gives it the QoS class of 1.36 in every release",
    fields: [
      "pods spec.serviceAccount",
      "pods spec.volumes",
      "pods spec.containers.volumeMounts",
      "pods status.qosClass"
    ],
    effect: "adds",
    when: "a static pod has a mirror pod",
    detector: onWrite<Pod>(["pods"], isMirror)
  },
  {
    name: "implied-tolerations",
    says: "Kubernetes drops implied tolerations when it adds those of a RuntimeClass. The simulator does not",
    fields: ["pods spec.tolerations"],
    effect: "adds",
    when: "a pod has a RuntimeClass",
    detector: onWrite<Pod>(["pods"], ({ spec }) => spec.runtimeClassName !== undefined)
  },
  {
    name: "profile-annotations",
    says:
      "Kubernetes compares a pod's deprecated annotations for seccomp and AppArmor with its fields, and copies those " +
      "for AppArmor into them. The simulator does neither",
    fields: ["pods spec.containers.securityContext.appArmorProfile", "pods spec.securityContext.seccompProfile"],
    effect: "adds",
    when: "a pod has such an annotation",
    detector: onWrite(["pods"], ({ metadata }) =>
      Object.keys(metadata.annotations ?? {}).some((key) => /(?:apparmor|seccomp)\.security\./.test(key))
    )
  },
  {
    name: "external-name-policy",
    says: "Kubernetes hides the internalTrafficPolicy of an ExternalName Service. The simulator shows it",
    fields: ["services spec.internalTrafficPolicy"],
    effect: "adds",
    when: "a Service has the type ExternalName",
    detector: onWrite<{ spec: { type?: string } }>(["services"], ({ spec }) => spec.type === "ExternalName")
  },
  {
    name: "event-reference",
    says: "In Kubernetes an Event names the resourceVersion of its object. In the simulator it does not",
    fields: ["events involvedObject.resourceVersion"],
    effect: "adds",
    when: "a component writes an Event",
    detector: onWrite(["events"], () => true)
  },
  {
    name: "scheduler-events",
    says: "Kubernetes' scheduler writes Events with an eventTime and a series. The simulated one writes a count",
    fields: ["count", "series", "eventTime", "firstTimestamp", "lastTimestamp", "source", "action"].map(
      (path) => `events ${path}`
    ),
    effect: "adds",
    when: "the scheduler writes an Event",
    detector: onWrite<{ reportingComponent?: string }>(
      ["events"],
      ({ reportingComponent }) => reportingComponent?.endsWith("scheduler") === true
    )
  },
  {
    name: "root-certificate",
    says:
      "Kubernetes publishes the ConfigMap kube-root-ca.crt in each namespace, and a pod waits for it. Only a served " +
      "cluster has it, and no pod waits",
    fields: ["configmaps"],
    effect: "lacks",
    when: "a namespace is new"
  },
  {
    name: "daylight-saving",
    says: "Kubernetes and the simulator use different libraries for a schedule in an hour that is skipped or repeated",
    fields: ["cronjobs status", "jobs metadata.creationTimestamp", "jobs metadata.annotations"],
    effect: "adds",
    when: "daylight saving time begins or ends in a CronJob's time zone",
    detector: onWrite<Scheduled>(["cronjobs"], isNearClockChange)
  }
]

const ofApiServer: ReadonlyArray<Difference> = [
  {
    name: "client-requests",
    says:
      "Kubernetes throttles requests by their priority, authenticates and authorizes its components, and has further " +
      "ways to authenticate. It also accepts some rare requests that the simulator rejects",
    fields: ["requests"],
    effect: "lacks",
    when: "an API server is overloaded, or a client makes such a request"
  },
  {
    name: "admission-caches",
    says:
      "Kubernetes also reads LimitRanges, and a Namespace's label for adminAccess, from etcd. The simulator reads " +
      "only the API server's cache",
    fields: ["pods spec.containers.resources", "persistentvolumeclaims spec.resources", "resourceclaims spec"],
    effect: "adds",
    when: "a LimitRange or that label is written while an API server may lag",
    needs: ["partition", "control-plane", "pause", "other"],
    detector: admissionInputDuringFault
  },
  {
    name: "policy-delay",
    says: "Kubernetes needs up to 1 s until an admission policy takes effect. The simulator applies it at once",
    fields: ["requests", "validatingadmissionpolicybindings", "mutatingadmissionpolicybindings"],
    effect: "lacks",
    when: "a write directly follows a change of a policy"
  },
  {
    name: "webhook-calls",
    says:
      "Kubernetes sends each matching request to a webhook, which can change it, reject it or be unreachable. In the " +
      "simulator, a webhook behind a Service allows every request while it has a ready endpoint",
    fields: ["requests", "validatingwebhookconfigurations", "mutatingwebhookconfigurations"],
    effect: "lacks",
    when: "a webhook is configured"
  },
  {
    name: "quota-charges",
    says:
      "Kubernetes charges a quota for a pod's new deadline, and for devices as extended resources. It also charges " +
      "several requests in one write. The simulator does none of these",
    fields: ["resourcequotas status.used"],
    effect: "adds",
    when: "an existing pod gets a deadline, or a quota limits a DeviceClass",
    detector: unchargedUsage
  },
  {
    name: "definition-delay",
    says:
      "Kubernetes accepts and establishes a CustomResourceDefinition in several writes, answers 404 meanwhile, and " +
      "ends the watches of a deleted one. The simulator makes one write, and converts no stored object",
    fields: ["requests", "customresourcedefinitions status"],
    effect: "lacks",
    when: "a definition is created, changed or deleted"
  },
  {
    name: "role-aggregation",
    says:
      "Kubernetes aggregates ClusterRoles in the controller manager, one level at a time. The simulator does it in " +
      "the API server, in one step",
    fields: ["clusterroles rules"],
    effect: "lacks",
    when: "a part of an aggregated role changes"
  },
  {
    name: "default-roles",
    says: "A starting API server of Kubernetes repairs the default roles and bindings. The simulated one does not",
    fields: ["clusterroles rules", "roles rules", "clusterrolebindings subjects", "rolebindings subjects"],
    effect: "adds",
    when: "a default role or binding has been changed",
    needs: ["edit"],
    detector: changeOf(
      ["clusterroles", "roles", "clusterrolebindings", "rolebindings"],
      (role) => role.metadata.labels?.["kubernetes.io/bootstrapping"] !== undefined && !("aggregationRule" in role)
    )
  },
  {
    name: "collection-deletion",
    says: "Kubernetes deletes the objects of a collection by name, and so can hit a new namesake. The simulator cannot",
    fields: ["pods metadata.deletionTimestamp", "requests"],
    effect: "lacks",
    when: "an object is created again while its collection is deleted",
    needs: ["delete-pod", "delete-object"]
  },
  {
    name: "service-addresses",
    says:
      "Kubernetes can release a cluster IP or a node port that is still in use, and give it to a second Service. The " +
      "simulator cannot, and repairs leaks at other times",
    fields: ["services spec.clusterIP", "services spec.ports.nodePort", "ipaddresses"],
    effect: "lacks",
    when: "a write of a Service fails, or overlaps with another"
  },
  {
    name: "own-service-repair",
    says: "Kubernetes restores the Service `kubernetes` within 10 s. The simulator needs up to a minute",
    fields: ["services"],
    effect: "adds",
    when: "the Service `kubernetes` is changed or deleted",
    needs: ["delete-object", "edit"],
    detector: changeOf(["services"], isOwnService)
  },
  {
    name: "own-service-endpoints",
    says: "Kubernetes removes a stopped API server from the endpoints of `kubernetes`. The simulator keeps it there",
    fields: ["endpoints subsets", "endpointslices endpoints.addresses"],
    effect: "adds",
    when: "an API server stops",
    needs: ["crash", "reboot", "shutdown", "lose-node", "other"],
    detector: stoppedServer
  },
  {
    name: "changed-patches",
    says: "A changed component would still send a patch. The simulator sends an update, which can conflict",
    fields: ["requests"],
    effect: "adds",
    when: "a write conflicts in a run with your change",
    detector: conflictAfterChange
  }
]

const ofFaults: ReadonlyArray<Difference> = [
  {
    name: "outage-timing",
    says:
      "Kubernetes' clients, API servers and etcd notice an outage and retry at other times, with other errors. Their " +
      "back-offs reach 120 s, so a recovery can take longer than in the simulator",
    fields: ["requests", "leases spec", ...usual],
    effect: "lacks",
    when: "a connection to an API server or to etcd fails",
    needs: outages
  },
  {
    name: "stale-lists",
    says:
      "An informer of Kubernetes can fill its cache from a lagging API server, lists again after more failures, and " +
      "resyncs. A simulated one always gets a current list, which can also wake its controller",
    fields: ["requests", ...usual],
    effect: "lacks",
    when: "a component starts, or its watch fails",
    needs: outages
  },
  {
    name: "etcd-members",
    says:
      "A real member of etcd that has lost its data exits repeatedly, or can vote twice. A simulated one stays " +
      "silent. A lagging member also catches up in other ways",
    fields: ["processes"],
    effect: "lacks",
    when: "a member loses its disk or lags",
    needs: outages
  },
  {
    name: "leader-leases",
    says:
      "In Kubernetes a deposed leader can clear its successor's Lease, and an elector misses a renewal within the " +
      "same second. In the simulator neither happens",
    fields: ["leases spec", "processes"],
    effect: "lacks",
    when: "a leader changes",
    needs: outages
  },
  {
    name: "retry-bucket",
    says: "Kubernetes does not limit the rate of retries for Jobs, autoscalers and load balancers. The simulator does",
    fields: ["jobs status", "horizontalpodautoscalers status", "services status"],
    effect: "adds",
    when: "one of these controllers has had over 100 retries in a burst",
    needs: outages,
    spreads: true,
    detector: retriesBeyondBurst
  },
  {
    name: "slow-machines",
    says:
      "A throttled processor runs evenly slower, and the clocks of a migrating machine stop. In the simulator the " +
      "processor pauses at intervals, and the clocks go on",
    fields: ["machines", "processes", "leases spec.renewTime"],
    effect: "lacks",
    when: "a machine overheats or migrates",
    needs: ["other"]
  }
]

const ofEnvironment: ReadonlyArray<Difference> = [
  {
    name: "pod-network",
    says:
      "A real network plugin and DNS follow a change late and can fail, and a plugin may change source addresses. " +
      "The simulated ones follow at once, and the needs of a container send no packets",
    fields: ["traffic"],
    effect: "lacks",
    when: "a pod, a Service, a route or a NetworkPolicy changes"
  },
  {
    name: "proxy-timing",
    says: "The real kube-proxy syncs at slightly other moments, uses hints sooner, and serves its health over HTTP",
    fields: ["traffic"],
    effect: "lacks",
    when: "kube-proxy starts, or a change arrives during its sync"
  },
  {
    name: "port-conflicts",
    says: "In Kubernetes the second process that listens on a port fails. In the simulator it gets no connections",
    fields: ["traffic", "pods spec.hostNetwork", "pods spec.containers.ports"],
    effect: "lacks",
    when: "two containers of a pod, or two pods with hostNetwork, use one port"
  },
  {
    name: "predicted-programs",
    says:
      "A real container runs its image. The simulator predicts it from the last segment of the image's name, and " +
      "from the simple parts of its script",
    fields: ["containers", "pods spec.containers.command", "pods spec.containers.args"],
    effect: "lacks",
    when: "a program does something that its name and its script do not show"
  },
  {
    name: "ideal-volumes",
    says: "A real volume can fill up, and has parameters that a driver can refuse. A simulated one has neither",
    fields: ["persistentvolumeclaims status.capacity", "persistentvolumeclaims status.modifyVolumeStatus"],
    effect: "lacks",
    when: "a volume is full or is modified"
  },
  {
    name: "ideal-metrics",
    says:
      "Real metrics arrive late, can fail, and depend on their selectors. Simulated ones follow the load at once, " +
      "and their memory causes no eviction",
    fields: ["horizontalpodautoscalers status"],
    effect: "lacks",
    when: "an autoscaler reads metrics"
  },
  {
    name: "ideal-cloud",
    says:
      "A real load balancer can fail, a deleted machine shuts down, and the cloud controllers start in any order. In " +
      "the simulator the balancer never fails, the machine loses power, and the order is fixed",
    fields: ["traffic", "machines", "services status.loadBalancer", "nodes spec.providerID"],
    effect: "lacks",
    when: "a cluster runs in a cloud"
  },
  {
    name: "snapshot-nodes",
    says:
      "Real kubelets run probes and whole hooks, and can reject or evict a pod. A real volume needs time to move. " +
      "The nodes of a snapshot have none of this",
    fields: ["pods status", "volumeattachments"],
    effect: "lacks",
    when: "a run starts from a snapshot",
    isOfSnapshot: true
  }
]

export const controlPlaneDifferences: ReadonlyArray<Difference> = [
  ...ofFaults,
  ...ofApiServer,
  ...ofStoredObjects,
  ...ofEnvironment
]
