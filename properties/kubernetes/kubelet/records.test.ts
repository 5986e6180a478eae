/** Container garbage collection may remove every record of a pod that will not run again. */
import { expect, it } from "vitest"
import { records } from "#properties/kubernetes/kubelet/records.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const runtime = (type: string): Given =>
  [1, "container-runtime/n", { type: `container.${type}`, podUid: "u", name: "c", program: { kind: "job" } }, "c1"]
const remove = (meta: object, ...before: ReadonlyArray<Given>) => broken(named(records, "kubelet.last-state-preserved"),
  [new Commits().put(0, "pods", podOf("a", "u", { nodeName: "n" }, {}, meta)), ...before,
    ...["created", "started", "exited", "removed"].map(runtime)])

it("the last record of a container is kept unless its pod was deleted or evicted", () => {
  expect(remove({})).toContain("removed c1")
  expect(remove({ deletionTimestamp: "2026-01-01T00:00:00Z" })).toBeUndefined()
  expect(remove({}, [1, "kubelet/n", { type: "shortage.evicted", podUid: "u" }, "n/disk"])).toBeUndefined()
})
