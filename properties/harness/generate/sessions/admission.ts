/** Sessions about admission: LimitRanges, quotas, ServiceAccounts, PriorityClasses, evictions and namespaces. */
import * as fc from "fast-check"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after, container, create, createPod, evict, type Fields, held, inAnyOrder, inStages, invalid, kept, labelled, named,
  ownerReference, patch, podSpecWith, released, remove, type Sessions, type Steps, strategic, workload
} from "#harness/generate/sessions/steps.ts"

/** A namespace of the session's own, so that its limits do not block the other operations. */
const within = (namespace: string, steps: Steps): Steps => steps.map(({ request, ...rest }) =>
  ({ request: request.resource === "namespaces" ? request : { ...request, ...{ namespace } }, ...rest }))
const inNamespace = (namespace: string, ...stages: ReadonlyArray<Steps>): fc.Arbitrary<Steps> =>
  inStages(...stages).map((steps) => [create("namespaces", named(namespace)), ...within(namespace, steps)])

const cpu = (request?: string, limit?: string): Fields =>
  ({ resources: { ...request && { requests: { cpu: request } }, ...limit && { limits: { cpu: limit } } } })
/** A dry run passes admission like any creation, and leaves no pod to run. */
const trial = (spec: Fields): SessionStep => createPod("trial", spec, {}, { dryRun: true })
const amounts = [cpu(), cpu("50m"), cpu("200m"), cpu("200m", "300m"), cpu("200m", "3"), cpu("2", "2")]
const bounds = { min: { cpu: "100m" }, max: { cpu: "1" }, maxLimitRequestRatio: { cpu: "2" } }
const initialising = (resources: Fields): Fields =>
  ({ initContainers: [container({ name: "init", ...resources }, { kind: "job", run_ms: 100 })] })

const limitRange = (type: string, index: number): fc.Arbitrary<Steps> => inNamespace("limited",
  [create("limitranges", named("range", { spec: { limits: [{ type, ...bounds },
    { type: "PersistentVolumeClaim", max: { storage: "1Gi" } }] } }))],
  [...amounts.map((one) => trial(podSpecWith({}, container(one)))),
    ...amounts.map((one) => trial(podSpecWith(initialising(one), container(cpu("200m", "300m"))))),
    createPod(`limited-${index}`, podSpecWith({}, container(amounts[index])))])

const quota = (hard: Fields): SessionStep => create("resourcequotas", named("quota", { spec: { hard } }))
const service = (name: string): SessionStep => create("services", named(name, { spec: { ports: [{ port: 80 }] } }))
const toNodePort = (name: string): SessionStep => patch("services", name, { spec: { type: "NodePort" } })

const tokenPath = "/var/run/secrets/kubernetes.io/serviceaccount"
const tokenMount = { volumeMounts: [{ name: "kube-api-access-own", mountPath: tokenPath }] }
const ownToken = { volumes: [{ name: "kube-api-access-own", emptyDir: {} }] }
const asRobot = (rest: Fields, main?: Fields): Fields => podSpecWith({ serviceAccountName: "robot", ...rest }, main)

const priorityClass = (name: string, rest: Fields): SessionStep => create("priorityclasses", named(name, rest))
const budget = (name: string, spec: Fields): SessionStep =>
  create("poddisruptionbudgets", named(name, { spec: { selector: { matchLabels: labelled("guarded") }, ...spec } }))
const guarded = { labels: labelled("guarded") }
const neverReady = container({ readinessProbe: { httpGet: { port: 8080 } } }, { kind: "server", ready_ms: 3_600_000 })
const unlabelled = named("plain", { spec: { template: { spec: podSpecWith({}, container(cpu("0"))) },
  selector: { matchExpressions: [{ key: "retired", operator: "DoesNotExist" }] } } })

export const admissionSessions: Sessions = {
  "quota.limitRange": () => fc.tuple(fc.constantFrom("Container", "Pod"), fc.nat(amounts.length - 1))
    .chain(([type, index]) => limitRange(type, index)),
  "quota.resources": () => inNamespace("counted",
    [quota({ "requests.cpu": "1", "limits.cpu": "2", "requests.memory": "1Gi" })],
    [trial(podSpecWith()), ...["0", "600m", "600m"].flatMap((amount, i) => {
      const requests = { cpu: amount, memory: i === 0 ? "0" : "64Mi" }
      const spec = podSpecWith({}, container({ resources: { requests, limits: { cpu: amount } } }))
      return [trial(spec), createPod(`counted-${i}`, spec)]
    })], [remove("pods", "counted-1", { gracePeriodSeconds: 0 })]),
  "quota.nodePorts": () => inNamespace("exposed", [quota({ services: "2", "services.nodeports": "1" })],
    [service("first"), service("second"), service("third"), toNodePort("first"), toNodePort("second"),
      patch("services", "first", { spec: { ports: [{ port: 0 }] } })], [remove("services", "first")]),
  /** The quota lets the Deployment create no ReplicaSet at first. */
  "deployment.overQuota": () => fc.constantFrom(600, 2 ** 31 - 1).chain((progressDeadlineSeconds) =>
    inNamespace("crowded", [quota({ "count/replicasets.apps": "0" })],
      [create("deployments", workload("blocked", { progressDeadlineSeconds }))], [remove("resourcequotas", "quota")])),
  "pod.serviceAccounts": () => inAnyOrder(
    [create("serviceaccounts", named("robot", { imagePullSecrets: [{ name: "registry" }, {}] }))],
    [invalid(trial(podSpecWith({ serviceAccountName: "absent" }))), createPod("robot", asRobot({})),
      trial(asRobot({ automountServiceAccountToken: false })), trial(asRobot({ imagePullSecrets: [{ name: "own" }] })),
      trial(asRobot(ownToken, container(tokenMount))),
      trial(asRobot({ ...ownToken, containers: [container(tokenMount), container({ name: "side" })] }))]),
  "source.priorityClasses": () => inStages(
    [priorityClass("usual", { value: 10, globalDefault: true }), priorityClass("patient", { value: 500,
      preemptionPolicy: "Never" })],
    [priorityClass("second", { value: 20, globalDefault: true }),
      patch("priorityclasses", "usual", { description: "the default" }),
      patch("priorityclasses", "patient", { globalDefault: true }), createPod("usual"),
      patch("pods", "usual", { spec: { priority: null, preemptionPolicy: null } }),
      invalid(trial(podSpecWith({ priority: 7 }))), trial(podSpecWith({ preemptionPolicy: "Never" })),
      createPod("patient", podSpecWith({ priorityClassName: "patient" }, container(cpu("64"))))],
    [remove("priorityclasses", "usual"), remove("pods", "patient")]),
  "budget.evictionOptions": () => fc.constantFrom("AlwaysAllow", "IfHealthyBudget").chain((policy) => inStages(
    [...[0, 1, 2].map((i) => createPod(`guarded-${i}`, podSpecWith(), guarded)),
      createPod("unready", podSpecWith({}, neverReady), guarded),
      budget("guarded", { minAvailable: 2, unhealthyPodEvictionPolicy: policy })],
    [evict("guarded-0", {}, { dryRun: true }), evict("guarded-0", { preconditions: { resourceVersion: "1" } }),
      evict("unready", { gracePeriodSeconds: 1, propagationPolicy: "Background" }), evict("guarded-1"),
      budget("twice", { minAvailable: 0 }), evict("guarded-2"), remove("poddisruptionbudgets", "twice")],
    [remove("poddisruptionbudgets", "guarded")])),
  /** The budget cannot count pods whose controller has no scale. */
  "budget.foreignController": () => fc.constantFrom<Fields>({}, { apiVersion: "example.org/v1", kind: "Web" })
    .chain((kind) => inStages(
      [kept("owner", create("configmaps", named("controller"))),
        createPod("foreign", podSpecWith(),
          { ...guarded, ownerReferences: [ownerReference("owner", { controller: true, ...kind })] }),
        budget("guarded", { maxUnavailable: 1 })],
      [evict("foreign")], [remove("pods", "foreign"), remove("poddisruptionbudgets", "guarded")])),
  /** Several objects share a finalizer, and the Service's controller may still write while the namespace goes. */
  "namespace.heldContent": () => inNamespace("held",
    [create("configmaps", named("first", {}, held)), create("configmaps", named("second", {}, held)),
      create("replicasets", workload("content", {})),
      create("services", named("content", { spec: { selector: labelled("content"), ports: [{ port: 80 }] } }))],
    [remove("namespaces", "held"), remove("namespaces", "held", { propagationPolicy: "Foreground" })],
    [after(5_000, patch("configmaps", "first", released)), patch("configmaps", "second", released)]),
  /** One quota limits nothing, and the other requires resources that the pods do not specify. */
  "quota.unspecifiedResources": () => inNamespace("early",
    [create("resourcequotas", named("empty", { spec: {} })), quota({ "requests.memory": "1Gi", "limits.cpu": "1" })],
    [trial(podSpecWith()), trial(podSpecWith({}, container(cpu("100m"))))], [remove("resourcequotas", "quota")]),
  "budget.unhealthyPods": () => fc.constantFrom("AlwaysAllow", "IfHealthyBudget").chain((policy) => inStages(
    [createPod("healthy", podSpecWith(), guarded), createPod("unhealthy", podSpecWith({}, neverReady), guarded),
      budget("guarded", { minAvailable: 1, unhealthyPodEvictionPolicy: policy })],
    [after(5_000, evict("unhealthy"))], [remove("poddisruptionbudgets", "guarded")])),
  /** A pod's sums count a container without a limit as 0, so its limit can be below its request. */
  "quota.partialLimits": () => inNamespace("partial",
    [create("limitranges", named("range", { spec: { limits: [{ type: "Pod", min: bounds.min, max: bounds.max },
      { type: "Container", min: { cpu: "1m" } }] } }))],
    [trial(podSpecWith()), ...[["200m", "50m"], ["2", "300m"]].map(([request, limit]) => trial(podSpecWith(
      { containers: [container(cpu(request)), container({ name: "side", ...cpu("10m", limit) })] })))],
    [quota({ memory: "1Gi", "limits.memory": "1Gi", "requests.memory": "1Gi", "limits.cpu": "1", cpu: "1" })],
    [trial(podSpecWith({ containers: [container(cpu("200m", "300m")), container({ name: "side" })] })),
      remove("resourcequotas", "quota")]),
  /** The namespace stays after its content is gone, and is deleted again in that state. */
  "namespace.ownFinalizer": () => inStages([create("namespaces", named("lasting", {}, held))],
    [remove("namespaces", "lasting")], [after(6_000, remove("namespaces", "lasting"))],
    [patch("namespaces", "lasting", released)]),
  /** A strategic merge patch replaces a budget's selector as a whole. */
  "budget.otherSelector": () => inStages(
    [createPod("selected", podSpecWith(), guarded), budget("moved", { minAvailable: 1 })],
    [patch("poddisruptionbudgets", "moved", { spec: { selector: { matchLabels: { tier: "none" } } } }, strategic)],
    [evict("selected")], [remove("poddisruptionbudgets", "moved")]),
  /** A Job has no scale subresource. */
  "job.underBudget": () => inStages([create("jobs", named("guarded", { spec: { template: { metadata: guarded,
    spec: podSpecWith({ restartPolicy: "Never" }, container({}, { kind: "job", run_ms: 10_000 })) } } })),
  budget("of-job", { maxUnavailable: 1 })], [remove("poddisruptionbudgets", "of-job")]),
  "statefulSet.underBudget": () => inStages(
    [create("statefulsets", workload("guarded", { replicas: 2 })), budget("of-set", { maxUnavailable: 1 })],
    [evict("guarded-0"), evict("guarded-1")], [remove("poddisruptionbudgets", "of-set")]),
  /** The ReplicaSet briefly outlives its Deployment. */
  "deployment.underBudget": () => inStages(
    [create("deployments", workload("guarded", { replicas: 2 })), budget("of-deployment", { maxUnavailable: 1 })],
    [remove("deployments", "guarded"),
      patch("poddisruptionbudgets", "of-deployment", { spec: { maxUnavailable: 2 } })],
    [remove("poddisruptionbudgets", "of-deployment")]),
  /** A selector that requires a label to be absent needs no labels in the template. */
  "deployment.withoutLabels": () => inNamespace("plain", [create("deployments", unlabelled)],
    [remove("deployments", "plain")]),
  "autoscaler.withoutLabels": () => inNamespace("bare", [create("replicasets", unlabelled)],
    [create("horizontalpodautoscalers", named("plain",
      { spec: { maxReplicas: 2, scaleTargetRef: { apiVersion: "apps/v1", kind: "ReplicaSet", name: "plain" } } }))],
    [after(20_000, remove("replicasets", "plain"))])
}
