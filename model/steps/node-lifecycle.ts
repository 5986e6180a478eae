/** The steps of the node lifecycle controller and the taint eviction controller. */
import type { Steps } from "#model/steps/step.ts"

export const nodeLifecycleSteps: Steps = {
  directory: "pkg/controller/nodelifecycle",
  terms: `The controllers read Nodes, pods, and the Leases of the namespace \`kube-node-lease\`. A Node's
    \`spec.taints\` each have a \`key\`, a \`value\` and an \`effect\`. Below, the keys of taints have the prefix
    \`node.kubernetes.io/\`. Change only the taints that a step names, with the Node's resourceVersion, and give each
    new one a \`timeAdded\`.`,
  steps: {
    "node.heartbeat": {
      text: `Make a pass over all Nodes every 5 s. Note on your own clock when you first saw each Node, and when you
        last saw a heartbeat: the appearance or removal of its condition Ready, a change of that condition's
        \`lastHeartbeatTime\`, or a first or later \`spec.renewTime\` in the Lease with its name. A Node is silent once
        50 s have passed since then. A Node without a condition Ready is silent 60 s after its creation or its last
        heartbeat.`,
      releases: `From 1.37 on, GET the Lease before you take a Node as silent. If it is not the version that you have
        seen, take no Node as silent until your watch has caught up.`,
      source: "node_lifecycle_controller.go monitorNodeHealth, tryUpdateNodeHealth"
    },
    "node.unknown": {
      text: `Write nothing for a silent Node whose condition Ready is Unknown already. In any other silent Node's
        status, set those of the conditions Ready, MemoryPressure, DiskPressure and PIDPressure that are not Unknown to
        that status, with the reason NodeStatusUnknown and the message \`Kubelet stopped posting node status.\` Keep
        their \`lastHeartbeatTime\`, and the rest of the status. Append a missing one, in that order, with the reason
        NodeStatusNeverUpdated, the message \`Kubelet never posted node status.\`, and the Node's \`creationTimestamp\`
        as its \`lastHeartbeatTime\`.`,
      source: "node_lifecycle_controller.go tryUpdateNodeHealth",
      rules: ["marksSilentNode"],
      work: ["marking"]
    },
    "node.pods": {
      text: `When a Node's condition Ready stops being True, set the condition Ready to False in each of its pods that
        has one, and change no other. Do the same for a pod that is bound to such a Node later, and for the pods that
        you find at the start. Kubernetes can miss the latter, which is the known defect pod-marking-lost. Retry until
        it has succeeded.`,
      source: "pkg/controller/util/node/controller_utils.go MarkPodsNotReady; node_lifecycle_controller.go processPod",
      rules: ["marksPodOfUnreadyNode"],
      work: ["podMarking"]
    },
    "node.no-schedule": {
      text: `After each change of a Node, give it exactly those of the following taints with the effect NoSchedule
        whose cause it has:

        - \`node.kubernetes.io/not-ready\` if Ready is False, and \`node.kubernetes.io/unreachable\` if it is Unknown.
        - \`node.kubernetes.io/memory-pressure\`, \`node.kubernetes.io/disk-pressure\`,
          \`node.kubernetes.io/pid-pressure\` and \`node.kubernetes.io/network-unavailable\`, if the condition
          MemoryPressure, DiskPressure, PIDPressure or NetworkUnavailable is True.
        - \`node.kubernetes.io/unschedulable\` if \`spec.unschedulable\` is true.

        Kubernetes also copies the labels \`kubernetes.io/os\` and \`kubernetes.io/arch\` to their forms with the prefix
        \`beta.\`, which no case checks.`,
      source: "node_lifecycle_controller.go doNoScheduleTaintingPass",
      rules: ["followsConditions"],
      work: ["mirroring"]
    },
    "node.no-execute": {
      text: `A Node needs the NoExecute taint \`not-ready\` if Ready is False, and \`unreachable\` if it is Unknown. If
        it has the other of the two, swap them at once. If it has neither, queue it in its zone, and add the taint when
        the zone's rate allows. Remove both from a Node that is Ready, and take it out of the queue. You MAY also remove
        both from a Node that you see for the first time, as Kubernetes does. It is then queued again if it needs one.`,
      source: "node_lifecycle_controller.go processTaintBaseEviction, doNoExecuteTaintingPass, markNodeAsReachable",
      rules: ["addsOneEvictingTaint", "addsMatchingTaint", "keepsMatchingTaint"],
      work: ["untainting"]
    },
    "node.no-execute.rate": {
      text: `A zone is the Nodes with the same labels \`topology.kubernetes.io/region\` and
        \`topology.kubernetes.io/zone\`. The older labels with the prefix \`failure-domain.beta.kubernetes.io/\` win
        over these. Nodes with the label \`node.kubernetes.io/exclude-disruption\` do not count below. The first case
        that fits gives the rate at which the zone's Nodes get a NoExecute taint:

        - No Node of any zone is Ready. The control plane is probably cut off, so taint none, and remove both taints
          from all Nodes. When this ends, every Node's 50 s begin again.
        - The zone has a Ready Node, and at least 3 and at least 55 % of its Nodes are not Ready. Taint one Node in
          100 s if it has more than 50 Nodes, and otherwise none.
        - Otherwise taint one Node in 10 s.`,
      source: "node_lifecycle_controller.go handleDisruption, ComputeZoneState, setLimiterInZone",
      rules: ["respectsZoneRate"],
      work: ["tainting"],
      properties: ["node-lifecycle.taint-rate-limited"]
    },
    "node.evict": {
      text: `When a bound pod or its Node's NoExecute taints change, match each of those taints to the pod's first
        toleration of it, as \`sched.filter.taints\` defines that.

        - If a taint has no toleration, evict the pod at once.
        - Otherwise, if any of those tolerations has \`tolerationSeconds\`, evict the pod after the least of them. A
          negative one is 0. The time counts from when you first saw the pod on a Node with such a taint, not from
          \`timeAdded\`. A running timer keeps its end, even if that least time changes.
        - Otherwise, or if the taints or the pod are gone, cancel the timer. A namesake of the pod has its own. If the
          Node is deleted, you MAY let the timer run, as Kubernetes does.`,
      source: "pkg/controller/tainteviction/taint_eviction.go processPodOnNode, getMinTolerationTime, handleNodeUpdate",
      rules: ["hasExpired"],
      work: ["eviction"]
    },
    "node.evict.delete": {
      text: `To evict a pod, first give it the condition DisruptionTarget with the status True, the reason
        DeletionByTaintManager and the message \`Taint manager: deleting due to NoExecute taint\`. Then delete it with
        its own grace period. No PodDisruptionBudget applies. Retry after a failure. Kubernetes gives up after five
        attempts, which is the known defect eviction-abandoned.`,
      source: "pkg/controller/tainteviction/taint_eviction.go addConditionAndDeletePod",
      rules: ["marksExpiredPod", "deletesMarkedPod"]
    }
  }
}
