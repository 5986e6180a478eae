/** A field that is not modelled makes a session as inconclusive as it makes a scenario. */
import { expect, it } from "vitest"
import { yamlOf } from "#properties/testing/laws/inputs.ts"
import { Scratch } from "#properties/testing/laws/scratch.ts"

const ready = { name: "ready", select: { kind: "Pod" }, eventually: "ready(object)" }

it.each([
  ["512m", {}, 5],
  ["512m", { "plimsoll/waive.field.not-modelled": "The runtime accepts it." }, 0]
])("serve and judge agree about a memory limit of %s with %j", async (memory, annotations, status) => {
  const containers = [{ name: "main", image: "web:1", resources: { limits: { memory } } }]
  using scratch = new Scratch({
    "web.yaml": yamlOf({ apiVersion: "v1", kind: "Pod", metadata: { name: "web", annotations }, spec: { containers } }),
    "ready.yaml": yamlOf({ expectations: [ready] })
  })
  const served = await scratch.run(["serve", "-f", "web.yaml", "--properties", "ready.yaml"], {
    interruptAfter: "Ctrl-C ends the session"
  })
  const judged = await scratch.run([
    "judge",
    "plimsoll-out/session-1.ndjson",
    "--properties",
    "ready.yaml",
    "--out",
    "b"
  ])
  expect([served.status, judged.status], served.told + judged.told).toEqual([status, status])
  expect(served.stdout).toContain("resources.limits")
})
