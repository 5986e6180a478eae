/**
 * Each property over outcomes holds for a correct component, and is violated by one that does harm. The simulated
 * components below record every step as usual; the written traces contain no report of a controller at all.
 */
import { describe, expect, it } from "vitest"
import { roll } from "#impl/controllers/daemon-set/changes.ts"
import { rolled } from "#impl/controllers/deployment/scaling.ts"
import { newPod } from "#impl/controllers/stateful-set/identity.ts"
import { rulesOf } from "#impl/kube-proxy/rules.ts"
import { jobName } from "#model/controllers/cron-job/rules.ts"
import { epoch_ms } from "#model/limits.ts"
import { scheduledAnnotation } from "#model/objects/cron-job.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"
import { checkRun, objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const spec = (image: string) => ({ containers: [{ name: "main", image }] })
const template = (image: string) => ({ metadata: {}, spec: spec(image) })

describe("a simulated component that does harm", () => {
  const agent = (image: string, fields: object = {}) => [
    { type: "daemonSet.create", name: "agent", image, spec: fields },
    { type: "daemonSet.update", name: "agent", image: "server:2", at_ms: 34_000 }]
  const everyPod = ({ slots }) => slots.flatMap(({ pods }) => pods).filter((pod) => !pod.metadata.deletionTimestamp)
  const traffic = [{ type: "replicaSet.create", name: "web", replicas: 1, template: spec("server:1") },
    { type: "service.create", name: "web", set: "web", kind: "ClusterIP" },
    { type: "traffic.send", service: "web", from: "node", node: "worker-1", count: 20, every_ms: 1_000 },
    { type: "replicaSet.scale", name: "web", replicas: 2 }]
  /** Replaces the rules of a Service that has two endpoints. */
  const withTwo = (change) => ({ kubeProxy: { rulesOf: (...given) => rulesOf(...given)
    .flatMap((rule) => rule.internal.backends?.length === 2 ? change(rule) : rule) } })

  it.each([
    ["deployment.rollout-advances", "has not scaled",
      [{ type: "deployment.create", name: "web", replicas: 2, template: spec("server:1") },
        { type: "deployment.update", name: "web", template: spec("server:2") }],
      { deployment: { rolled: (one, sets) => rolled(one, sets).filter(([set]) => set === sets.current) } }],
    ["stateful-set.ordered-creation", "revision",
      [{ type: "statefulSet.create", name: "db", image: "server:1", spec: { replicas: 1 } },
        { type: "statefulSet.change", name: "db",
          spec: { replicas: 2, updateStrategy: { rollingUpdate: { partition: 5 } } } },
        { type: "statefulSet.update", name: "db", image: "server:2" },
        { type: "statefulSet.scale", name: "db", replicas: 3 }],
      { statefulSet: { podFor: (set, ordinal, _, update) => newPod(set, ordinal, update) } }],
    ["daemon-set.availability-kept", "made the write pod.deleted", agent("server:1"), { daemonSet: { roll: (census) =>
      ({ create: [], delete: everyPod(census).filter((pod) => !census.isUpdated(pod)) }) } }],
    ["daemon-set.availability-kept", "made the write pod.deleted", agent("server:1", { minReadySeconds: 5 }),
      { daemonSet: { roll: (census) => ({ create: [], delete: everyPod(census).filter(census.isAvailable) }) } }],
    ["daemon-set.converges", "has not deleted agent-", agent("missing/server:1"),
      { daemonSet: { roll: (census) => ({ create: [], delete: roll(census).delete.filter(census.isAvailable) }) } }],
    ["cluster.deletion-justified", "no recent state of the cluster gives a reason",
      agent("server:1", { minReadySeconds: 5 }),
      { daemonSet: { roll: (census) => ({ create: [], delete: everyPod(census).filter(census.isAvailable) }) } }],
    ["node-network.verdicts-follow-slices", "refused a connection", traffic,
      withTwo((rule) => ({ ...rule, internal: { type: "reject" } }))],
    ["node-network.rule-kept", "has lost its rule", traffic, withTwo(() => [])]
  ])("violates %s", (id, message, operations, parts) => {
    expect(checkRun(id, operations)).toBe("held")
    expect(checkRun(id, operations, parts)).toContain(message)
  })
})

describe("cluster.deletion-justified", () => {
  const deleted = (resource: string, object, ...others: Array<[string, ...Array<object>]>) => {
    const outcomes = new Outcomes().put(0, resource, object)
    for (const other of others) outcomes.put(0, ...other)
    return outcomes.write(60_000, "delete", resource, object).check("cluster.deletion-justified")
  }
  const unjustified = expect.stringContaining("gives a reason")
  it("requires that every owner is gone", () => {
    const settings = objectOf("ConfigMap", "settings", {}, ownedBy("Deployment", "web"))
    expect(deleted("configmaps", settings)).toBe("held")
    expect(deleted("configmaps", settings, ["deployments", objectOf("Deployment", "web")])).toEqual(unjustified)
  })
  it("requires that a history limit is exceeded", () => {
    const job = objectOf("Job", "one", { status: { conditions: [{ type: "Complete", status: "True" }] } },
      ownedBy("CronJob", "cron"))
    const withLimit = (successfulJobsHistoryLimit: number) =>
      deleted("jobs", job, ["cronjobs", objectOf("CronJob", "cron", { spec: { successfulJobsHistoryLimit } })])
    expect([withLimit(0), withLimit(1)]).toEqual(["held", unjustified])
  })
  it("requires that a StatefulSet's strategy replaces an outdated pod", () => {
    const pod = objectOf("Pod", "db-0", {}, ownedBy("StatefulSet", "db"))
    const under = (updateStrategy: object) =>
      deleted("pods", pod, ["statefulsets", objectOf("StatefulSet", "db", { spec: { updateStrategy } })])
    expect([{}, { type: "OnDelete" }, { rollingUpdate: { partition: 1 } }].map(under))
      .toEqual(["held", unjustified, unjustified])
  })
})

const held = { finalizers: ["example.com/hold"] }
const revision = (image: string) => objectOf("ControllerRevision", "db-a",
  { revision: 1, data: { spec: { template: template(image) } } }, ownedBy("DaemonSet", "db"))
const at = (minutes: number): string => timeOf(Math.ceil(epoch_ms / 60_000 + minutes) * 60_000)
const cron = (fields: object, active: Array<object> = []) => objectOf("CronJob", "cron",
  { spec: { schedule: "* * * * *", ...fields }, status: { active } }, { creationTimestamp: at(-1) })
const job = (minutes: number, status = {}) => objectOf("Job", jobName("cron", millisOf(at(minutes))), { status },
  { ...ownedBy("CronJob", "cron"), annotations: { [scheduledAnnotation]: at(minutes) } })
const volume = (fields: object, meta = {}) => objectOf("PersistentVolume", "disk",
  { spec: { csi: { volumeHandle: "h" }, accessModes: [], capacity: { storage: "1Gi" }, ...fields } }, meta)
const identity = { podUid: "web", namespace: "default", pod: "web", name: "main" }
const probe = { httpGet: { path: "/", port: 8080 }, failureThreshold: 1 }
const pod = (ready: boolean, podIP = "10.0.0.2") => objectOf("Pod", "web", {
  spec: { nodeName: "one", containers: [{ name: "main", readinessProbe: probe, livenessProbe: probe }] },
  status: { phase: "Running", podIP, conditions: [{ type: "Ready", status: ready ? "True" : "False" }],
    containerStatuses: [{ name: "main", containerID: "c1", ready, state: { running: {} } }] }
})
/** A Ready pod whose program becomes sick after 20 s if `isSick`. */
const running = (isSick: boolean) => new Outcomes()
  .event(0, "machine/one", { type: "process.started", process: "kubelet/one" })
  .put(0, "nodes", objectOf("Node", "one", { status: { conditions: [{ type: "Ready", status: "True" }] } }))
  .event(0, "container-runtime/one", { type: "sandbox.created", ...identity, ip: "10.0.0.2" }, "s1")
  .event(0, "container-runtime/one", { type: "container.created", ...identity,
    program: { kind: "server", ...isSick ? { sickAfter_ms: 20_000 } : {} } }, "c1")
  .event(0, "container-runtime/one", { type: "container.started", ...identity }, "c1").put(0, "pods", pod(true))

/** Each trace is correct for `true` and harmful for `false`. */
const traces: Array<[id: string, message: string, trace: (isCorrect: boolean) => Outcomes]> = [
  ["cluster.user-fields-preserved", "changed spec.paused", (isCorrect) => new Outcomes()
    .put(0, "deployments", objectOf("Deployment", "web", { spec: { paused: true } }))
    .write(1, "update", "deployments", objectOf("Deployment", "web", { spec: { replicas: 2, paused: isCorrect } }))],
  ["cluster.user-fields-preserved", "removed the finalizer", (isCorrect) => new Outcomes()
    .put(0, "pods", objectOf("Pod", "web", {}, held))
    .write(1, "patch", "pods", objectOf("Pod", "web", {}, isCorrect ? held : {}))],
  ["cluster.finalizer-removal-requested", "whose owner had sent no update", (isCorrect) => new Outcomes()
    .put(0, "pods", objectOf("Pod", "web", {}, held))
    .write(1, isCorrect ? "remove" : "delete", "pods", objectOf("Pod", "web", {}, held), "user/0")],
  ["controller.ownership-matches-selector", "has no controller", (isCorrect) => new Outcomes()
    .put(0, "daemonsets", objectOf("DaemonSet", "db", { spec: { selector: { matchLabels: { app: "db" } } } }))
    .put(0, "pods", objectOf("Pod", "db-1", {},
      { labels: { app: "db" }, ...isCorrect && ownedBy("DaemonSet", "db") }))],
  ...[["daemon-set", "DaemonSet"], ["stateful-set", "StatefulSet"]].map(([component, kind]) =>
    [`${component}.newest-revision-matches-template`, "has another template", (isCorrect) => new Outcomes()
      .put(0, "controllerrevisions", revision(isCorrect ? "new" : "old"))
      .put(20_000, `${kind.toLowerCase()}s`, objectOf(kind, "db",
        { spec: { template: template("new") }, status: kind === "DaemonSet" ? {} : { updateRevision: "db-a" } }))]),
  ["daemon-set.new-pod-for-eligible-node", "made the write pod.created", (isCorrect) => new Outcomes()
    .put(0, "nodes", objectOf("Node", "one",
      { spec: { taints: isCorrect ? [] : [{ key: "a", effect: "NoSchedule" }] } }))
    .put(0, "daemonsets", objectOf("DaemonSet", "db",
      { spec: { template: template("a"), selector: { matchLabels: { app: "db" } }, updateStrategy: {} } },
      { annotations: { "deprecated.daemonset.template.generation": "1" } }))
    .write(60_000, "create", "pods",
      objectOf("Pod", "db-1", { spec: { ...spec("a"), nodeName: "one" } }, { ...ownedBy("DaemonSet", "db"),
        labels: { app: "db", "pod-template-generation": "1", "controller-revision-hash": "a" } }))],
  ["stateful-set.claim-owned-only-by-policy", "keeps the claim", (isCorrect) => new Outcomes()
    .put(0, "statefulsets", objectOf("StatefulSet", "db",
      { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: isCorrect ? "Delete" : "Retain" } } }))
    .put(0, "persistentvolumeclaims", objectOf("PersistentVolumeClaim", "data")).write(1, "update",
      "persistentvolumeclaims", objectOf("PersistentVolumeClaim", "data", {}, ownedBy("StatefulSet", "db")))],
  ["cron-job.job-created-only-when-due", "is the due time", (isCorrect) => new Outcomes()
    .put(0, "cronjobs", cron({})).write(120_000, "create", "jobs", job(isCorrect ? 2 : 5))],
  ["cron-job.job-created-only-when-due", "the due time exists", (isCorrect) => new Outcomes()
    .put(0, "cronjobs", cron({ schedule: "1 * * * *", startingDeadlineSeconds: isCorrect ? 600 : 10 }))
    .write(300_000, "create", "jobs", job(1))],
  ["cron-job.forbidden-jobs-do-not-overlap", "is still running", (isCorrect) => new Outcomes()
    .put(0, "cronjobs", cron({ concurrencyPolicy: "Forbid" }, [{ uid: job(0).metadata.uid }]),
      cron({ concurrencyPolicy: "Forbid" }))
    .put(0, "jobs", job(0, { conditions: isCorrect ? [{ type: "Complete", status: "True" }] : [] }))
    .write(120_000, "create", "jobs", job(1))],
  ["storage.retained-volume-not-deleted", "reclaim policy is Retain", (isCorrect) => new Outcomes()
    .put(0, "persistentvolumes", volume({ persistentVolumeReclaimPolicy: isCorrect ? "Delete" : "Retain" }))
    .event(1, "storage/array", { type: "volume.deleted" }, "h")],
  ["persistent-volume.chosen-volume-meets-request", "lacks the size", (isCorrect) => new Outcomes()
    .put(0, "persistentvolumeclaims", objectOf("PersistentVolumeClaim", "data",
      { spec: { accessModes: [], resources: { requests: { storage: isCorrect ? "1Gi" : "2Gi" } } } }))
    .put(0, "persistentvolumes", volume({}),
      volume({ claimRef: { uid: "data" } }, { annotations: { "pv.kubernetes.io/bound-by-controller": "yes" } }))],
  ["kubelet.readiness-loss-justified", "each instance in event.unready", (isCorrect) =>
    running(isCorrect).put(30_000, "pods", pod(false))],
  ["kubelet.probe-failure-matches-program", "container.condemned with name=", (isCorrect) => running(isCorrect)
    .event(30_000, "kubelet/one", { type: "probe.failed", id: "c1" }, "web/main/liveness", "condemned")],
  ["kubelet.container-statuses-converge", "has podIP 10.0.0.9", (isCorrect) =>
    running(false).event(0, "machine/one", { type: "process.started", process: "container-runtime/one" })
      .event(0, "kubelet/one", { type: "kubelet.synced" })
      .put(1, "pods", pod(true, "10.0.0.8"))
      .put(2_000, "pods", pod(true, isCorrect ? "10.0.0.2" : "10.0.0.9"))]
]

it.each(traces)("%s reports: %s", (id, message, trace) => {
  expect(trace(true).check(id)).toBe("held")
  expect(trace(false).check(id)).toContain(message)
})

it("a CronJob must drop a deleted Job from its active list", () => {
  const { name, uid } = job(0).metadata
  const listed = new Outcomes().led().put(0, "jobs", job(0)).put(0, "cronjobs", cron({}, [{ name, uid }]))
  expect(listed.check("cron-job.history-limited")).toBe("untested")
  expect(listed.drop(1, "jobs", job(0)).check("cron-job.history-limited")).toContain(`lists the deleted Job ${name}`)
})
