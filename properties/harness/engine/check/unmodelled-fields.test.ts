import { expect, it } from "vitest"
import { ExternalScheduler } from "#properties/testing/external-scheduler.ts"

const podLevel = { resources: { requests: { cpu: "500" } } }
const rejected = (spec) => new ExternalScheduler().pod("web", spec).wait().reject("web")

it.each(["unschedulable-only-if-no-node-fits", "feasible-pod-scheduled"])(
  "%s blames a scheduler only for a pod whose fields are modelled",
  (claim) => {
    expect(rejected(podLevel).check(claim)).toBe("not-modelled")
    expect(rejected({}).check(claim)).toContain("web")
    expect(rejected({ securityContext: { sysctls: [{ name: "net.core.somaxconn" }] } }).check(claim)).toContain("web")
  }
)

it("a scheduler is still blamed for a binding that no field makes valid", () => {
  const scheduler = new ExternalScheduler().node("a", { unschedulable: true }).pod("web", podLevel).wait()
  expect(scheduler.bind("web", "a").check("cordon-respected")).toContain("web")
})

it("a pod that is long gone exempts no other pod", () => {
  const scheduler = new ExternalScheduler().pod("old", podLevel).remove("old").wait(120_000)
  expect(scheduler.pod("web").wait().reject("web").check("unschedulable-only-if-no-node-fits")).toContain("web")
})
