/** What extends a kubelet's deadlines before any fault. Uses synthetic traces. */
import { expect, it } from "vitest"
import type { Pod } from "#model/objects/pod.ts"
import { beforeAnyFault } from "#properties/kubernetes/kubelet/deadlines.ts"
import { broken, type Given, podOf } from "#properties/testing/history.ts"

const neverStarts = beforeAnyFault("test", "a pod starts", [], (_, deadlines) => () =>
  void deadlines.open(podOf("p", "u", { nodeName: "n" }) as unknown as Pod, "start", "has not started", 0),
["request."])
/** The pod is due to start from time 0, and a request of that kubelet is rejected every 4 s until `until_ms`. */
const late = (kubelet: string, until_ms: number) => broken(neverStarts, Array.from({ length: until_ms / 4_000 },
  (_, place): Given => [(place + 1) * 4_000, kubelet, { type: "request.answered", code: 409 }]))

it("rejected requests extend only their own kubelet's deadlines, and only up to a limit", () => {
  expect(late("kubelet/n", 60_000)).toBeUndefined()
  expect(late("kubelet/other", 60_000)).toContain("at 8000 ms")
  expect(late("kubelet/n", 600_000)).toMatch(/has not started at \d+ ms \(since 0 ms/)
})
