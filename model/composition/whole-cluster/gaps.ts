/**
 * What Kubernetes' default components would do in a state of a user's design, and the search does not. The table has a
 * row for every built-in resource, and a field of a pod or a workload needs a row in searched-fields.ts.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Observed } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import { unsearchedFieldsOf } from "#model/composition/searched-fields.ts"
import { sharesClaimAcrossNodes } from "#model/composition/whole-cluster/references.ts"
import { problemOfNew } from "#model/composition/whole-cluster/validation.ts"
import { type ApiObject, type Objects, type Resource, resourceOfKind } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { gapsIn } from "#model/objects/fields/gaps.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"
import { isActive } from "#model/pod/phase.ts"
import { add, fits, type Sums } from "#model/scheduler/fit.ts"
import { isPlaced } from "#model/scheduler/view.ts"

export interface Gap {
  /** Its name in model/default-components.ts, or "scheduler", "kubelet" or "api-server". */
  readonly component: string
  /** Completes a sentence that begins with the component: "would act on the CronJob nightly". */
  readonly would: string
}

type Row<Item> = (object: Item, objects: Observed) => Iterable<Gap>

export const describe = ({ kind, metadata }: Stored): string => `the ${kind.split(".")[0]} ${metadata.name}`

/** No default component acts on such an object, or is affected by it, beyond what the rows of other kinds say. */
const inert: Row<unknown> = () => []

const actedOnBy =
  (component: string): Row<ApiObject> =>
  (object) => [{ component, would: `would act on ${describe(object)}` }]

const ofField = (component: string, object: Stored, field: string): Gap => ({
  component,
  would: `would act on ${field} of ${describe(object)}`
})

/** The search of a design has these, although that of manifests does not. */
const designFields = /(?:nodeName|schedulingGates|enableServiceLinks|imagePullSecrets|\.persistentVolumeClaim)$/

const fieldsByContent = new Map<string, ReadonlyArray<string>>()

const unsearchedFields = (
  object: Objects["pods" | "deployments" | "statefulsets" | "daemonsets"]
): ReadonlyArray<string> => {
  const content = JSON.stringify([object.kind, object.metadata.annotations, object.spec])
  if (!fieldsByContent.has(content)) {
    fieldsByContent.set(
      content,
      unsearchedFieldsOf(object).filter((path) => !designFields.test(path))
    )
  }
  return fieldsByContent.get(content)!
}

function* ofPod(pod: Pod, objects: Observed): Generator<Gap> {
  const { namespace } = pod.metadata
  const { priority, priorityClassName, runtimeClassName, serviceAccountName = "default" } = pod.spec
  for (const field of unsearchedFields(pod)) yield ofField("kubelet", pod, field)
  if (priority || priorityClassName) yield ofField("Priority", pod, "the priority")
  if (runtimeClassName) yield ofField("RuntimeClass", pod, "spec.runtimeClassName")
  if (pod.spec.readinessGates?.length) yield ofField("kubelet", pod, "spec.readinessGates")
  if (serviceAccountName !== "default" && !objects.serviceaccounts.named(`${namespace}/${serviceAccountName}`)) {
    yield { component: "ServiceAccount", would: `would refuse ${describe(pod)} without its ServiceAccount` }
  }
  if (sharesClaimAcrossNodes(objects, pod)) {
    yield {
      component: "persistentvolume-attach-detach",
      would: `would decide which node gets a claim of ${describe(pod)}`
    }
  }
  const node = pod.spec.nodeName ? objects.nodes.named(pod.spec.nodeName) : undefined
  if (node !== undefined && isActive(pod) && pod.status.phase === "Pending" && !isAdmitted(pod, node, objects)) {
    yield { component: "kubelet", would: `would reject ${describe(pod)}, which does not fit its node` }
  }
}

/** Source: pkg/kubelet/lifecycle/predicate.go, v1.36. A NoExecute taint is left to the eviction. */
const isAdmitted = (pod: Pod, node: Objects["nodes"], objects: Observed): boolean => {
  const used: Sums = new Map()
  const others = objects.pods.by("node", node.metadata.name).filter((other) => other !== pod && isPlaced(other))
  for (const other of others) add(used, requestsOf(other.spec), 1)
  const untainted = { ...node, spec: { ...node.spec, taints: [], unschedulable: false } }
  return fits(pod, untainted, used)
}

const searchedJobFields = "backoffLimit completions manualSelector parallelism selector template".split(" ")
const defaultJobFields = { completionMode: "NonIndexed", podReplacementPolicy: "TerminatingOrFailed", suspend: false }

function* ofJob(job: Job): Generator<Gap> {
  for (const [field, value] of Object.entries(job.spec)) {
    if (searchedJobFields.includes(field) || equal(value, Reflect.get(defaultJobFields, field))) continue
    yield ofField(field === "ttlSecondsAfterFinished" ? "ttl-after-finished" : "job", job, `spec.${field}`)
  }
}

const rows: { readonly [R in Resource]: Row<Objects[R]> } = {
  pods: ofPod,
  *nodes(node) {
    const unhealthy = node.status.conditions?.find(({ status, type }) => type.endsWith("Pressure") && status === "True")
    if (unhealthy !== undefined) yield ofField("kubelet", node, `the condition ${unhealthy.type}`)
  },
  deployments: (deployment) => unsearchedFields(deployment).map((field) => ofField("deployment", deployment, field)),
  replicasets: inert,
  *statefulsets(set) {
    for (const field of unsearchedFields(set)) yield ofField("statefulset", set, field)
    if (Object.values(set.spec.persistentVolumeClaimRetentionPolicy ?? {}).includes("Delete")) {
      yield ofField("statefulset", set, "spec.persistentVolumeClaimRetentionPolicy")
    }
  },
  *daemonsets(set) {
    for (const field of unsearchedFields(set)) yield ofField("daemonset", set, field)
  },
  jobs: ofJob,
  *services(service) {
    const hasNamedPort = service.spec.ports?.some(({ targetPort }) => Number.isNaN(Number(targetPort)))
    if (hasNamedPort) yield ofField("endpointslice", service, "a named targetPort")
  },
  *persistentvolumeclaims(claim) {
    const storageClassName = classNameOf(claim) ?? "standard"
    if (storageClassName !== "standard") yield ofField("persistentvolume-binder", claim, "spec.storageClassName")
    for (const field of ["dataSource", "dataSourceRef", "selector", "volumeName"] as const) {
      if (claim.spec[field] !== undefined) yield ofField("persistentvolume-binder", claim, `spec.${field}`)
    }
  },
  *namespaces(namespace) {
    const isEnforcing = "pod-security.kubernetes.io/enforce" in (namespace.metadata.labels ?? {})
    if (isEnforcing) yield ofField("PodSecurity", namespace, "the labels")
  },
  poddisruptionbudgets: inert,
  configmaps: inert,
  secrets: (secret, objects) =>
    secret.type === "kubernetes.io/service-account-token" ? actedOnBy("serviceaccount-token")(secret, objects) : [],
  leases: inert,
  serviceaccounts: inert,
  endpointslices: inert,
  priorityclasses: inert,
  controllerrevisions: inert,
  deviceclasses: inert,
  resourceclaimtemplates: inert,
  resourceslices: inert,
  ipaddresses: inert,
  csinodes: actedOnBy("kubelet"),
  cronjobs: actedOnBy("cronjob"),
  horizontalpodautoscalers: actedOnBy("horizontal-pod-autoscaler"),
  limitranges: (range) => [{ component: "LimitRanger", would: `would apply ${describe(range)}` }],
  persistentvolumes: actedOnBy("persistentvolume-binder"),
  replicationcontrollers: actedOnBy("replicationcontroller"),
  resourceclaims: actedOnBy("resourceclaim"),
  resourcequotas: (quota) => [{ component: "ResourceQuota", would: `would enforce ${describe(quota)}` }],
  servicecidrs: actedOnBy("service-cidr"),
  storageclasses: actedOnBy("persistentvolume-binder"),
  volumeattachments: actedOnBy("persistentvolume-attach-detach")
}

/** The gaps that depend on the object and on others of its state. */
export const gapsInState = (object: Stored, objects: Observed): Iterable<Gap> => {
  const resource = object.kind === "Machine" ? undefined : resourceOfKind(object.apiVersion, object.kind)
  return resource === undefined ? [] : rows[resource](object as never, objects)
}

/** The gaps of one write. An absent version stands for the object's absence. */
export function* gapsOfWrite(before: Stored | undefined, after: Stored | undefined): Generator<Gap> {
  if (before?.kind === "Namespace" && (after === undefined || hasDeletionTimestamp(after as ApiObject))) {
    yield { component: "namespace", would: `would delete the contents of ${describe(before)}` }
  }
  if (after === undefined || after.kind === "Machine") return
  const problem = before === undefined ? problemOfNew(after) : undefined
  if (problem !== undefined) yield { component: "api-server", would: `would refuse ${describe(after)}: ${problem}` }
  if (before !== undefined && equal((before as Pod).spec, (after as Pod).spec)) return
  for (const { gap } of gapsIn(after)) {
    yield { component: "api-server", would: `stores ${describe(after)} with a field that is not modelled: ${gap.says}` }
  }
  if (before?.kind === "Pod" && !equal(before.spec.containers, (after as Pod).spec.containers)) {
    yield { component: "kubelet", would: `would restart a container of ${describe(after)}` }
  }
}

/** A claim can grow once it is bound, which the search does not know. */
export const gapOfRefusal = (object: Stored, problem: string): Gap | undefined =>
  object.kind === "PersistentVolumeClaim" && problem.startsWith("spec")
    ? { component: "PersistentVolumeClaimResize", would: `would decide on a change of the spec of ${describe(object)}` }
    : undefined

/** By resource: the component that creates such objects in a cluster with an object of one of the kinds. */
export const unsearchedResources: Readonly<
  Record<string, { readonly component: string; readonly kinds: ReadonlyArray<string> }>
> = {
  controllerrevisions: { component: "statefulset", kinds: ["StatefulSet", "DaemonSet"] },
  csinodes: { component: "kubelet", kinds: ["Node"] },
  ipaddresses: { component: "api-server", kinds: ["Service"] },
  persistentvolumes: { component: "persistentvolume-binder", kinds: ["PersistentVolumeClaim"] },
  storageclasses: { component: "persistentvolume-binder", kinds: ["PersistentVolumeClaim"] },
  volumeattachments: { component: "persistentvolume-attach-detach", kinds: ["PersistentVolumeClaim"] }
}
