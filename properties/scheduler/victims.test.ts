/** Which pods a scheduler may delete. Uses synthetic traces. */
import { expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/scheduler.ts"

const property = named(properties, "scheduler.deletes-only-victims")

it("a removed victim needs no DisruptionTarget condition only if that patch itself removed it", () => {
  const removedBy = (writer: string): ReadonlyArray<Given> => {
    const commits = new Commits()
    const pod = podOf("web", "u")
    return [commits.put(0, "pods", pod), [1, "scheduler/0", { type: "preemption.began", victims: ["u"] }, "urgent"],
      commits.drop(2, "pods", pod),
      [2, writer, { type: "request.answered", code: 200, uid: "u", revision: commits.revision }, "1.1"],
      [3, "api-server/0", { type: "write.requested", agent: "kube-scheduler", verb: "delete", resource: "pods",
        key: "/registry/pods/default/web", uid: "u" }, "1/2"]]
  }
  expect(broken(property, removedBy("scheduler/0"))).toBeUndefined()
  expect(broken(property, removedBy("kubelet/n"))).toContain("without setting DisruptionTarget")
})
