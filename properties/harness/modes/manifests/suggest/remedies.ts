/** The small edits that are worth trying for a workload. Only runs decide whether one helps. */
import type { ScriptObject } from "#model/events/steps.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { GivenContainer, GivenPodSpec } from "#model/objects/pod.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { autoscalerOf, numberAt, templateOf } from "#harness/manifests/application/objects.ts"
import { change, type Edit } from "#harness/modes/manifests/suggest/edit.ts"
import { fieldOf } from "#harness/objects/demand.ts"

type Objects = ReadonlyArray<ScriptObject>
type Remedy = (workload: ScriptObject, all: Objects) => ReadonlyArray<Edit>

const podSpec = "spec.template.spec"
const required = "requiredDuringSchedulingIgnoredDuringExecution"
const preferred = "preferredDuringSchedulingIgnoredDuringExecution"

const specOf = (workload: ScriptObject): GivenPodSpec => templateOf(workload)!.template.spec!
const labelsOf = (workload: ScriptObject): Readonly<Record<string, string>> =>
  templateOf(workload)!.template.metadata?.labels ?? {}

const beside = ({ metadata }: ScriptObject, kind: string, all: Objects): Objects =>
  all.filter((object) => object.kind === kind && object.metadata.namespace === metadata.namespace)

/** Sets the field in each container for which `valueOf` gives a value. */
const inContainers = (workload: ScriptObject, field: string, valueOf: (container: GivenContainer) => unknown): Edit =>
  specOf(workload).containers.flatMap((container, index) => {
    const value = valueOf(container)
    return value === undefined ? [] : change(workload, `${podSpec}.containers.${index}.${field}`, value)
  })

const rollingUpdate = (workload: ScriptObject, maxSurge: number): ReadonlyArray<Edit> => {
  if (workload.kind === "StatefulSet") return []
  const path = workload.kind === "Deployment" ? "spec.strategy" : "spec.updateStrategy"
  const type = fieldOf(workload, `${path}.type`) === undefined ? {} : { type: "RollingUpdate" }
  return [[change(workload, path, { ...type, rollingUpdate: { maxSurge, maxUnavailable: 1 - maxSurge } })]]
}
const surge: Remedy = (workload) => rollingUpdate(workload, 1)
const noSurge: Remedy = (workload) => rollingUpdate(workload, 0)
const recreate: Remedy = (workload) =>
  workload.kind === "Deployment" ? [[change(workload, "spec.strategy", { type: "Recreate" })]] : []
const parallelStart: Remedy = (workload) =>
  workload.kind === "StatefulSet" ? [[change(workload, "spec.podManagementPolicy", "Parallel")]] : []

const moreReplicas: Remedy = (workload, all) => {
  if (workload.kind === "DaemonSet") return []
  const autoscaler = autoscalerOf(workload, all)
  const [object, path] = autoscaler === undefined ? [workload, "spec.replicas"] : [autoscaler, "spec.minReplicas"]
  return [1, 2].map((added) => [change(object, path, numberAt(object, path, 1) + added)])
}
const autoscaledReplicas: Remedy = (workload, all) =>
  autoscalerOf(workload, all) === undefined ? [] : [[change(workload, "spec.replicas", undefined)]]

const budget: Remedy = (workload, all) => {
  const budgets = beside(workload, "PodDisruptionBudget", all)
  const own = budgets.filter((object) => selects(fieldOf(object, "spec.selector") ?? {}, labelsOf(workload)))
  if (own.length > 0) {
    return own.flatMap((object) => [
      [change(object, "spec.maxUnavailable", 1), change(object, "spec.minAvailable", undefined)],
      [change(object, "spec.unhealthyPodEvictionPolicy", "AlwaysAllow")]
    ])
  }
  const { name, namespace } = workload.metadata
  if (budgets.some(({ metadata }) => metadata.name === name)) return []
  const spec = { maxUnavailable: 1, selector: fieldOf(workload, "spec.selector") }
  const added = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name, namespace: namespace! },
    spec
  }
  return [[change(added, "", added)]]
}

const moreSpread: Remedy = (workload) => {
  const { topologySpreadConstraints: constraints = [] } = specOf(workload)
  const labelSelector = fieldOf(workload, "spec.selector")
  const added = [zoneLabel, "kubernetes.io/hostname"]
    .filter((key) => !constraints.some(({ topologyKey }) => topologyKey === key))
    .map((topologyKey) => ({
      topologyKey,
      maxSkew: 1,
      whenUnsatisfiable: "DoNotSchedule",
      nodeTaintsPolicy: "Honor",
      labelSelector
    }))
  return [
    [change(workload, `${podSpec}.affinity.podAffinity`, undefined)],
    ...added.map((constraint) => [
      change(workload, `${podSpec}.topologySpreadConstraints`, [...constraints, constraint])
    ])
  ]
}

/** The constraints then count only the pods of one revision, so that old pods keep no new one from a node. */
const spreadByRevision: Remedy = (workload) => {
  if (workload.kind !== "Deployment") return []
  const { topologySpreadConstraints = [] } = specOf(workload)
  const edit = topologySpreadConstraints.flatMap(({ matchLabelKeys, whenUnsatisfiable }, index) =>
    whenUnsatisfiable === "DoNotSchedule" && matchLabelKeys === undefined
      ? change(workload, `${podSpec}.topologySpreadConstraints.${index}.matchLabelKeys`, ["pod-template-hash"])
      : []
  )
  return [edit]
}

const softerSpread: Remedy = (workload) => {
  const { affinity, topologySpreadConstraints = [] } = specOf(workload)
  const inConstraints = (field: string, value: string): Edit =>
    topologySpreadConstraints.flatMap(({ whenUnsatisfiable }, index) =>
      whenUnsatisfiable === "DoNotSchedule"
        ? change(workload, `${podSpec}.topologySpreadConstraints.${index}.${field}`, value)
        : []
    )
  const edits = [inConstraints("nodeTaintsPolicy", "Honor"), inConstraints("whenUnsatisfiable", "ScheduleAnyway")]
  const { [preferred]: preferences = [], [required]: terms = [] } = affinity?.podAntiAffinity ?? {}
  if (terms.length === 0) return edits
  const softened = [...preferences, ...terms.map((podAffinityTerm) => ({ weight: 100, podAffinityTerm }))]
  return [...edits, [change(workload, `${podSpec}.affinity.podAntiAffinity`, { [preferred]: softened })]]
}

/** Multiplies a quantity and rounds it up, in its own unit. */
const scaled = (quantity: unknown, factor: number): string =>
  String(quantity).replace(/^[\d.]+/, (number) => String(Math.ceil(Number(number) * factor)))

/** Adds the share of the default surge, or doubles: for one resource, or for all. */
const largerQuota: Remedy = (workload, all) => {
  const replicas = Math.max(1, numberAt(workload, "spec.replicas", 1))
  const factors = [...new Set([1 + Math.ceil(replicas / 4) / replicas, 2])]
  return beside(workload, "ResourceQuota", all).flatMap((quota) =>
    factors.flatMap((factor) => {
      const changes = Object.entries(fieldOf(quota, "spec.hard") ?? {}).map(([resource, limit]) => ({
        ...change(quota, "", scaled(limit, factor)),
        path: ["spec", "hard", resource]
      }))
      return [...changes.map((single) => [single]), ...(changes.length > 1 ? [changes] : [])]
    })
  )
}

const lateBinding: Remedy = (_, all) =>
  all
    .filter(({ kind }) => kind === "StorageClass")
    .map((object) => [change(object, "volumeBindingMode", "WaitForFirstConsumer")])

/** The probe's action without its timing. */
const handlerOf = (probe: GivenContainer["livenessProbe"]): object | undefined =>
  probe && Object.fromEntries(Object.entries(probe).filter(([, value]) => typeof value === "object"))

const startupProbe: Remedy = (workload) =>
  [30, 180].map((failureThreshold) =>
    inContainers(workload, "startupProbe", (container) => {
      const probe = container.startupProbe ?? handlerOf(container.livenessProbe)
      return probe && { ...probe, failureThreshold }
    })
  )

/** The port to which a Service sends the workload's requests. */
const targetPortOf = (workload: ScriptObject, all: Objects): unknown => {
  const service = beside(workload, "Service", all).find((object) => {
    const matchLabels = fieldOf(object, "spec.selector") as Record<string, string> | undefined
    return matchLabels && selects({ matchLabels }, labelsOf(workload))
  })
  const [port] = [fieldOf(service, "spec.ports")].flat()
  return fieldOf(port, "targetPort") ?? fieldOf(port, "port")
}

const readinessProbe: Remedy = (workload, all) => [
  inContainers(workload, "readinessProbe", (container) => {
    const isFirst = container === specOf(workload).containers[0]
    const port = container.ports?.[0]?.containerPort ?? (isFirst ? targetPortOf(workload, all) : undefined)
    return container.readinessProbe ?? handlerOf(container.livenessProbe) ?? (port && { tcpSocket: { port } })
  })
]

const preStopPause: Remedy = (workload) =>
  [5, 25].map((seconds) =>
    inContainers(workload, "lifecycle.preStop", ({ lifecycle: { preStop } = {} }) =>
      preStop === undefined || (preStop.sleep?.seconds ?? Infinity) < seconds ? { sleep: { seconds } } : undefined
    )
  )

const requests: Remedy = (workload) =>
  Object.entries({ cpu: "100m", memory: "128Mi" }).map(([name, amount]) =>
    inContainers(workload, `resources.requests.${name}`, ({ resources }) =>
      (resources?.requests?.[name] ?? resources?.limits?.[name]) === undefined ? amount : undefined
    )
  )

const forStuckPods = [largerQuota, noSurge, recreate, softerSpread, lateBinding, startupProbe, parallelStart]
const forOutages = [moreReplicas, surge, budget, moreSpread, autoscaledReplicas]
const forRequests = [readinessProbe, preStopPause, ...forOutages]

const remediesByProperty: ReadonlyMap<string, ReadonlyArray<Remedy>> = new Map([
  ["app.rollout-finishes", [spreadByRevision, ...forStuckPods]],
  ["app.pod-scheduled", forStuckPods],
  ["app.pod-ready", forStuckPods],
  ["app.replicas-ready", forStuckPods],
  ["app.recovers", [softerSpread, largerQuota]],
  ["app.drain-finishes", [budget, moreReplicas, softerSpread]],
  ["app.autoscaler-acts", [requests]],
  ["app.available", forOutages],
  ["app.steady", [autoscaledReplicas, surge]],
  ["app.no-failed-requests", forRequests],
  ["app.step-succeeds", []],
  ["app.claims-kept", []],
  ["app.backends-kept", []]
])

/** `workload` is a Deployment, a StatefulSet or a DaemonSet. Some of the edits may change nothing. */
export const editsFor = (property: string, workload: ScriptObject, all: Objects): ReadonlyArray<Edit> => {
  // A rendered chart often has null for an absent field.
  const withoutNulls = JSON.parse(JSON.stringify(workload, (_, value: unknown) => value ?? undefined)) as ScriptObject
  const remedies = remediesByProperty.get(property) ?? [...forStuckPods, ...forRequests]
  return remedies.flatMap((remedy) => remedy(withoutNulls, all))
}
