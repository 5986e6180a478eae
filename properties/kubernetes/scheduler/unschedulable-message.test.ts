/** An attempt that cannot be recomputed, here because the pod has a claim, exempts one message. */
import { expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const property = named(properties,
  "scheduler.unschedulable-message-correct")
const spec = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }
const attempt: ReadonlyArray<Given> = [[1, "scheduler/0", { type: "scheduling.began", uid: "u", revision: 2 }],
  [1, "scheduler/0", { type: "scheduling.failed", uid: "u" }]]

it("a pod has no more unexplained messages than attempts that cannot be recomputed", () => {
  const violationOf = (attempts: ReadonlyArray<Given>, ...messages: ReadonlyArray<string>): string | undefined => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "pods", podOf("p", "u", spec)), ...attempts,
      ...messages.map((message) => commits.put(2, "pods",
        podOf("p", "u", spec, { conditions: [{ type: "PodScheduled", reason: "Unschedulable", message }] })))])
  }
  expect(violationOf([...attempt, ...attempt], "one", "two", "one")).toBeUndefined()
  expect(violationOf(attempt, "one", "two")).toContain('has the message "two"')
})
