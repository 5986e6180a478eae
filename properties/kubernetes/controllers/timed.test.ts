/** The liveness properties of CronJobs and autoscalers fail when their controller stops reconciling. */
import { expect, it } from "vitest"
import { containerOf } from "#model/objects/programs.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"

const topology = { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1,
  resources: ["cronjobs", "horizontalpodautoscalers"],
  workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "20" } }] }
const runWith = (operations: Array<object>, parts?: object, healed_ms = 300_000) => {
  let replicas
  const { broken } = run({ seed: 1, topology, swarm: [], faults: [], choices: [], persistentUsers: true,
    operations: operations.map((one, id) => ({ id, at_ms: 20_000, name: "shop", ...one })),
    safety_ms: 70_000, core_ms: 0, healed_ms } as any, { ...judging(parts).options,
    properties: properties.filter(({ id }) => /^(cron-job|horizontal-pod-autoscaler)\./.test(id)),
    record: ({ event }: any) => void (event.resource === "deployments" && event.object
      && (replicas = event.object.spec.replicas)) })
  return { violated: broken?.id, replicas }
}

const cronJob = { type: "cronJob.create", spec: { schedule: "* * * * *", jobTemplate: { spec: { template: { spec: {
  restartPolicy: "Never", containers: [{ name: "main", ...containerOf({ kind: "job" }) }] } } } } } }
it.each([
  ["cron-job.due-job-started", () => false],
  ["cron-job.history-limited", ({ status }: any) => status.lastScheduleTime === undefined]
])("%s fails when the controller stops", (id, reconciles) => {
  expect(runWith([{ ...cronJob, spec: { ...cronJob.spec, concurrencyPolicy: "Forbid" } }], { cronJob: { reconciles } })
    .violated).toBe(id)
})

const autoscaler = { type: "autoscaler.create", target: { replicas: 2, minReadySeconds: 0, cpu_m: 10 }, spec: {
  maxReplicas: 4, behavior: { scaleDown: { stabilizationWindowSeconds: 120 } },
  scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "shop" } } }
it("a run waits for a scale-down, and fails if it does not come in time", () => {
  expect([runWith([autoscaler]), runWith([autoscaler], undefined, 30_000)]).toEqual([
    { violated: undefined, replicas: 1 }, { violated: "horizontal-pod-autoscaler.follows-load", replicas: 2 }])
})
