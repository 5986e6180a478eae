/** Finds the objects of a snapshot that an operator manages, by their owners and their field managers. */
import { Predicate } from "effect"
import { operatorKey, unknownWriterKey } from "#model/objects/restored-pods.ts"
import type { ApiObject } from "#model/kinds.ts"
import { locate } from "#model/kinds/catalogue.ts"

const managed: ReadonlySet<string> = new Set(
  "pods poddisruptionbudgets deployments replicasets statefulsets daemonsets".split(" ")
)

/** These write what a person has declared, or are Kubernetes itself. None of them reacts to a cordon. */
const tools = [
  /^(?:kubectl|oc$|helm|kustomize|flux|argocd|argo-cd|kapp|fleet|skaffold|tanka|werf|spinnaker)/i,
  /^(?:terraform|hashicorp|opentofu|pulumi|ansible|openapi-generator|swagger-codegen|go-http-client|python)/i,
  /^(?:kube-|kubelet|kubeadm|k3s|k0s|rke2|deploy@|kops|eks$|eksctl|talos|rancher$|agent$)/i,
  /^(?:configsync|tiller|addonmanager|k9s|lens|node-fetch|mozilla|dashboard|curl|before-first-apply|unknown$)/i
]

/** The labels and annotations that such tools leave. */
const toolMark =
  /last-applied-configuration$|helm\.sh\/|argocd\.argoproj\.io\/|fluxcd\.io\/|kapp\.k14s\.io\/|^addonmanager\./

/** A field manager is the name of a program. Any other name may be that of a command, such as istioctl. */
const controllerName = /operator|controller|manager|reconciler/i

const isTool = (name: string): boolean => tools.some((tool) => tool.test(name))

/** Network plugins and other controllers annotate objects that are not theirs, so only a writer of the spec counts. */
const writersOf = ({ metadata }: ApiObject): ReadonlyArray<string> =>
  (Array.isArray(metadata.managedFields) ? metadata.managedFields : [])
    .filter(({ fieldsV1, subresource }) => !subresource && (!fieldsV1 || Predicate.hasProperty(fieldsV1, "f:spec")))
    .map(({ manager }) => String(manager ?? "unknown"))

const marksOf = (object: ApiObject): Readonly<Record<string, string>> => {
  const { annotations, labels, ownerReferences } = object.metadata
  const owners = Array.isArray(ownerReferences) ? ownerReferences : []
  const custom = owners.find(({ apiVersion, kind }) => locate(apiVersion, kind, []) === undefined)
  if (custom !== undefined) return { [operatorKey]: `the operator of ${custom.kind} ${custom.name}` }
  const writers = writersOf(object)
  if (writers.some(isTool)) return {}
  const controller = writers.find((name) => controllerName.test(name))
  if (controller !== undefined) return { [operatorKey]: `the controller ${controller}` }

  // The writer is unknown, or kubectl has hidden the field managers, as it does by default.
  if (object.kind !== "PodDisruptionBudget") return {}
  if (Object.keys({ ...annotations, ...labels }).some((key) => toolMark.test(key))) return {}
  const manager = labels?.["app.kubernetes.io/managed-by"]
  if (manager !== undefined && isTool(manager)) return {}
  return controllerName.test(manager ?? "")
    ? { [operatorKey]: `the controller ${manager}` }
    : { [unknownWriterKey]: "true" }
}

export const withOperator = (object: ApiObject, resource: string): ApiObject => {
  const marks = managed.has(resource) ? marksOf(object) : {}
  if (Object.keys(marks).length === 0) return object
  const annotations = { ...object.metadata.annotations, ...marks }
  return { ...object, metadata: { ...object.metadata, annotations } } as ApiObject
}
