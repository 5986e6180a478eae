/** Small objects for scopes of the rules, with the defaults that the API server would give them. */
import { metadataOf } from "#model/composition/new-objects.ts"
import { nodeConditions } from "#model/kubelet/steps.ts"
import { type DaemonSet, defaultDaemonSet } from "#model/objects/daemon-set.ts"
import { defaultDeployment, type Deployment } from "#model/objects/deployment.ts"
import { defaultJob, type Job, withSelector } from "#model/objects/job.ts"
import type { Node } from "#model/objects/node.ts"
import { newPodDisruptionBudget, type PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import type { Service } from "#model/objects/service.ts"
import { defaultStatefulSet, type StatefulSet } from "#model/objects/stateful-set.ts"
import { zoneLabel } from "#model/objects/taints.ts"

export const hostnameLabel = "kubernetes.io/hostname"
export const selector = { matchLabels: { app: "web" } }

type PodFields = Partial<GivenPodSpec>

/**
 * One node for each letter, which names its zone: "aab" gives a1, a2 and b1. Each has 4 CPUs, and can run `pods` pods.
 */
export const nodesIn = (zones: string, pods = 110): ReadonlyArray<Node> =>
  [...zones].map((zone, index) => {
    const name = `${zone}${[...zones.slice(0, index + 1)].filter((other) => other === zone).length}`
    return {
      apiVersion: "v1",
      kind: "Node",
      metadata: { name, uid: name, labels: { [zoneLabel]: zone, [hostnameLabel]: name } },
      spec: { taints: [] },
      status: { allocatable: { cpu: "4", memory: "16Gi", pods: `${pods}` }, conditions: nodeConditions }
    } as unknown as Node
  })

/** Selects the pods of the sample with this name. */
export const selectorFor = (name: string): typeof selector => ({ matchLabels: { app: name } })

const objectOf = <Sample>(apiVersion: string, kind: string, name: string, spec: object): Sample =>
  ({ apiVersion, kind, metadata: metadataOf(name, "default"), spec, status: {} }) as Sample

const workloadOf = <Sample>(kind: string, name: string, spec: object, pod: PodFields): Sample => {
  const own = selectorFor(name)
  const podSpec = { containers: [{ name: "main", image: "web:1" }], ...pod }
  const template = { metadata: { labels: own.matchLabels }, spec: podSpec }
  return objectOf(kind === "Job" ? "batch/v1" : "apps/v1", kind, name, { selector: own, template, ...spec })
}

/** Its pods have the label `app: NAME`. The default name is "web". */
export const deploymentWith = (spec: object, pod: PodFields = {}, name = "web"): Deployment =>
  defaultDeployment(workloadOf("Deployment", name, spec, pod))

/** Its pods have the label `app: NAME`. The default name is "web". */
export const statefulSetWith = (spec: object, pod: PodFields = {}, name = "web"): StatefulSet =>
  defaultStatefulSet(workloadOf("StatefulSet", name, spec, pod))

/** Its pods have the label `app: NAME`. The default name is "web". */
export const daemonSetWith = (spec: object, pod: PodFields = {}, name = "web"): DaemonSet =>
  defaultDaemonSet(workloadOf("DaemonSet", name, spec, pod))

/** Its pods have the label `app: NAME`. The default name is "web". */
export const jobWith = (spec: object, pod: PodFields = {}, name = "web"): Job =>
  withSelector(defaultJob(workloadOf("Job", name, spec, { restartPolicy: "Never", ...pod })))

/** Selects the pods of the workload with this name (default: "web"). */
export const budgetWith = (spec: object, name = "web"): PodDisruptionBudget =>
  newPodDisruptionBudget(objectOf("policy/v1", "PodDisruptionBudget", name, { selector: selectorFor(name), ...spec }))

/** Selects the pods of the workload with this name. */
export const serviceFor = (name: string): Service =>
  objectOf("v1", "Service", name, {
    type: "ClusterIP",
    clusterIP: "10.96.0.10",
    selector: selectorFor(name).matchLabels,
    ports: [{ port: 80, targetPort: 8080, protocol: "TCP" }]
  })

export const service: Service = serviceFor("web")

/** Constraints with a maxSkew of 1 that the scheduler must keep. */
export const spreadOver = (
  topologyKeys: ReadonlyArray<string>,
  matchLabelKeys?: ReadonlyArray<string>,
  name = "web"
): PodFields => ({
  topologySpreadConstraints: topologyKeys.map((topologyKey) => ({
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: selectorFor(name),
    ...(matchLabelKeys && { matchLabelKeys })
  }))
})
