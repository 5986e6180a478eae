/** How long failed requests extend a kubelet's deadlines. */
import { expect, it } from "vitest"
import type { Pod } from "#model/objects/pod.ts"
import { type Given, lined, podOf } from "#properties/testing/history.ts"
import { Dues } from "#properties/kubelet/promptness.ts"

/** A pod is due to start from time 0, and a request of that kubelet is rejected every 4 s until `until_ms`. */
const late = (kubelet: string, until_ms: number): string | undefined => {
  const dues = new Dues()
  dues.owe(podOf("p", "u", { nodeName: "n" }) as unknown as Pod, "start", "has not started", 0)
  const rejections = Array.from({ length: until_ms / 4_000 }, (_, place): Given =>
    [(place + 1) * 4_000, kubelet, { type: "request.answered", code: 409 }])
  return lined(rejections).map((line) => dues.late(line)).find((what) => what !== undefined)
}

it("rejected requests extend only their own kubelet's deadlines, and only up to a limit", () => {
  expect(late("kubelet/n", 60_000)).toBeUndefined()
  expect(late("kubelet/other", 60_000)).toContain("at 8000 ms")
  expect(late("kubelet/n", 600_000)).toMatch(/has not started at \d+ ms \(since 0 ms/)
})
