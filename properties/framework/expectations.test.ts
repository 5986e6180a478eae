import { expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import { compileCel } from "#properties/framework/expectations/cel.ts"
import { isSelected } from "#properties/framework/expectations/selection.ts"
import { expectationsIn } from "#harness/files/expectations.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { History } from "#properties/framework/history.ts"
import type { Always, Eventually, LeadsTo } from "#properties/framework/property.ts"
import { messageIn } from "#properties/framework/property/violation.ts"

const read = (claim: string, kind = "Pod") => expectationsIn(parseDocuments(
  `expectations:\n- name: a\n  select: { kind: ${kind}, labels: { app: web } }\n  ${claim}`, "e.yaml"))
const pod = (name: string, status: string, app = "web") => ({ seq: 1, at_ms: 5, event: {
  type: "object.updated", resource: "pods", object: { apiVersion: "v1", kind: "Pod",
    metadata: { name, uid: name, labels: { app }, creationTimestamp: timeOf(epoch_ms) },
    status: { conditions: [{ type: "Ready", status }] } }
} }) as unknown as Line
const plain = (result: unknown) => messageIn(result) ?? result
const monitor = (claim: string) => {
  const onEvent = (read(claim)[0] as Always).make(new History())
  return (line: Line) => plain(onEvent(line))
}
const twoReady = "always: size(objects.filter(p, ready(p))) >= 2"

it("checks always from the moment at which it is first true", () => {
  expect([pod("a", "True"), pod("b", "True"), pod("c", "True", "db"), pod("a", "False")].map(monitor(twoReady)))
    .toEqual([undefined, 1, undefined, expect.stringContaining("(e.yaml:4): 2 selected; a, not ready; b, ready")])
  expect(monitor(`${twoReady}\n  from: start`)(pod("a", "True"))).toContain("does not meet")
})
it("reports an always that never becomes true", () => {
  const { holds, line } = (read(twoReady)[1] as Eventually).make(new History())
  expect(holds()).toBe(0)
  line!(pod("a", "True"))
  expect(plain(holds())).toContain("1 selected")
})
it.each([[60_000, 0], [600_000, expect.stringContaining("not ready")]])(
  "gives a new pod time to start when a recording ends after %d ms", (end_ms, result) => {
  const history = Object.assign(new History(), { end_ms })
  const { holds, line } = (read("always: ready(object)")[1] as Eventually).make(history)
  line!(pod("a", "False"))
  expect(plain(holds())).toEqual(result)
})
it("keeps an obligation while an object does not meet eventually", () => {
  const { line, open } = (read("eventually: ready(object)\n  within: 1m30s")[0] as LeadsTo).make(new History())
  line!(pod("a", "False"))
  expect(open()).toMatchObject([{ entity: "Pod a", since_ms: 5, within_ms: 90_000 }])
  line!(pod("a", "True"))
  expect(open()).toEqual([])
})
it.each(["object.n + 1 == 3", "quantity(object.q) < 1", "object.q.matches('(?i)^500M$')",
  "object.?absent.orValue(0) == 0", "!condition(object, 'Ready')"
])("evaluates %s", (source) => expect(compileCel(source).test({ n: 2, q: "500m" })).toBe(true))
it("reports mistakes with file and line", () => {
  expect(() => monitor("always: object.status.phase == 'a'")(pod("a", "True"))).toThrow(/e.yaml:4: .*Pod a.*phase/)
  expect(() => read("always: ready(pod)")).toThrow("e.yaml:4: invalid CEL")
  expect(() => read("always: size(objects)")).toThrow("expected bool")
  expect(() => read("always: ready(object)\n  within: 1s")).toThrow("e.yaml:2: expectations[0]: expected either")
  expect(() => read("eventually: ready(object)\n  within: soon")).toThrow("e.yaml:5")
  expect(() => read(twoReady, "pods")).toThrow("e.yaml:3: write the kind as Pod")
})

it("selects a custom kind by its group", () => {
  const select = { kind: "Service.serving.knative.dev" }
  expect(["serving.knative.dev/v1", "v1"].map((apiVersion) =>
    isSelected(select, { apiVersion, kind: "Service", metadata: {} }))).toEqual([true, false])
})
