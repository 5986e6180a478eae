/** The simulator gives an allowed output for every rule vector, and plausible mistakes do not. */
import { isDeepStrictEqual } from "node:util"
import { Clock, Duration, Effect } from "effect"
import { describe, expect, it } from "vitest"
import { decodeBody } from "#impl/api-server/decode.ts"
import { defaulted, prepareForCreate } from "#impl/api-server/registry.ts"
import { rolled, scaleProportionally, scaleUpTarget, split } from "#impl/controllers/deployment/scaling.ts"
import { margins } from "#impl/controllers/deployment/sets.ts"
import { backoffRemaining_ms, noBackOff, updateBackOff } from "#impl/controllers/job/back-off.ts"
import { writesOf } from "#impl/controllers/job/writes.ts"
import { victims } from "#impl/controllers/replica-set/ranking.ts"
import { Reflector } from "#impl/informer/reflector.ts"
import { BackOff } from "#impl/keyed-backoff.ts"
import { Devices } from "#impl/scheduler/devices.ts"
import { DeviceAttempt } from "#impl/scheduler/devices/attempt.ts"
import { snapshotOf } from "#impl/scheduler/framework.ts"
import { podInfo } from "#impl/scheduler/node-info.ts"
import { PodFilters } from "#impl/scheduler/placement.ts"
import { best, defaultPlugins } from "#impl/scheduler/plugins.ts"
import { defaultQueueParts, SchedulingQueue } from "#impl/scheduler/queue.ts"
import { StorageCapacities } from "#impl/scheduler/storage-capacity.ts"
import { Volumes } from "#impl/scheduler/volumes.ts"
import { failureDelay_ms } from "#impl/work-queue.ts"
import { keyOf } from "#model/kinds.ts"
import * as kubelet from "#model/limits/kubelet.ts"
import { examplePod } from "#properties/testing/example-objects.ts"
import { millisOf } from "#model/objects/time.ts"
import { ruleVectors } from "#harness/spec/rule-vectors.ts"
import { simulatedDecisions } from "#properties/testing/simulated-decisions.ts"

const text = JSON.stringify(ruleVectors())
const files = JSON.parse(text)

const snapshotFor = (input) => {
  const lists = { persistentvolumeclaims: input.persistentVolumeClaims, persistentvolumes: input.persistentVolumes,
    storageclasses: input.storageClasses, csinodes: input.csiNodes, resourceclaims: input.claims,
    deviceclasses: input.classes, resourceslices: input.slices }
  const of = (resource) => ({
    get: (key) => lists[resource].find((one) => keyOf(one) === key), values: () => lists[resource], addHandlers() {}
  })
  const capacities = new StorageCapacities({ of }, [])
  return {
    ...snapshotOf(input.nodes, input.pods),
    ...input.csiNodes && { volumes: new Volumes({ of }, undefined, undefined, undefined, capacities) },
    ...input.slices && { deviceAttempt: new DeviceAttempt(new Devices({ of }), input.pod) }
  }
}
const filterWith = (plugin) => (input) => {
  const [pod, snapshot] = [podInfo(input.pod), snapshotFor(input)]
  const early = plugin.preFilter?.(pod, snapshot)
  const filter = early === undefined ? plugin.filter(pod, snapshot) : () => early
  return Object.fromEntries(snapshot.nodes.map((node) => [node.name, filter?.(node)?.reasons.toSorted() ?? []]))
}
const scoreWith = (plugin) => (input) => {
  const snapshot = snapshotFor(input)
  // The filter chooses the devices that the score judges.
  for (const node of snapshot.nodes) snapshot.deviceAttempt?.filter(node)
  const scores = plugin.score(podInfo(input.pod), snapshot.nodes, snapshot)
  return scores === undefined ? null : Object.fromEntries(snapshot.nodes.map(({ name }, i) => [name, scores[i]]))
}
const bestNodes = (input, plugins = defaultPlugins) => {
  const [pod, snapshot] = [podInfo(input.pod), snapshotFor(input)]
  const filters = new PodFilters(plugins, pod, snapshot, () => [])
  return best(plugins, pod, snapshot.nodes.filter((node) => filters.runFilters(node) === undefined), snapshot)
    .map(({ name }) => name)
}
const names = (pods) => pods.map(({ metadata }) => metadata.name).sort()
const sizesBy = (step) => ({ deployment, replicaSets }) => Object.fromEntries(
  [...replicaSets.map((set) => [set, set.spec.replicas]), ...step(deployment, split(deployment, replicaSets))]
    .map(([set, size]) => [set.metadata.name, size]))
const restartDelay = (reset_ms) => ({ runs_ms }) => {
  const backOff = new BackOff(kubelet.crashLoopBackOff_ms, kubelet.crashLoopBackOff_max_ms, reset_ms)
  let [started_ms, delay_ms] = [0, 0]
  for (const run_ms of runs_ms) {
    const finished_ms = started_ms + run_ms
    delay_ms = backOff.delay_ms("key", finished_ms)
    backOff.next("key", finished_ms, started_ms = finished_ms + delay_ms)
  }
  return delay_ms
}
const pullDelay = (reset_ms) => ({ failures_ms }) => {
  const backOff = new BackOff(kubelet.imagePullBackOff_ms, kubelet.imagePullBackOff_max_ms, reset_ms)
  return failures_ms.map((at_ms) => backOff.next("key", at_ms, at_ms)).at(-1)
}
/** Runs a reflector whose lists fail at the given times, and returns its last sleep. */
const reflectorWait = (jitter) => ({ failures_ms }) => {
  const left = [...failures_ms]
  let [now_ms, slept_ms] = [0, 0]
  const initialList = () => left.length === 0 ? Effect.interrupt
    : (now_ms = left.shift(), Effect.fail({ _tag: "Unreachable" }))
  const services =
    { process: { monotonic_ms: () => now_ms, cell() {} }, journal: { wrote() {} }, draws: { unit: () => jitter } }
  const sleep = (duration) => Effect.sync(() => void (slept_ms = Duration.toMillis(duration)))
  Effect.runSyncExit(Effect.provideService(
    new Reflector(services, "pods", {}, "pods", { initialList, lag_ms: () => 0 }).run, Clock.Clock, { sleep }))
  return slept_ms
}

const ruleOf = (kind, { name }) => `scheduler-${kind}-${name.replace(/\B[A-Z]/g, "-$&").toLowerCase()}`
const simulator = {
  ...Object.fromEntries(defaultPlugins.flatMap((one) => one.filter ? [[ruleOf("filter", one), filterWith(one)]] : [])),
  ...Object.fromEntries(defaultPlugins.flatMap((one) => one.score ? [[ruleOf("score", one), scoreWith(one)]] : [])),
  "scheduler-select-node": (input) => bestNodes(input)[0] ?? null,
  "replica-set-deletion-order": ({ count, now, pods }) => names(victims(pods, pods, count, millisOf(now))),
  "job-deletion-order": ({ count, now, pods }) => names(
    writesOf({ spec: { parallelism: pods.length - count } }, { active: pods, succeeded: 0 }, noBackOff, millisOf(now))
      .writes.map(({ object }) => object)),
  "deployment-surge-and-unavailable": ({ replicas, ...rollingUpdate }) => {
    const { surge, unavailable } = margins({ spec: { replicas, strategy: { type: "RollingUpdate", rollingUpdate } } })
    return { maxSurge: surge, maxUnavailable: unavailable }
  },
  "deployment-new-replica-set-size": (input) =>
    sizesBy(rolled)(input).new ?? scaleUpTarget(input.deployment, split(input.deployment, input.replicaSets)),
  "deployment-scale-down": sizesBy(rolled),
  "deployment-proportional-scaling": sizesBy(scaleProportionally),
  "back-off-work-queue": ({ base_ms, failures, max_ms }) =>
    failureDelay_ms(failures - 1, { first_ms: base_ms, max_ms }),
  "back-off-container-restart": restartDelay(kubelet.crashLoopReset_ms),
  "back-off-image-pull": pullDelay(2 * kubelet.imagePullBackOff_max_ms),
  "back-off-scheduler": ({ attempts }) => {
    let [now_ms, entry] = [0, undefined]
    const timers = new Set()
    const process = { monotonic_ms: () => now_ms,
      after: (_, task) => (timers.add(task), { cancel: () => timers.delete(task) }) }
    const queue = new SchedulingQueue(process, { ...defaultQueueParts, replayInFlight: () => true }, () => {}, () => {})
    queue.add(examplePod({ name: "pod" }))
    for (const result of attempts) {
      now_ms += 20_000
      for (const task of [...timers]) if (timers.delete(task)) task()
      entry = queue.pop()
      if (result === "error") queue.returnError(entry)
      else queue.returnUnschedulable(entry, [defaultPlugins[0]])
    }
    return entry.backoffUntil_ms - now_ms
  },
  "back-off-job": ({ now, pods }) => backoffRemaining_ms(updateBackOff(noBackOff,
    ...["Succeeded", "Failed"].map((phase) => pods.filter(({ status }) => status.phase === phase))), millisOf(now)),
  "back-off-reflector": reflectorWait(0),
  ...simulatedDecisions
}

const isAllowed = (allowed, output) => "oneOf" in allowed ? allowed.oneOf.some((one) => isDeepStrictEqual(one, output))
  : allowed.min <= output && output < allowed.below
/** The cases in which the implementation's output is not allowed. */
const failures = (rule, implementation) => files[rule].cases
  .map(({ allowed, input, name }) => ({ name, allowed, output: implementation(input) }))
  .filter(({ allowed, output }) => !isAllowed(allowed, output))

describe("the rule vectors", () => {
  it("cover every scheduler plugin and the other rules", () => {
    expect(Object.keys(files).sort()).toEqual(Object.keys(simulator).sort())
  })
  it("are the same each time, and below 2 MB", () => {
    expect(JSON.stringify(ruleVectors()) === text).toBe(true)
    expect(text.length).toBeLessThan(2_000_000)
  })
  it("contain only objects that the API server accepts", () => {
    const groups = { v1: "core.v1", "apps/v1": "apps.v1", "storage.k8s.io/v1": "storage.v1", "batch/v1": "batch.v1",
      "autoscaling/v2": "autoscaling.v2", "resource.k8s.io/v1": "resource.v1" }
    const objects = new Map(Object.values(files).flatMap(({ cases }) => cases)
      .flatMap(({ input }) => Object.values(input).flat()).filter((one) => one.kind !== undefined)
      .map((one) => [JSON.stringify(one), one]))
    expect(objects.size).toBeGreaterThan(500)
    for (const [json, object] of objects) {
      const resource = object.kind.toLowerCase().replace(/ss$/, "sse") + "s"
      const decoded = decodeBody(`io.k8s.api.${groups[object.apiVersion]}.${object.kind}`, object)
      const prepared = prepareForCreate(resource, defaulted(resource, object), 0)
      const problems = [...decoded.unknown, decoded.wrong, prepared.status?.message].filter(Boolean)
      if (problems.length > 0) expect.fail(`${JSON.stringify(problems)} in ${json}`)
    }
  })
})

describe("the simulator", () => {
  it.each(Object.keys(simulator))("gives allowed outputs for %s", (rule) => {
    expect(failures(rule, simulator[rule])).toEqual([])
  })
  it("ties between exactly the allowed nodes", () => {
    const { cases } = files["scheduler-select-node"]
    expect(cases.map(({ input }) => bestNodes(input)))
      .toEqual(cases.map(({ allowed }) => allowed.oneOf.filter(Boolean)))
  })
  it("stays in the reflector's range with the largest jitter", () => {
    expect(failures("back-off-reflector", reflectorWait(0.999999))).toEqual([])
  })
})

describe("a wrong implementation", () => {
  it("cannot pass a rule with a constant output, nor a filter by passing or rejecting all nodes", () => {
    for (const { cases, rule } of Object.values(files)) {
      const first = cases[0].allowed.oneOf?.[0] ?? cases[0].allowed.min
      expect(failures(rule, () => first), rule).not.toEqual([])
      if (!rule.startsWith("scheduler-filter")) continue
      const passes = cases.flatMap(({ allowed }) => Object.values(allowed.oneOf[0]).map(({ length }) => length === 0))
      expect(new Set(passes), rule).toEqual(new Set([true, false]))
    }
  })

  /** The simulator's rule, applied to an input without these fields. */
  const ignoring = (rule, field) => [rule, `ignores ${field}`, (input) =>
    simulator[rule](JSON.parse(JSON.stringify(input, (key, value) => key === field ? undefined : value)))]
  const ignored = {
    "scheduler-filter-node-unschedulable": ["tolerations"],
    "scheduler-filter-taint-toleration": ["value", "operator"],
    "scheduler-filter-node-affinity": ["nodeSelector", "matchFields"],
    "scheduler-filter-node-ports": ["protocol", "hostIP", "restartPolicy"],
    "scheduler-filter-node-resources-fit": ["initContainers", "restartPolicy", "overhead", "example.com/gpu"],
    "scheduler-filter-volume-binding": ["nodeAffinity", "volumeBindingMode", "volume.kubernetes.io/selected-node"],
    "scheduler-filter-dynamic-resources": ["selectors", "constraints", "allocation"],
    "scheduler-filter-volume-zone": ["topology.kubernetes.io/region"],
    "scheduler-filter-pod-topology-spread":
      ["minDomains", "matchLabelKeys", "nodeAffinityPolicy", "nodeTaintsPolicy", "deletionTimestamp", "namespace"],
    "scheduler-filter-inter-pod-affinity": ["namespaces", "namespaceSelector", "podAntiAffinity"],
    "scheduler-score-taint-toleration": ["tolerations"],
    "scheduler-score-node-resources-fit": ["nodeName"],
    "scheduler-score-node-resources-balanced-allocation": ["nodeName"],
    "scheduler-score-pod-topology-spread": ["nodeTaintsPolicy", "deletionTimestamp"],
    "scheduler-score-inter-pod-affinity": ["requiredDuringSchedulingIgnoredDuringExecution"],
    "scheduler-score-image-locality": ["initContainers"],
    "replica-set-deletion-order": ["annotations", "lastTransitionTime", "containerStatuses", "initContainerStatuses"],
    "job-deletion-order": ["nodeName", "phase", "lastTransitionTime", "containerStatuses", "initContainerStatuses"],
    "deployment-scale-down": ["availableReplicas"],
    "stateful-set-sync": ["podManagementPolicy", "partition", "ordinals", "minReadySeconds", "deletionTimestamp"],
    "daemon-set-sync": ["taints", "nodeSelector", "hostNetwork", "maxSurge", "minReadySeconds", "deletionTimestamp"],
    "cron-job-sync": ["timeZone", "startingDeadlineSeconds", "concurrencyPolicy", "suspend", "lastScheduleTime"],
    "autoscaler-recommendation": ["tolerance", "deletionTimestamp", "container", "lastTransitionTime"],
    "autoscaler-normalization": ["behavior", "stabilizationWindowSeconds", "selectPolicy"],
    "back-off-job": ["conditions", "deletionGracePeriodSeconds"]
  }
  it.each([
    ...Object.entries(ignored).flatMap(([rule, fields]) => fields.map((field) => ignoring(rule, field))),
    ["scheduler-select-node", "weighs all plugins equally", (input) =>
      bestNodes(input, defaultPlugins.map((plugin) => ({ ...plugin, weight: 1 })))[0] ?? null],
    ["job-deletion-order", "ranks as a ReplicaSet does", simulator["replica-set-deletion-order"]],
    ["replica-set-deletion-order", "ranks as a Job does", simulator["job-deletion-order"]],
    ["deployment-surge-and-unavailable", "rounds maxSurge down", (input) => ({
      ...simulator["deployment-surge-and-unavailable"](input),
      ...typeof input.maxSurge === "string" && { maxSurge: Math.floor(parseInt(input.maxSurge) * input.replicas / 100) }
    })],
    ["deployment-scale-down", "scales down the newest first", (input) =>
      sizesBy(rolled)({ ...input, replicaSets: input.replicaSets.toReversed() })],
    ["back-off-work-queue", "overflows", ({ base_ms, failures, max_ms }) => Math.min(base_ms << failures - 1, max_ms)],
    ["back-off-container-restart", "resets 1 ms early", restartDelay(kubelet.crashLoopReset_ms - 1)],
    ["back-off-image-pull", "resets 1 ms late", pullDelay(2 * kubelet.imagePullBackOff_max_ms + 1)],
    ["back-off-scheduler", "counts all attempts", ({ attempts }) => Math.min(500 * 2 ** attempts.length, 10_000)],
    ["back-off-reflector", "never resets", ({ failures_ms }) => Math.min(400 * 2 ** failures_ms.length, 30_000)]
  ])("fails %s if it %s", (rule, _mistake, implementation) => {
    expect(failures(rule, implementation)).not.toEqual([])
  })
})
