/** A Deployment whose ReplicaSet a ResourceQuota rejects has no status to report. */
import { expect, it } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"

const create = (resource: string, object: object, after_ms: number) =>
  ({ request: { verb: "create", resource, namespace: "default", object }, after_ms })

it("accepts Deployments with and without a progress deadline that a quota blocks until the end", () => {
  const blocked = [10, 2 ** 31 - 1].map((progressDeadlineSeconds, i) => {
    const labels = { app: `blocked-${i}` }
    return create("deployments", { metadata: { name: labels.app }, spec: { progressDeadlineSeconds,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "main", image: "web:1" }] } } } }, 1_000)
  })
  const quota = { metadata: { name: "quota" }, spec: { hard: { "count/replicasets.apps": "0" } } }
  const rejected = new Set<string>()
  const { broken } = run(decodeRunInput({
    seed: 1, swarm: [], faults: [], choices: [], safety_ms: 20_000, core_ms: 0, healed_ms: 1_500_000,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, store: "abstract", leaderElect: false,
      workers: [{ name: "worker-1", zone: "a", capacity: { cpu: "2", memory: "4Gi", pods: "10" } }] },
    operations: [{ id: 0, at_ms: 5_000, type: "api.session", topic: "deployment.overQuota",
      steps: [create("resourcequotas", quota, 0), ...blocked] }]
  }), { ...judging().options, record: ({ entity, event }) => {
    if (event.type === "sync.failed" && event.reason === "Forbidden") rejected.add(entity)
  } })
  expect(broken?.message).toBeUndefined()
  expect(rejected.size).toBe(2)
})
