/** The Events that the components of a cluster write, with all properties checked. */
import { expect, it } from "vitest"
import { recordingCluster } from "#properties/testing/recording-cluster.ts"

const podSpec = (container = {}, rest = {}) =>
  ({ containers: [{ name: "c", image: "nginx:1", ...container }], ...rest })
const workload = (app, rest = {}) => ({ spec:
  { selector: { matchLabels: { app } }, template: { metadata: { labels: { app } }, spec: podSpec() }, ...rest } })
const eventsIn = ({ cluster }) => [...cluster.committed("events").values()]
const linesOf = (session) => eventsIn(session).map(({ involvedObject: about, message, reason, source, type }) =>
  `${type} ${reason} ${source.component} ${about.kind}/${about.name}: ${message}`)
const expectLines = (session, patterns) => {
  const lines = linesOf(session)
  expect(patterns.filter((pattern) => !lines.some((line) => new RegExp(`^${pattern}$`).test(line))), lines.join("\n"))
    .toEqual([])
}

it("workloads get their Events, and a namespace that has some can be deleted", async () => {
  const session = recordingCluster()
  const { cluster, create, finish, send } = session
  await create("v1", "Namespace", { name: "shop" })
  const named = (name) => ({ name, namespace: "shop" })
  const job = (code) => ({ spec: { backoffLimit: 0, template:
    { metadata: { annotations: { "plimsoll/exit-code": code } }, spec: podSpec({}, { restartPolicy: "Never" }) } } })
  await create("apps/v1", "Deployment", named("web"), workload("web", { replicas: 2 }))
  await create("apps/v1", "StatefulSet", named("db"), workload("db"))
  await create("apps/v1", "DaemonSet", named("agent"), workload("agent"))
  await create("batch/v1", "Job", named("good"), job("0"))
  await create("batch/v1", "Job", named("bad"), job("3"))
  await create("batch/v1", "CronJob", named("cron"), { spec: { schedule: "* * * * *", jobTemplate: job("0") } })
  await cluster.advance(70_000)
  for (const [resource, name] of [["deployments", "web"], ["statefulsets", "db"]]) {
    await send({ verb: "patch", resource, ...named(name), patch: { spec: { replicas: 0 } } })
  }
  await cluster.advance(5_000)
  expectLines(session, [
    "Normal RegisteredNode node-controller Node/node-a1: Node node-a1 event: Registered Node node-a1 in Controller",
    "Normal ScalingReplicaSet deployment-controller Deployment/web: Scaled up replica set web-\\w+ from 0 to 2",
    "Normal ScalingReplicaSet deployment-controller Deployment/web: Scaled down replica set web-\\w+ from 2 to 0",
    "Normal SuccessfulCreate replicaset-controller ReplicaSet/(web-\\w+): Created pod: \\1-\\w+",
    "Normal SuccessfulDelete replicaset-controller ReplicaSet/(web-\\w+): Deleted pod: \\1-\\w+",
    "Normal SuccessfulCreate statefulset-controller StatefulSet/db: Create Pod db-0 in StatefulSet db successful",
    "Normal SuccessfulDelete statefulset-controller StatefulSet/db: Delete Pod db-0 in StatefulSet db successful",
    "Normal SuccessfulCreate daemonset-controller DaemonSet/agent: Created pod: agent-\\w+",
    "Normal SuccessfulCreate job-controller Job/good: Created pod: good-\\w+",
    "Normal Completed job-controller Job/good: Job completed",
    "Warning BackoffLimitExceeded job-controller Job/bad: Job has reached the specified backoff limit",
    "Normal SuccessfulCreate cronjob-controller CronJob/cron: Created job cron-\\d+",
    "Normal Scheduled default-scheduler Pod/db-0: Successfully assigned shop/db-0 to node-\\w+",
    'Normal Pulling kubelet Pod/.*: Pulling image "nginx:1"',
    'Normal Pulled kubelet Pod/.*: Successfully pulled image "nginx:1" in [\\d.]+m?s .* Image size: \\d+ bytes.',
    'Normal Pulled kubelet Pod/cron-.*: Container image "nginx:1" already present on machine .*',
    "Normal Created kubelet Pod/db-0: Container created", "Normal Started kubelet Pod/db-0: Container started",
    "Normal Killing kubelet Pod/db-0: Stopping container c"
  ])
  expect(eventsIn(session).find(({ reason }) => reason === "Started")).toMatchObject({
    count: 1, source: { host: expect.stringMatching(/^node-/) }, reportingComponent: "kubelet",
    involvedObject: { apiVersion: "v1", namespace: "shop", fieldPath: "spec.containers{c}", uid: expect.any(String) }
  })
  await send({ verb: "delete", resource: "namespaces", namespace: "", name: "shop" })
  await cluster.advance(60_000)
  expect(cluster.committed("namespaces").has("shop")).toBe(false)
  expect(eventsIn(session).filter(({ metadata }) => metadata.namespace === "shop")).toEqual([])
  expect(await finish()).toEqual(["held"])
})

it("failures get their Events, repetitions are counted, and the cluster becomes quiescent", async () => {
  const session = recordingCluster()
  const { cluster, create, finish } = session
  const pod = (name, container, annotations = {}) =>
    create("v1", "Pod", { name, annotations }, { spec: podSpec(container) })
  const probe = { httpGet: { port: 81, path: "/up" }, periodSeconds: 2 }
  await pod("large", { resources: { requests: { cpu: "1000" } } })
  await pod("missing", { image: "missing/a" })
  await pod("crashing", {}, { "plimsoll/exit-code": "1" })
  await pod("unready", { readinessProbe: probe }, { "plimsoll/ports": "80" })
  await pod("dead", { livenessProbe: probe }, { "plimsoll/ports": "80" })
  await pod("secret", { envFrom: [{ secretRef: { name: "db" } }] })
  await create("v1", "Namespace", { name: "full" })
  await create("v1", "ResourceQuota", { name: "q", namespace: "full" }, { spec: { hard: { pods: "0" } } })
  await cluster.advance(2_000)
  await create("apps/v1", "ReplicaSet", { name: "web", namespace: "full" }, workload("web"))
  await cluster.advance(120_000)
  expectLines(session, [
    "Warning FailedScheduling default-scheduler Pod/large: 0/3 nodes are available: 3 Insufficient cpu.*",
    'Warning Failed kubelet Pod/missing: Failed to pull image "missing/a": not found',
    "Warning Failed kubelet Pod/missing: Error: ErrImagePull",
    'Normal BackOff kubelet Pod/missing: Back-off pulling image "missing/a"',
    "Warning BackOff kubelet Pod/crashing: Back-off restarting failed container c in pod crashing_default\\(.+\\)",
    'Warning Unhealthy kubelet Pod/unready: Readiness probe failed: Get "http://([\\d.]+:81)/up": dial tcp \\1: '
      + "connect: connection refused",
    "Normal Killing kubelet Pod/dead: Container c failed liveness probe, will be restarted",
    'Warning Failed kubelet Pod/secret: Error: secret "db" not found',
    "Warning FailedCreate replicaset-controller ReplicaSet/web: Error creating: pods .* exceeded quota: q.*"
  ])
  const counts = (name, reason) => eventsIn(session)
    .filter((one) => one.involvedObject.name === name && one.reason === reason).map(({ count }) => count)
  expect(counts("crashing", "Started")).toEqual([cluster.committed("pods").get("default/crashing")
    .status.containerStatuses[0].restartCount + 1])
  expect(counts("unready", "Unhealthy")).toEqual([25])
  expect(await finish()).toEqual(["held"])
})

it("preemption and a lost node get their Events", async () => {
  const session = recordingCluster({ nodes: 1 },
    [{ type: "nic.fail", id: 1, at_ms: 60_000, machine: "node-a1", state: "down" }])
  const { cluster, create, finish } = session
  const resources = { requests: { cpu: cluster.committed("nodes").get("node-a1").status.allocatable.cpu } }
  await create("scheduling.k8s.io/v1", "PriorityClass", { name: "high" }, { value: 10 })
  await create("v1", "Pod", { name: "low" }, { spec: podSpec({ resources }) })
  await cluster.advance(15_000)
  await create("v1", "Pod", { name: "high" }, { spec: podSpec({ resources }, { priorityClassName: "high" }) })
  await cluster.advance(110_000)
  expectLines(session, [
    "Normal Preempted default-scheduler Pod/low: Preempted by pod [\\w-]{36} on node node-a1",
    "Normal NodeNotReady node-controller Node/node-a1: Node node-a1 status is now: NodeNotReady",
    "Warning NodeNotReady node-controller Pod/high: Node is not ready"
  ])
  expect(await finish()).toEqual(["held"])
})

it("Events expire after an hour, and an idle cluster writes none", async () => {
  const session = recordingCluster({ nodes: 1 })
  await session.create("apps/v1", "Deployment", { name: "web" }, workload("web"))
  await session.cluster.advance(30_000)
  const written = eventsIn(session)
  expect(written.length).toBeGreaterThan(5)
  await session.cluster.advance(3_200_000)
  expect(eventsIn(session)).toEqual(written)
  await session.cluster.advance(400_000)
  expect(eventsIn(session)).toEqual([])
  expect(await session.finish()).toEqual(["held"])
})
