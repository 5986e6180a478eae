/** controller/pod-template: builds a pod from a template. Source: controller_utils.go GetPodFromTemplate, v1.36. */
import { ownerReference } from "#impl/controller/references.ts"
import type { Objects } from "#model/kinds.ts"
import type { GivenPod, PodTemplate } from "#model/objects/pod.ts"

type Owner = "replicasets" | "replicationcontrollers" | "statefulsets" | "daemonsets"

export const podFromTemplate = (resource: Owner, owner: Objects[Owner], template: PodTemplate): GivenPod => {
  const { name, namespace } = owner.metadata
  const { annotations, finalizers, labels } = template.metadata
  return {
    apiVersion: "v1", kind: "Pod",
    metadata: {
      generateName: `${name}-`, namespace, ownerReferences: [ownerReference(resource, owner)],
      ...(labels === undefined ? {} : { labels }), ...(annotations === undefined ? {} : { annotations }),
      ...(finalizers === undefined ? {} : { finalizers })
    },
    spec: template.spec
  }
}
