/** Sessions about the API server: invalid requests, dry runs, patch types, and the options of reads and deletions. */
import * as fc from "fast-check"
import { dryRunKey } from "#model/events/operations/sessions.ts"
import {
  bind, container, create, createPod, evict, type Fields, get, held, inAnyOrder, inStages, invalid, jsonPatch, kept,
  list, named, nodesOf, patch, podSpecWith, released, remove, removeAll, type Sessions, type Steps, strategic, update,
  watch, workload
} from "#harness/generate/sessions/steps.ts"

/** The objects of most sessions here. The pod has a gate and the ReplicaSet no replicas, so they cost no containers. */
const name = "subject"
const gated = podSpecWith({ schedulingGates: [{ name: "plimsoll.test/gate" }] })
const subjects: Steps = [create("configmaps", named(name, { data: { a: "1" } })),
  kept("gated", createPod(name, gated)), create("replicasets", workload(name, { replicas: 0 }))]
/** A request that is invalid only for the gated pod names its uid, because another pod may have taken its name. */
const ofGated = { metadata: { uid: "{{gated.metadata.uid}}" } }
const wrongUid = "00000000-0000-4000-8000-000000000000"
const [strict, scale] = [{ fieldValidation: "Strict" }, { subresource: "scale" }]

const badPod = (spec: Fields, metadata: Fields = {}) => createPod("invalid", podSpecWith(spec), metadata)
const badMap = (rest: Fields, options: Fields = {}) => create("configmaps", named("invalid", rest), options)
const malformedBodies: Steps = [
  create("configmaps", []), badMap({ kind: 1 }), badMap({ kind: "Secret" }), badMap({ kind: "Unknown" }),
  badMap({ apiVersion: "v2" }), create("replicasets", { ...workload("invalid", {}), kind: "Deployment" }),
  create("poddisruptionbudgets", named("invalid", { apiVersion: "policy/v1beta1" })),
  badMap({ colour: "red" }, strict), badMap({ data: [] }), badMap({ data: { a: 1 } }), badMap({ binaryData: { a: 1 } }),
  badMap({ binaryData: { a: "!!!!" } }), badMap({ binaryData: { a: "abcde" } }), badMap({ metadata: "none" }),
  badMap({ metadata: {} }), badMap({ metadata: { name: "invalid", namespace: "other" } }),
  badMap({ metadata: { name: "invalid", resourceVersion: "1" } }), create("configmaps", {}),
  badPod({ containers: {} }), badPod({ containers: [null] }), badPod({ priority: "high" }),
  badPod({ containers: [container({ colour: "red", resources: { requests: { cpu: "much" } } })] }),
  badPod({ containers: [container({ resources: { requests: { cpu: true } } })] }),
  badPod({}, { creationTimestamp: "yesterday" }), badPod({ ephemeralContainers: [container({ name: "debugger" })] }),
  badPod({ ...gated, nodeName: "worker-1" }), create("pods", { metadata: { name: "invalid" }, spec: 1 }),
  badPod({ restartPolicy: "Sometimes", dnsPolicy: "Never" })
]

const scaled = (metadata: Fields, replicas: unknown = 0) =>
  update("replicasets", name, { metadata, spec: { replicas } }, scale)
const template = (spec: Fields) => patch("replicasets", name, { spec: { template: { spec } } }, strategic)
const invalidWrites: Steps = [
  update("configmaps", name, named("other")), update("configmaps", name, {}),
  update("configmaps", name, named(name, { data: 1 })), update("configmaps", name, named(name, {}, { uid: wrongUid })),
  update("configmaps", name, named(name, {}, { namespace: "other" })), update("configmaps", "absent", named("absent")),
  update("configmaps", name, named(name), { subresource: "status" }),
  update("leases", "absent", named("absent", {}, { uid: wrongUid })),
  update("leases", "absent", named("absent", { spec: { leaseDurationSeconds: -1 } })),
  patch("configmaps", name, {}, { subresource: "status" }), patch("configmaps", name, []),
  patch("configmaps", name, {}, jsonPatch), patch("configmaps", name, { data: 1 }),
  patch("configmaps", name, [{ op: "test", path: "/kind", value: "Secret" }], jsonPatch),
  patch("configmaps", name, { colour: "red" }, strict), patch("configmaps", name, { kind: "Secret" }),
  patch("configmaps", name, { metadata: { name: "other" } }), patch("configmaps", name, { $patch: "mix" }, strategic),
  patch("pods", name, { ...ofGated, spec: { restartPolicy: "Never" } }),
  template({ containers: [{ image: "web:1" }] }),
  template({ containers: ["main"] }), scaled({ name: "other" }), scaled({}), scaled({ name, namespace: "other" }),
  scaled({ name }, -1), scaled({ name }, "many"), scaled({ name, uid: wrongUid }),
  update("replicasets", name, {}, scale), patch("replicasets", name, { spec: { replicas: "many" } }, scale),
  patch("configmaps", name, {}, scale), bind(name, { target: {} }),
  bind(name, { target: { kind: "Pod", name: "worker-1" } }), bind(name, { ...ofGated, target: { name: "worker-1" } }),
  evict(name, {}, { object: {} }), remove("configmaps", name, { propagationPolicy: "Sideways" }),
  remove("configmaps", name, { preconditions: { uid: wrongUid } }), remove("namespaces", "default"),
  remove("namespaces", "kube-node-lease", { preconditions: { uid: wrongUid } }),
  remove("namespaces", "kube-node-lease", { preconditions: { resourceVersion: "1" } }), removeAll("namespaces", {})
]

const future = "1000000000"
const invalidReads: Steps = [
  get("configmaps", name, scale), get("pods", name, { resourceVersion: "new" }),
  get("pods", name, { resourceVersion: future }), list("pods", { resourceVersion: "new" }),
  list("pods", { resourceVersionMatch: "Exact" }),
    list("pods", { resourceVersion: "0", resourceVersionMatch: "Exact" }),
  list("pods", { resourceVersion: future, resourceVersionMatch: "Exact" }), list("pods", { fieldSelector: "spec.a=b" }),
  list("pods", { fieldSelector: "nothing" }), list("nodes", { fieldSelector: "metadata.namespace=default" }),
  list("pods", { labelSelector: "app in (" }), watch("pods", { resourceVersion: "new" }),
  watch("pods", { sendInitialEvents: true }), watch("pods", { resourceVersionMatch: "NotOlderThan" }),
  watch("pods", { fieldSelector: "spec.a=b" })
]

const reads: Steps = [
  list("pods", { fieldSelector: `metadata.namespace=default,metadata.name!=${name}` }),
  list("pods", { namespace: "", fieldSelector: `metadata.name=${name}` }),
  list("pods", { fieldSelector: `metadata.name=${name}`, resourceVersion: "0" }),
  list("pods", { fieldSelector: "status.phase=Running", labelSelector: "app in (web-0,web-1),!other" }),
  list("nodes", { fieldSelector: "spec.unschedulable=false" }), list("jobs", { fieldSelector: "status.successful=0" }),
  list("pods", { resourceVersion: "1", resourceVersionMatch: "Exact" }),
  watch("pods", { resourceVersion: "0", sendInitialEvents: false, resourceVersionMatch: "NotOlderThan" }),
  watch("pods", { sendInitialEvents: true, resourceVersionMatch: "NotOlderThan" }),
  watch("pods"), watch("pods", { resourceVersion: "0", timeoutSeconds: 1 }),
  watch("pods", { resourceVersion: "0", sendInitialEvents: true, resourceVersionMatch: "NotOlderThan" }),
  watch("configmaps", { fieldSelector: `metadata.name=${name}`, allowWatchBookmarks: true }),
  list("priorityclasses", { fieldSelector: "metadata.namespace=" }), list("roles"), list("notes.example.org"),
  { request: { verb: "list", resource: "pods", ...{ fieldSelector: `metadata.name=${name}` } } }
]

const env = (...names: ReadonlyArray<string>) => names.map((one) => ({ name: one, value: one }))
const main = (rest: Fields) => template({ containers: [{ name: "main", ...rest }] })
const patches: Steps = [
  main({ env: env("A", "B") }), main({ "$setElementOrder/env": [{ name: "C" }, { name: "A" }], env: env("C") }),
  main({ "$setElementOrder/ports": [{ containerPort: 80 }] }), main({ env: [{ name: "D", $patch: "delete" }] }),
  main({ env: [{ $patch: "replace" }, ...env("E")] }), main({ ...container(), $patch: "replace" }),
  main({ resources: { $patch: "replace", requests: { cpu: 0.1 } } }), main({ resources: { $patch: "delete" } }),
  patch("pods", name, { status: { podIP: "10.0.0.1", podIPs: [{ ip: "10.0.0.2" }] } },
    { subresource: "status", dryRun: true }),
  main({ $patch: "merge", args: null }), template({ nodeSelector: { a: "b" } }),
  template({ volumes: [{ name: "data", emptyDir: {} }] }),
  template({ volumes: [{ name: "data", $retainKeys: ["name", "hostPath"], hostPath: { path: "/data" } }] }),
  patch("configmaps", name, { metadata: { "$setElementOrder/finalizers": held.finalizers, ...held } }, strategic),
  patch("configmaps", name, [{ op: "add", path: "/metadata/labels", value: { a: "b" } }], jsonPatch),
  patch("configmaps", name, { colour: "red" }), patch("configmaps", name, { shape: 1 }, { fieldValidation: "Ignore" }),
  update("configmaps", name, named(name, { colour: "red", data: { a: null } }), { fieldValidation: "Ignore" }),
  create("configmaps", { metadata: { generateName: `${name}-`, creationTimestamp: "2020-01-01T01:00:00+01:00",
    generation: 3 }, colour: "red" }), scaled({ name }),
  update("leases", name, named(name)), patch("leases", name, { spec: { holderIdentity: "user", leaseTransitions: 1 } }),
  patch("pods", name, { status: { qosClass: null } }, { subresource: "status" }),
  main({ "$setElementOrder/env": ["A"], env: env("A") })
]

const dryRun = { dryRun: true }
const marked = { labels: { [dryRunKey]: "true" } }
const lasting = "dry-run"
const dryRuns = (node: string): Steps => [
  create("configmaps", named("absent", {}, marked), dryRun), create("configmaps", named(lasting, {}, marked), dryRun),
  patch("configmaps", lasting, { metadata: marked }, dryRun), patch("configmaps", lasting, {}, dryRun),
  update("configmaps", lasting, named(lasting, {}, marked), dryRun), remove("configmaps", lasting, dryRun),
  update("leases", "absent", named("absent", {}, marked), dryRun), createPod("absent", podSpecWith(), marked, dryRun),
  patch("replicasets", name, { metadata: marked, spec: { replicas: 1 } }, dryRun), remove("pods", name, dryRun),
  bind(name, { metadata: marked, target: { name: node } }, dryRun), evict(name, { dryRun: ["All"] }),
  ...[{}, { clusterIP: "10.96.0.77" }].map((rest) => create("services",
    named("absent", { spec: { type: "NodePort", ports: [{ port: 80 }], ...rest } }, marked), dryRun)),
  create("services", named("absent", { spec: { type: "NodePort", ports: [{ port: 0 }] } }, marked), dryRun)
]

const doomed = (one: string, metadata: Fields = {}) => createPod(one,
  podSpecWith({ terminationGracePeriodSeconds: 20 }, container({}, { kind: "stubborn" })),
  { labels: { doomed: "true" }, ...metadata })
const graces = fc.array(fc.constantFrom(-1, 0, 1, 3, 30), { minLength: 2, maxLength: 3 })

export const apiSessions: Sessions = {
  "api.malformedBodies": () => inAnyOrder([], malformedBodies.map(invalid)),
  "api.invalidWrites": () => inAnyOrder(subjects, invalidWrites.map(invalid)),
  "api.reads": () => inAnyOrder(subjects, [...reads, ...invalidReads.map(invalid)]),
  "api.patches": () => inAnyOrder(subjects, patches).map((steps) => [...steps, patch("configmaps", name, released)]),
  "api.dryRuns": (scene) => nodesOf(scene).chain(([node]) => inAnyOrder(
    [...subjects, create("configmaps", named(lasting, {}, { annotations: marked.labels }))], dryRuns(node))),
  /** Each deletion may shorten the grace period of the one before. */
  "pod.deletions": () => graces.chain((seconds) => inStages([doomed("doomed-0"), doomed("doomed-1", held)],
    ...seconds.map((gracePeriodSeconds) => [removeAll("pods",
      { labelSelector: "doomed", fieldSelector: "status.phase!=Succeeded", gracePeriodSeconds })]),
    [patch("pods", "doomed-1", released)])),
  "api.collections": () => inStages(
    [create("configmaps", named("doomed", {}, { labels: { doomed: "true" } })),
      create("priorityclasses", named("doomed", { value: 1 }, { labels: { doomed: "true" } }))],
    [removeAll("configmaps", { labelSelector: "doomed", preconditions: { resourceVersion: "1" } }),
      { request: { verb: "deletecollection", resource: "priorityclasses", ...{ labelSelector: "doomed" } } },
      removeAll("configmaps", { labelSelector: "doomed" })])
}
