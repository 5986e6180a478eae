import { expect, it } from "vitest"
import { alone, wrongVictim } from "#model/controllers/replica-set/ranking.ts"
import { examplePod } from "#properties/testing/example-objects.ts"
import type { Pod } from "#model/objects/pod.ts"
import { timeOf } from "#model/objects/time.ts"

const now_ms = 1_000_000_000
const ready = (name: string, for_ms: number, restartCount: number): Pod => examplePod(
  { name, createdAt_ms: now_ms - 100_000 }, { nodeName: "n" },
  {
    phase: "Running",
    conditions: [{ type: "Ready", status: "True", lastTransitionTime: timeOf(now_ms - for_ms) }],
    containerStatuses: [{ name: "main", state: {}, lastState: {}, ready: true, restartCount, image: "i", imageID: "" }]
  })
const [steady, shaky] = [ready("a", 8_000, 0), ready("c", 8_000, 3)]
const ofSteady = (...others: ReadonlyArray<Pod>): string | undefined =>
  wrongVictim([steady, shaky, ...others], new Set([steady.metadata.uid]), now_ms, alone)

it("of two pods that became ready together, the one with more restarts is deleted first", () => {
  expect(ofSteady()).toMatch(/spares c, which restarted more often/)
  expect(ofSteady(ready("b", 90_000, 0))).toMatch(/spares c, which restarted more often/)
})

it("accepts any order if a third pod of similar age makes it cyclic: c < a by restarts, a < b < c by UID", () => {
  expect(ofSteady(ready("b", 6_000, 0))).toBeUndefined()
})

it("of two pods with equal restarts, the one whose sidecar restarted more often is deleted first", () => {
  const other = ready("b", 8_000, 0)
  const restarted: Pod = {
    ...other,
    spec: { ...other.spec, initContainers: [{ ...other.spec.containers[0]!, name: "main", restartPolicy: "Always" }] },
    status: { ...other.status, initContainerStatuses: shaky.status.containerStatuses! }
  }
  const deleting = (uid: string) => wrongVictim([steady, restarted], new Set([uid]), now_ms, alone)
  expect(deleting("a")).toMatch(/spares b, which restarted more often/)
  expect(deleting("b")).toBeUndefined()
})
