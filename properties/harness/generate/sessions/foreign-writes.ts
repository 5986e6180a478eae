/** Sessions in which an external client writes what a component owns, as test suites for envtest do. */
import * as fc from "fast-check"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after, bind, container, create, createPod, type Fields, inStages, labelled, named, nodesOf, nthPod, patch, podsOf,
  podSpecWith, type Sessions, type Steps, workload
} from "#harness/generate/sessions/steps.ts"

const name = "foreign"
const external = { user: { name: "test-suite", groups: ["system:masters"] } }
const status = (resource: string, target: string, fields: Fields): SessionStep =>
  patch(resource, target, { status: fields }, { ...external, subresource: "status" })
const counts = (...keys: ReadonlyArray<string>): fc.Arbitrary<Fields> =>
  fc.constantFrom(0, 1, 5).map((count) => Object.fromEntries(keys.map((key) => [key, count])))
/** Creates the objects, and later writes the status of the one called `name`. */
const overwritten = (first: Steps, resource: string, fields: fc.Arbitrary<Fields>): fc.Arbitrary<Steps> =>
  fields.chain((one) => inStages(first, [status(resource, name, one)]))
const ofWorkload = (resource: string, rest: Fields, fields: fc.Arbitrary<Fields>): fc.Arbitrary<Steps> =>
  overwritten([create(resource, workload(name, rest))], resource, fields)

const ready = (value: string): Fields => ({ conditions: [{ type: "Ready", status: value }] })
const podStatus = fc.constantFrom<Fields>({ phase: "Succeeded" }, { phase: "Failed" }, { phase: "Running" },
  { phase: "Pending" }, ready("True"), ready("False"))
const replicaCounts = counts("replicas", "readyReplicas", "availableReplicas")
const jobTemplate = { metadata: { labels: labelled(name) },
  spec: podSpecWith({ restartPolicy: "Never" }, container({}, { kind: "job", run_ms: 15_000, exitCode: 0 })) }
const job = create("jobs", named(name, { spec: { completions: 2, template: jobTemplate } }))
const ofPodOf = (owner: SessionStep): fc.Arbitrary<Steps> =>
  podStatus.chain((one) => inStages([owner], [podsOf(name), status("pods", nthPod(0), one)]))
const holder = (namespace: string, lease: string): SessionStep =>
  patch("leases", lease, { spec: { holderIdentity: "test-suite" } }, { ...external, namespace })

export const foreignWriteSessions: Sessions = {
  "pod.foreignStatus": () => fc.oneof(overwritten([createPod(name)], "pods", podStatus),
    ofPodOf(create("replicasets", workload(name, { replicas: 2 })))),
  "pod.foreignBinding": (scene) => nodesOf(scene).chain(([node]) => inStages(
    [createPod(name, podSpecWith({ nodeSelector: { absent: "label" } }))],
    [bind(name, named(name, { target: { name: node } }), external)])),
  "node.foreignWrite": (scene) => nodesOf(scene).chain(([node]) => fc.constantFrom(holder("kube-node-lease", node),
    status("nodes", node, ready("False"))).map((step) => [step])),
  "lease.foreignHolder": () => fc.constantFrom("kube-scheduler", "kube-controller-manager")
    .map((lease) => [holder("kube-system", lease)]),
  "replicaSet.foreignStatus": () => ofWorkload("replicasets", { replicas: 2 }, replicaCounts),
  "deployment.foreignStatus": () => fc.oneof(ofWorkload("deployments", { replicas: 2 }, replicaCounts),
    ofPodOf(create("deployments", workload(name, { replicas: 2 })))),
  "statefulSet.foreignStatus": () => fc.oneof(ofWorkload("statefulsets", { replicas: 2 }, replicaCounts),
    ofPodOf(create("statefulsets", workload(name, { replicas: 2 })))),
  "daemonSet.foreignStatus": () => fc.oneof(ofWorkload("daemonsets", {}, counts("numberReady", "numberAvailable")),
    ofPodOf(create("daemonsets", workload(name, {})))),
  "job.foreignStatus": () => fc.oneof(ofPodOf(job),
    overwritten([job], "jobs", fc.oneof(counts("succeeded"), counts("failed"), counts("active", "ready")))),
  "budget.foreignStatus": () => overwritten([create("replicasets", workload(name, { replicas: 2 })),
    after(1_000, create("poddisruptionbudgets",
      named(name, { spec: { minAvailable: 1, selector: { matchLabels: labelled(name) } } })))],
  "poddisruptionbudgets", counts("disruptionsAllowed", "currentHealthy")),
  "quota.foreignStatus": () => overwritten([create("resourcequotas", named(name, { spec: { hard: { pods: "100" } } }))],
    "resourcequotas", fc.constantFrom("0", "7").map((pods) => ({ used: { pods } })))
}
