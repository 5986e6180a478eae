/** A cycle's revision is compared with its scheduler's informer and cache, and with the committed pods. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { properties } from "#properties/kubernetes/scheduler.ts"

const property = named(properties,
  "scheduler.snapshot-pods-committed")
const began = (revision: number): Given => [1, "scheduler/0", { type: "scheduling.began", uid: "p", revision }]
const reported = (resourceVersion: number): Given =>
  [1, "scheduler/0", { type: "reflector.reported", resourceVersion }, "pods?status.phase!=Failed"]
const confirmed = (requests: object = requestsOf({ containers: [] } as never)): Given =>
  [1, "scheduler/0", { type: "schedulerCache.confirmed", node: "n", requests }, "other"]
/** The pod is created at revision 2, another is bound at 3, and the first gets a label at 4. */
const after = (...lines: ReadonlyArray<Given>): string | undefined => {
  const commits = new Commits()
  return broken(property, [commits.put(0, "pods", podOf("p", "p")),
    commits.put(0, "pods", podOf("other", "other", { nodeName: "n" })),
    commits.put(0, "pods", podOf("p", "p", {}, {}, { labels: { a: "b" } })), ...lines])
}

describe("the revision of a cycle", () => {
  it("may be old", () => expect(after(began(2), confirmed(), began(3), reported(4), began(4))).toBeUndefined())
  it("has the pod", () => expect(after(began(0))).toContain("does not exist"))
  it("has the pods that the cache counts", () => expect(after(confirmed(), began(2))).toContain("counts other on n"))
  it("has no other bound pod", () => expect(after(began(3))).toContain("counts other on no node"))
  it("is not behind its informer", () => expect(after(confirmed(), reported(4), began(3))).toContain("reached 4"))
  it("is not ahead of it", () => expect(after(confirmed(), began(4), reported(3))).toContain("only at 3"))
  it("starts again with its process", () => expect(after(confirmed(), began(4),
    [1, "machine/cp-0", { type: "process.crashed", process: "scheduler/0" }], began(2))).toBeUndefined())
})
it("a pod is counted with its own requests", () =>
  expect(after(confirmed({ pods: 1, cpu: 7 }))).toContain("but it requests"))
