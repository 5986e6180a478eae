/** Checks where a controller's creations may have been rejected, so that it may be in backoff. */
import { expect, it } from "vitest"
import { recovery_ms, Restrictions } from "#properties/kubernetes/controller/rejections.ts"
import { Commits, type Given, lined } from "#properties/testing/history.ts"
import { History } from "#properties/framework/history.ts"

const thing = (kind: string, uid: string, metadata: object = {}) =>
  ({ kind, metadata: { name: "shop", uid, ...metadata }, spec: {}, status: {} })
const takesLonger = (given: ReadonlyArray<Given>): boolean => {
  const history = new History()
  history.part(Restrictions)
  for (const line of lined(given)) history.onEvent(line)
  return recovery_ms(history, { metadata: { namespace: "shop" } }, "replicaset") > 0
}

it("a quota deleted with its namespace gives no exemption in a recreated one, unless a fault was injected", () => {
  const commits = new Commits()
  const quota = thing("ResourceQuota", "q", { namespace: "shop" })
  const first = [commits.put(0, "namespaces", thing("Namespace", "n")), commits.put(0, "resourcequotas", quota),
    commits.drop(1, "resourcequotas", quota)]
  const next = [commits.drop(1, "namespaces", thing("Namespace", "n")),
    commits.put(2, "namespaces", thing("Namespace", "m"))]
  const fault: Given = [1, "world", { type: "fault.injected", fault: { type: "watch.hold", id: 1 } }]
  expect(takesLonger(first)).toBe(true)
  expect(takesLonger([...first, ...next])).toBe(false)
  expect(takesLonger([...first, fault, ...next])).toBe(true)
  // Then the exemption lasts until the cluster has been fault-free for longer than any backoff.
  const healed: Given = [3, "world", { type: "phase.began", phase: "healed" }]
  const later = (at_ms: number) => commits.put(at_ms, "namespaces", thing("Namespace", "o", { name: `${at_ms}` }))
  expect(takesLonger([...first, fault, ...next, healed, later(600_000)])).toBe(true)
  expect(takesLonger([...first, fault, ...next, later(3_000_000)])).toBe(true)
  expect(takesLonger([...first, fault, ...next, healed, later(3_600_000)])).toBe(false)
})
