/** For how long what fails puts off what a kubelet owes. */
import { expect, it } from "vitest"
import type { Pod } from "#model/objects/pod.ts"
import { type Given, lined, podOf } from "#properties/hand-made.ts"
import { Dues } from "#properties/kubelet/promptness.ts"

/** A pod is owed its start from 0 on, and that kubelet is refused something every four seconds until then. */
const late = (kubelet: string, until_ms: number): string | undefined => {
  const dues = new Dues()
  dues.owe(podOf("p", "u", { nodeName: "n" }) as unknown as Pod, "start", "has not started", 0)
  const refusals = Array.from({ length: until_ms / 4_000 }, (_, place): Given =>
    [(place + 1) * 4_000, kubelet, { type: "request.answered", code: 409 }])
  return lined(refusals).map((line) => dues.late(line)).find((what) => what !== undefined)
}

it("refusals put off what their own kubelet owes, and not for ever", () => {
  expect(late("kubelet/n", 60_000)).toBeUndefined()
  expect(late("kubelet/other", 60_000)).toContain("at 8000 ms")
  expect(late("kubelet/n", 600_000)).toContain("has not started since 0 ms")
})
