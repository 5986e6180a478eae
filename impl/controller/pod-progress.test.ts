import { describe, expect, it } from "vitest"
import { noBackOff } from "#impl/controllers/job/back-off.ts"
import { tallyOf } from "#impl/controllers/job/tally.ts"
import { writesOf } from "#impl/controllers/job/writes.ts"
import { victims } from "#impl/controllers/replica-set/ranking.ts"
import { examplePod } from "#properties/testing/example-objects.ts"
import type { Job } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"
import { timeOf } from "#model/objects/time.ts"

const now_ms = 1_000_000_000
const statusOf = (name: string, restartCount: number) =>
  ({ name, restartCount, state: {}, lastState: {}, ready: false, image: "i", imageID: "" })
const pod = (name: string, age_ms: number, [main, sidecar, init] = [0, 0, 0], status: Partial<Pod["status"]> = {}) =>
  examplePod({ name, createdAt_ms: now_ms - age_ms }, {
    nodeName: "n",
    initContainers: [{ name: "init", image: "i" }, { name: "sidecar", image: "i", restartPolicy: "Always" }]
  }, {
    phase: "Running", containerStatuses: [statusOf("c", main!)],
    initContainerStatuses: [statusOf("init", init!), statusOf("sidecar", sidecar!)], ...status
  })
const job = { metadata: {}, spec: { parallelism: 1, completions: 1 }, status: {} } as Job

describe.each([
  ["a ReplicaSet", (...pods: ReadonlyArray<Pod>) => victims(pods, [], 1, now_ms)[0]!.metadata.name],
  ["a Job", (...pods: ReadonlyArray<Pod>) =>
    writesOf(job, tallyOf(job, pods), noBackOff, now_ms).writes[0]!.object.metadata!.name]
])("%s deletes first", (_owner, first) => {
  it("the pod whose sidecar restarted more often, even if it is older", () => {
    expect(first(pod("young", 1_000), pod("old", 900_000, [0, 2, 0]))).toBe("old")
  })
  it("by the restarts of regular containers before those of sidecars, and never by other init containers", () => {
    expect(first(pod("young", 1_000, [0, 5, 0]), pod("old", 900_000, [1, 0, 0]))).toBe("old")
    expect(first(pod("young", 1_000), pod("old", 900_000, [0, 0, 5]))).toBe("young")
  })
  it("a Pending pod before one whose phase is Unknown", () => {
    expect(first(pod("young", 1_000, undefined, { phase: "Unknown" }),
      pod("old", 900_000, undefined, { phase: "Pending" }))).toBe("old")
  })
  it("a ready pod whose condition has no timestamp", () => {
    const ready = { type: "Ready", status: "True" } as const
    expect(first(pod("young", 1_000, undefined, { conditions: [{ ...ready, lastTransitionTime: timeOf(now_ms) }] }),
      pod("old", 900_000, undefined, { conditions: [ready] }))).toBe("old")
  })
})
