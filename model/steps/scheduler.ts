/** The steps of the scheduler. */
import type { Steps } from "#model/steps/step.ts"

export const schedulerSteps: Steps = {
  directory: "pkg/scheduler",
  terms: `The scheduler reads pods, Nodes and namespaces. Some steps add PodDisruptionBudgets (PDBs), and the objects
    of storage and devices.

    - A pod is waiting if it is active and not bound, has no \`spec.schedulingGates\`, and its \`spec.schedulerName\`
      is \`default-scheduler\`. Its priority is \`spec.priority\`, or 0.
    - A pod counts on its node until it is finished or removed, even while it is terminating, and whichever scheduler
      has bound it. It also counts from when you have chosen that node, unless the Binding fails. The pods of a Node
      that does not exist count once it is added.
    - An unbound pod is nominated to the node in its \`status.nominatedNodeName\`.
    - A domain of a \`topologyKey\` is the nodes with the same value of that label, which may be empty. A node without
      the label is in no domain.
    - A sidecar is an init container with the \`restartPolicy\` Always.`,
  steps: {
    "sched.queue": {
      text: `Schedule nothing until you have listed all pods and all Nodes. Queue each waiting pod by its uid, and
        send no request about any other unbound pod. The API server itself reports a pod with gates as
        SchedulingGated. Take the pod with the highest priority; pods of equal priority MAY go in any order. Decide
        for one pod at a time. A pod that fits nowhere does not hold up the others.`,
      source: `eventhandlers.go addAllEventHandlers; pkg/scheduler/framework/plugins/queuesort/priority_sort.go Less;
        pkg/scheduler/framework/plugins/schedulinggates/scheduling_gates.go PreEnqueue`,
      work: ["binding"]
    },
    "sched.filter": {
      text: `A pod fits on a Node that exists and passes all of the following filters. No filter reads a Node's
        conditions. In a cluster of more than 100 nodes you MAY stop once you have found 100 that fit.`,
      releases: `From 1.36 on, a further filter compares the features that a pod needs with the Node's
        \`status.declaredFeatures\`. No case needs it.`,
      source: "schedule_one.go findNodesThatFitPod",
      rules: ["nodeExists"]
    },
    "sched.filter.taints": {
      text: `The pod tolerates each of the Node's taints with the effect NoSchedule or NoExecute. If the Node has
        \`spec.unschedulable\`, the pod also tolerates \`node.kubernetes.io/unschedulable\` with NoSchedule.

        A toleration matches a taint if its \`effect\` is empty or the same, and one of two things is true. Its
        \`operator\` is Exists, and its \`key\` is empty or the same. Or it has the same \`key\` and \`value\`, where
        an absent value is empty. \`tolerationSeconds\` plays no part.`,
      source: `pkg/scheduler/framework/plugins/tainttoleration/taint_toleration.go Filter;
        pkg/scheduler/framework/plugins/nodeunschedulable/node_unschedulable.go Filter`,
      rules: ["toleratesTaints", "respectsCordon"]
    },
    "sched.filter.affinity": {
      text: `The Node has each label of the pod's \`nodeSelector\`. If the pod has a required node affinity, the Node
        also matches one of its \`nodeSelectorTerms\`. It matches a term if its labels meet all \`matchExpressions\`,
        and its name meets all \`matchFields\`. An empty term matches no node, and neither does one with an operator or
        values that the next sentence does not allow. The operators are those of a label selector, and Gt and Lt, for
        which the label and the single value must be decimal integers.`,
      source: "pkg/scheduler/framework/plugins/nodeaffinity/node_affinity.go Filter",
      rules: ["matchesNodeAffinity"]
    },
    "sched.filter.resources": {
      text: `For each resource of which the pod requests more than 0, its request and those of the pods that count on
        the Node add up to at most \`status.allocatable\`. An absent amount is 0. Every pod requests 1 of \`pods\`.
        For any other resource it requests its \`spec.overhead\`, plus the larger of these two sums of
        \`resources.requests\`:

        - The sum over its containers and its sidecars.
        - The largest sum of one other init container and the sidecars before it.

        A request in the pod's own \`spec.resources\` replaces these two for that resource. Limits do not count, but the
        API server has already copied them to absent requests. Round each quantity up: \`cpu\` to thousandths, and all
        else to whole units. The suffixes are n, u, m, k, M, G, T, P and E, and Ki to Ei for the powers of 1,024, or an
        exponent as in \`5e9\`.`,
      releases: `From 1.36 on, devices can meet a request for an extended resource that the Node lacks and that a
        DeviceClass names. No case needs that.`,
      source: "pkg/scheduler/framework/plugins/noderesources/fit.go fitsRequest, computePodResourceRequest",
      rules: ["hasCapacity"]
    },
    "sched.filter.ports": {
      text: `No host port of the pod collides with one of a pod that counts on the Node. A host port is a port with a
        positive \`hostPort\`, of a container or a sidecar. Two collide if they have the same \`hostPort\` and
        \`protocol\`, and their \`hostIP\` is equal, or is absent or 0.0.0.0 in one of them.`,
      source: "pkg/scheduler/framework/plugins/nodeports/node_ports.go Filter",
      rules: ["hasFreePorts"]
    },
    "sched.filter.pods": {
      text: `A required term of \`podAffinity\` or \`podAntiAffinity\` selects the pods that its \`labelSelector\`
        matches; an absent selector matches none. It looks in its \`namespaces\`, and in those whose labels its
        \`namespaceSelector\` matches. With neither, it looks in the namespace of its own pod. The API server has
        already merged \`matchLabelKeys\` and \`mismatchLabelKeys\` into the selector.

        - No anti-affinity term of the pod selects a pod that counts in the Node's domain for that term.
        - No pod that counts somewhere has an anti-affinity term that selects this pod, with both nodes in one domain
          for that term.
        - The Node has the \`topologyKey\` of each affinity term. For each, its domain has a match: a pod that all of
          these terms select.
        - The first pod of a group needs no match. That is a pod that is a match itself, while no match counts on any
          node with one of those keys.`,
      source: `pkg/scheduler/framework/plugins/interpodaffinity/filtering.go Filter, satisfyPodAffinity,
        satisfyExistingPodsAntiAffinity`,
      rules: ["respectsAffinity", "respectsAntiAffinity"]
    },
    "sched.filter.spread": {
      text: `For each of the pod's \`topologySpreadConstraints\` with DoNotSchedule, the Node has the \`topologyKey\`.
        The count of its domain, plus 1 if the selector matches the pod itself, exceeds the minimum by at most
        \`maxSkew\`.

        - A node is eligible if it has the keys of all these constraints. It must pass \`sched.filter.affinity\`,
          unless \`nodeAffinityPolicy\` is Ignore. Its taints must be tolerated if \`nodeTaintsPolicy\` is Honor.
        - A domain's count is the number of pods on its eligible nodes that are in the pod's namespace, are not
          terminating, match the selector, and have the pod's value for each of the \`matchLabelKeys\` that the pod
          has. An empty selector counts no pod.
        - The minimum is the lowest count of a domain with an eligible node, or 0 if there are fewer such domains than
          \`minDomains\`.`,
      source: "pkg/scheduler/framework/plugins/podtopologyspread/filtering.go Filter, calPreFilterState",
      rules: ["respectsSpread"]
    },
    "sched.filter.volumes": {
      text: `Each PersistentVolumeClaim (PVC) of the pod exists, is not terminating, and does not have the phase Lost.
        That of an ephemeral volume is named \`POD-VOLUME\`, and has the pod as its controller. Each is bound, with a
        \`volumeName\` and the annotation \`pv.kubernetes.io/bind-completed\`, or else is left to the next step.

        - The volume of a bound PVC exists, and its \`nodeAffinity\` matches the Node's labels.
        - If that volume has a label for a zone or a region, the Node's label is among its values, which \`__\`
          separates. The labels of \`failure-domain.beta.kubernetes.io\` stand for those of
          \`topology.kubernetes.io\`. A Node without any of these labels passes, and a list with an empty item is
          ignored.
        - No other pod that counts on a node uses a ReadWriteOncePod PVC of the pod.
        - For each CSI driver to which the pod adds a volume, the distinct volumes of the Node's pods and
          VolumeAttachments stay within the \`allocatable.count\` in its CSINode. A volume is known by its driver and
          its \`volumeHandle\`. An unbound PVC counts for the provisioner of its StorageClass. A missing CSINode sets no
          limit. You MAY count a volume of the pod twice if it has a VolumeAttachment there and no other pod, as
          Kubernetes does.`,
      source: `pkg/scheduler/framework/plugins/volumebinding/volume_binding.go PreFilter;
        pkg/scheduler/framework/plugins/volumezone/volume_zone.go Filter;
        pkg/scheduler/framework/plugins/volumerestrictions/volume_restrictions.go Filter;
        pkg/scheduler/framework/plugins/nodevolumelimits/csi.go Filter`,
      rules: ["hasBoundClaims", "reachesVolumes", "sharesNoExclusiveClaim", "isWithinVolumeLimits"]
    },
    "sched.filter.unbound": {
      text: `An unbound PVC must name no volume, and its StorageClass must have the \`volumeBindingMode\`
        WaitForFirstConsumer. If it has the annotation \`volume.kubernetes.io/selected-node\`, only that node fits, and
        you choose no volume for it. Otherwise, from the smallest PVC up, choose for each another volume whose
        \`nodeAffinity\` matches the Node, among those that \`pv.choose\` would consider if it were not delayed. If one
        of those is reserved for the PVC, only that one will do. Otherwise take the smallest, whatever further access
        modes it has.

        Without such a volume, the class must have another provisioner than \`kubernetes.io/no-provisioner\`, and its
        \`allowedTopologies\` must match the Node. If the provisioner's CSIDriver has \`storageCapacity\`, one
        CSIStorageCapacity of that class, in any namespace, must also have a \`nodeTopology\` that matches the Node.
        Its \`maximumVolumeSize\`, or without one its \`capacity\`, must cover the request.`,
      source: `pkg/scheduler/framework/plugins/volumebinding/binder.go FindPodVolumes, findMatchingVolumes,
        checkVolumeProvisions, hasEnoughCapacity`
    },
    "sched.filter.devices": {
      text: `Each ResourceClaim of the pod exists and is not terminating. \`claim.create\` says how a pod names a
        generated one. If a claim has an allocation, its \`nodeSelector\` must match the Node. The pod waits while you
        have allocated one of its claims for another pod, and have not written that yet. For all the other claims
        together, find devices for each of \`spec.devices.requests\`, and go back on a choice if a later request needs
        it:

        - A ResourceSlice offers its devices to the Node by \`nodeName\`, \`nodeSelector\` or \`allNodes\`. Only the
          highest generation of a driver's pool counts. It must have \`resourceSliceCount\` slices, and list no device
          twice.
        - A device is selected if each CEL selector of the request and of its DeviceClass is true. A selector reads
          \`device.driver\`, \`device.attributes[DOMAIN].NAME\` and \`device.capacity[DOMAIN].NAME\`, and may use
          Kubernetes' CEL libraries for quantities and versions. An unknown domain is an empty map, and an unknown name
          is an error. A name without a domain is in the driver's. The classes of all alternatives must exist.
        - A device is free if no other request or claim has it, counting your own unobserved allocations. An
          allocation with \`adminAccess\` takes no device from other claims, and may use theirs.
        - \`exactly\` needs \`count\` devices. With the \`allocationMode\` All it needs every selected one, and at
          least one. \`firstAvailable\` takes the first alternative that can be met. A claim has at most 32 devices.
        - The devices of the requests to which a \`matchAttribute\` constraint applies have that attribute, with one
          type and value. A constraint applies to the requests that it names and their alternatives, or to all.

        Leave the pod unbound if a selector fails to evaluate, or if All meets an incomplete or invalid pool. If the pod
        fits nowhere, remove the \`allocation\` and the \`reservedFor\` of one claim that has no other consumer, and
        whose \`nodeSelector\` has excluded a Node that passes the other filters. Then go on with \`sched.preempt\`.`,
      releases: `From 1.36 on, Kubernetes also applies the taints, shared counters, consumable capacity and binding
        conditions of devices. No case has them.`,
      source: `pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go PreFilter, Filter, PostFilter;
        staging/src/k8s.io/dynamic-resource-allocation/structured/internal/incubating/allocator_incubating.go Allocate`,
      rules: ["areOffered", "areFree", "areSelected", "haveCounts", "matchAttributes", "isOwnClaim"]
    },
    "sched.filter.nominated": {
      text: `The filters must pass twice: as they are, and with the other pods that are nominated to the Node counting
        on it. Only the nominated pods whose priority is at least the pod's matter. A nomination ends when its pod is
        bound or deleted.`,
      source: "pkg/scheduler/framework/runtime/framework.go RunFilterPluginsWithNominatedPods",
      rules: ["respectsNominations"]
    },
    "sched.alternatives": {
      text: `If the pod's claims have requests with \`firstAvailable\`, prefer the Nodes that can meet the earlier
        alternatives. Each such request gives 8 for its first alternative, 7 for its second, and so on. Kubernetes
        scales the sums so that the highest is 100, and adds that to the scores of the next step, with the weight 2.`,
      releases: "Before 1.35, no Node is preferred for this reason.",
      source: "pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go Score, computeScore"
    },
    "sched.score": {
      text: `Otherwise you MAY choose any Node on which the pod fits. With \`--require scores\`, choose one with the
        highest sum of these scores. Each is from 0 to 100, is rounded down, and is multiplied by its weight.

        - Free resources, weight 1: the mean over CPU and memory of the free percentage after the placement. A
          container without a request counts as 100m and 200 MiB here.
        - Balance, weight 1: 50 + (50 + after − before) / 2, for the balance with and without the pod. The balance is
          100 less half the difference of the used percentages of CPU and memory. A pod that requests neither scores
          0.
        - Taints, weight 3: 100 without a PreferNoSchedule taint that the pod does not tolerate, down to 0 for the
          most.
        - Node affinity, weight 2: the weights of the matching preferred terms, scaled so that the highest sum is 100.
        - Pod affinity, weight 2: the weights of the preferred terms between the pod and the pods in the node's
          domains, in both directions. Anti-affinity subtracts, and another pod's required affinity adds 1. The lowest
          sum gets 0, and the highest 100.
        - Spread, weight 2: for each ScheduleAnyway constraint, count × ln(domains + 2) + \`maxSkew\` − 1. Round a
          node's sum to the nearest integer. The node gets 100 × (highest + lowest − its sum) / highest, or 100 if the
          highest is 0. It gets 0 if it lacks a \`topologyKey\` of the pod's own constraints. A pod of a Service,
          ReplicaSet, ReplicationController or StatefulSet without constraints is spread among their pods, with a
          \`maxSkew\` of 3 for hosts and 5 for zones.
        - Images, weight 1: the sizes of the pod's images on the node, each times the share of nodes that have it,
          scaled from 23 MiB to 1,000 MiB for each container.`,
      isOptional: true,
      releases: `Before 1.36, the score for balance is the balance with the pod. From 1.37 on, a further score follows
        the storage capacity for the pod's unbound PVCs.`,
      source: "schedule_one.go prioritizeNodes; pkg/scheduler/apis/config/v1/default_plugins.go getDefaultPlugins",
      rules: ["prefersBestNode"]
    },
    "sched.assume": {
      text: `Count the pod on the chosen Node at once, with its volumes and devices, and go on with the next pod while
        you bind this one. Keep counting it until the watch shows it bound or deleted, or a write below fails, even if
        the watch first shows it changed and still unbound. Otherwise the next pod could get the same place. Before the
        writes of the next two steps you MAY nominate the pod to that Node. Clear that nomination if you give the place
        up.`,
      releases: "Kubernetes writes that nomination from 1.35 on.",
      source: "schedule_one.go assume, bindingCycle"
    },
    "sched.volumes": {
      text: `For each unbound PVC, set the \`claimRef\` of the chosen volume to it, with the annotation
        \`pv.kubernetes.io/bound-by-controller: "yes"\`. Without a volume, set the Node's name as
        \`volume.kubernetes.io/selected-node\` in the PVC's \`annotations\`.

        Wait up to 10 minutes until each PVC is bound and has its \`volumeName\`. Give the place up, and queue the pod
        again, if the pod, the Node, a PVC or a chosen volume is deleted, if that annotation or \`claimRef\` is
        removed, or if a volume does not match the Node.`,
      source: "pkg/scheduler/framework/plugins/volumebinding/binder.go BindPodVolumes, bindAPIUpdate, checkBindings"
    },
    "sched.devices": {
      text: `For each claim that you allocate, first add \`resource.kubernetes.io/delete-protection\` to its
        \`finalizers\`. Then write its \`status.allocation\`, and in the same write add the pod to
        \`status.reservedFor\`. For a claim that was allocated, write only the latter. After a conflict, read the claim
        again. Give the place up if it is terminating, or if another allocation has come first. If the Binding fails,
        remove the pod from that list.

        - \`devices.results\` has an item for each device, with its \`driver\`, \`pool\`, \`device\` and any
          \`adminAccess\`. Its \`request\` is the request's name, or \`REQUEST/ALTERNATIVE\`.
        - \`devices.config\` has the configuration of each class that is used, with the \`source\` FromClass and the
          \`requests\` that use it. It then has the claim's own that applies to a chosen request, with FromClaim. Copy
          \`opaque\` with its \`driver\` and \`parameters\`.
        - \`nodeSelector\` has one of \`nodeSelectorTerms\`. If a device belongs to one node, its \`matchFields\` has
          the \`key\` \`metadata.name\`, the \`operator\` In, and that node in \`values\`. Otherwise it joins the
          \`matchExpressions\` of the devices' slices. It is absent if all are for all nodes.`,
      releases: "From 1.36 on, Kubernetes also writes the time as the allocation's `allocationTimestamp`.",
      source: "pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go PreBind, bindClaim, Unreserve",
      rules: ["allocatesDevices", "reservesForPod", "releasesForPod"]
    },
    "sched.bind": {
      text: `Create the Binding, with the pod's uid. The API server sets \`spec.nodeName\` and the condition
        PodScheduled. After 404 or 409 the pod is gone, bound, terminating or replaced, and the watch will show which.
        After any other error the Binding may still have succeeded. In each case stop counting the pod. If it still
        waits, try again, but no sooner than 1 s later.`,
      example: `POST /api/v1/namespaces/NAMESPACE/pods/NAME/binding

{"apiVersion": "v1", "kind": "Binding",
 "metadata": {"name": "NAME", "namespace": "NAMESPACE", "uid": "UID"},
 "target": {"kind": "Node", "name": "NODE"}}`,
      releases: "From 1.37 on, Kubernetes first repeats a Binding up to three times after a transient error.",
      source: `pkg/scheduler/framework/plugins/defaultbinder/default_binder.go Bind; schedule_one.go
        handleBindingCycleError`,
      properties: ["scheduler.binding-targets-same-pod", "scheduler.failed-binding-backs-off"]
    },
    "sched.report": {
      text: `If the pod fits nowhere, set its condition PodScheduled to False with the reason Unschedulable. After an
        error you MAY use the reason SchedulerError. The message is free. Keep the other conditions, and write only to
        change something. Retry a failed write, even if nothing else changes. You MAY send the resourceVersion, so that
        the write cannot reach a pod that has been bound or replaced. Kubernetes sends none, which causes the known
        defect patch-hits-namesake.`,
      example: `PATCH /api/v1/namespaces/NAMESPACE/pods/NAME/status
Content-Type: application/strategic-merge-patch+json

{"metadata": {"resourceVersion": "VERSION"},
 "status": {"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable",
   "message": "0/3 nodes are available: 3 Insufficient cpu.", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}`,
      source: "schedule_one.go handleSchedulingFailure, updatePod",
      rules: ["fitsNowhere"],
      properties: ["scheduler.unschedulable-pod-reported", "scheduler.no-redundant-status-write"]
    },
    "sched.preempt": {
      text: `If the pod fits nowhere, look for victims, unless its \`preemptionPolicy\` is Never. Do not look while a
        pod of lower priority that a preemption has deleted is still terminating on its nominated node. Look all the
        same if that node now fails a filter that no removal of pods can satisfy, such as one for taints or node
        affinity.

        A Node is a candidate if the pod would fit there without all its pods of lower priority. Devices are never freed
        in this way. You MAY stop once you have found 100 candidates, one of which violates no PDB. Then put those pods
        back one by one, and keep each beside which the pod still fits. The rest are the victims. Begin with the pods
        whose removal would violate a PDB, and within each group with the highest priority, and then the earliest
        \`status.startTime\`, which is now if it is absent.

        To find the violations on a Node, go through all its pods of lower priority, again from the highest priority and
        the earliest start. Each uses up one of the \`status.disruptionsAllowed\` of every PDB that selects it, unless
        it is in that PDB's \`disruptedPods\`. Its removal violates a PDB that has none left. Here an empty selector
        selects no pod, and no PDB selects a pod without labels.`,
      source: `pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go PodEligibleToPreemptOthers,
        SelectVictimsOnNode, filterPodsWithPDBViolation`,
      rules: ["mayPreempt", "isNeeded"]
    },
    "sched.preempt.node": {
      text: `Among the candidates, the first difference decides: fewer violations of PDBs; a lower priority of the
        highest victim; a lower sum of the victims' priorities, with 2^31 added to each; fewer victims; a later start of
        the earliest of the highest victims. If none differs, you MAY take either.`,
      source: "pkg/scheduler/framework/preemption/preemption.go pickOneNodeForPreemption",
      rules: ["isCheapest"]
    },
    "sched.preempt.delete": {
      text: `Leave a victim that is already terminating alone. Give each other one the condition DisruptionTarget, with
        the status True and the reason PreemptionByScheduler. Then delete it, so that its \`deletionGracePeriodSeconds\`
        is its own grace period. Neither that \`message\` nor that of an Event whose \`involvedObject\` is the victim
        has the name of the preemptor, which may be in another namespace. 404 is success. After another failure, try the
        pod again.

        Set the pod's \`status.nominatedNodeName\` with \`sched.report\`, and clear that of each pod of lower priority
        that is nominated there. You MAY do that before the deletions or after them. Try that node first in the pod's
        later attempts. Clear the nomination if a later search finds no candidate.`,
      releases: `From 1.36 on, a victim that is not bound yet, and waits for its volumes or devices, only loses its
        place.`,
      source: "pkg/scheduler/framework/preemption/executor.go NewExecutor, prepareCandidateAsync",
      rules: ["isMarked", "nominatesFeasibleNode"]
    },
    "sched.retry": {
      text: `Try a waiting pod again after a failed request, and after each change that may let it fit, also one that
        happens during its attempt. You MAY try all waiting pods after every change, and you MAY wait for a back-off of
        1 s that doubles up to 10 s. A pod that fits must be bound within 18 s. Kubernetes misses a few of the following
        changes, as its known defects say, and tries each waiting pod again after 5 minutes. These changes matter:

        - A Node is added or deleted, or changes its labels, taints, \`spec.unschedulable\` or \`status.allocatable\`.
        - A pod on a node is added, is removed, finishes, begins to terminate, or changes its labels.
        - The pod itself changes its tolerations, labels or claims, or loses its last gate.
        - A Binding fails, or a nomination ends.
        - A namespace changes its labels, or any object of storage or devices that a filter reads changes.`,
      source: `pkg/scheduler/backend/queue/scheduling_queue.go MoveAllToActiveOrBackoffQueue,
        AddUnschedulableIfNotPresent`
    }
  }
}
