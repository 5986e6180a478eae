/** The objects that operations create. */
import type { Operation } from "#model/events/operations.ts"
import { scopeOf } from "#harness/generate/operations/any-object.ts"
import { openScopeOf } from "#harness/generate/operations/open-kinds.ts"

export interface Subject {
  readonly resource: string
  readonly namespace: string
  readonly name: string
}

export const createdBy: Readonly<Partial<Record<Operation["type"], string>>> = {
  "pod.create": "pods",
  "writer.create": "pods",
  "reader.create": "pods",
  "replicaSet.create": "replicasets",
  "deployment.create": "deployments",
  "statefulSet.create": "statefulsets",
  "daemonSet.create": "daemonsets",
  "job.create": "jobs",
  "cronJob.create": "cronjobs",
  "autoscaler.create": "horizontalpodautoscalers",
  "service.create": "services",
  "budget.create": "poddisruptionbudgets",
  "quota.create": "resourcequotas",
  "range.create": "limitranges",
  "claim.create": "persistentvolumeclaims",
  "namespace.fill": "namespaces",
  "settings.write": "configmaps",
  "dependent.create": "serviceaccounts"
}

/** The object that the operation creates, if it creates one. For a static pod that is its mirror pod. */
export const subjectOf = (operation: Operation): Subject | undefined => {
  const named = (resource: string, name: string): Subject => ({ resource, namespace: scopeOf(resource), name })
  switch (operation.type) {
    case "node.create":
    case "node.recreate":
      return named("nodes", operation.node)
    case "manifest.write":
      return named("pods", `${operation.name}-${operation.node}`)
    case "source.create":
      return named(operation.resource, operation.name)
    case "open.apply": {
      const { name, namespace, resource, subresource } = operation
      return subresource === undefined ? { resource, namespace: openScopeOf(resource, namespace), name } : undefined
    }
    default: {
      const resource = createdBy[operation.type]
      return resource !== undefined && "name" in operation ? named(resource, operation.name!) : undefined
    }
  }
}
