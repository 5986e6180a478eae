/** The steps of the resource quota controller. */
import type { Steps } from "#model/steps/step.ts"

export const resourceQuotaSteps: Steps = {
  directory: "pkg/controller/resourcequota",
  terms: `Admission only adds to a ResourceQuota's usage, so only this controller gives any back. A quota counts the
    objects of its namespace.`,
  steps: {
    "quota.sync": {
      text: `Sync a quota when it is added or its \`spec.hard\` changes. Sync the quotas that count an object when it is
        removed, when a pod finishes, gets an \`activeDeadlineSeconds\` or is resized, when a Service changes its type,
        and when a PVC changes its allocated storage or its classes of volume attributes. Sync every quota every 5
        minutes. Find the custom resources by discovery every 30 s.`,
      source: `resource_quota_controller.go NewController, replenishQuota, Sync; pkg/quota/v1/install/update_filter.go
        DefaultUpdateFilter`,
      work: ["expiry"]
    },
    "quota.scopes": {
      text: `An object counts only if it is within every one of \`spec.scopes\` and of the expressions of
        \`spec.scopeSelector\`. A plain scope has the operator Exists. Only these objects are within a scope:

        - Terminating: a pod with \`activeDeadlineSeconds\`. NotTerminating: any other pod.
        - BestEffort: a pod without a positive request or limit of CPU or memory, in a container or for the pod.
          NotBestEffort: any other pod.
        - PriorityClass: a pod whose \`priorityClassName\` meets the operator, as a label would.
        - CrossNamespacePodAffinity: a pod with a required or preferred term of pod affinity or anti-affinity that has
          \`namespaces\` or a \`namespaceSelector\`.
        - VolumeAttributesClass: a PVC whose wanted, current or target class meets the operator. A PVC without any
          meets NotIn and DoesNotExist.`,
      source: `pkg/quota/v1/evaluator/core/pods.go podMatchesScopeFunc;
        pkg/quota/v1/evaluator/core/persistent_volume_claims.go pvcMatchesScopeFunc`
    },
    "quota.usage": {
      text: `Compute the usage of each name in \`spec.hard\`. A pod is counting unless it is finished, or its
        \`deletionTimestamp\` plus its \`deletionGracePeriodSeconds\` has passed.

        - \`count/RESOURCE.GROUP\`, such as \`count/pods\` or \`count/configmaps\`, is the number of all objects. So
          are \`services\`, \`configmaps\`, \`secrets\`, \`replicationcontrollers\`, \`resourcequotas\` and
          \`persistentvolumeclaims\`. \`pods\` is the number of counting pods.
        - \`cpu\`, \`memory\`, \`ephemeral-storage\` and \`hugepages-SIZE\`, also after \`requests.\`, and an extended
          resource after \`requests.\`, are the sum of the counting pods' requests, as \`sched.filter.resources\`
          computes them. \`limits.cpu\`, \`limits.memory\` and \`limits.ephemeral-storage\` are the same for the
          limits.
        - \`requests.storage\` is the sum over the PVCs of the larger of the requested and the allocated storage, each
          rounded up to whole bytes. The prefix \`CLASS.storageclass.storage.k8s.io/\` restricts that and
          \`persistentvolumeclaims\` to one class.
        - \`services.loadbalancers\` counts the Services of that type. \`services.nodeports\` counts the ports of the
          Services of the types NodePort and LoadBalancer. With \`allocateLoadBalancerNodePorts: false\`, only the ports
          that have a \`nodePort\` count.
        - \`CLASS.deviceclass.resource.k8s.io/devices\` is the number of devices of that class that the ResourceClaims
          request. The \`allocationMode\` All counts as 32. Of a request's alternatives, the largest of each class
          counts.`,
      source: `pkg/quota/v1/evaluator/core/pods.go PodUsageFunc, QuotaV1Pod; pkg/quota/v1/evaluator/core/services.go
        Usage; pkg/quota/v1/evaluator/core/persistent_volume_claims.go Usage;
        pkg/quota/v1/evaluator/core/resource_claims.go Usage`,
      work: ["usage"]
    },
    "quota.status": {
      text: `Write \`status.hard\` as a copy of \`spec.hard\`, and \`status.used\` with those usages and no other
        names, if either differs. Compare quantities by value. Send the resourceVersion from which you have decided,
        so that you overwrite no charge. A resource that is not served keeps the usage that it has, or gets none. So
        does one that cannot be listed: write the others, and retry.`,
      source: "resource_quota_controller.go syncResourceQuota",
      rules: ["reportsUsage"],
      work: ["limits"]
    }
  }
}
