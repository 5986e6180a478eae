/** An obligation refers to the event at which its premise became true. */
import { expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { generateWholeRun } from "#harness/generate.ts"
import { run } from "#harness/run.ts"
import { isChange, History } from "#properties/framework/history.ts"
import type { LeadsTo, Obligation } from "#properties/framework/property.ts"

/** These properties compute the start time from several past events, so no single event matches it. */
const without = [
  "kubelet.readiness-follows-probe",
  "kubelet.liveness-failure-kills",
  "job.outcome-reported", "node-network.service-reachable"
]

const subscriptionsOf = ({ hears }: LeadsTo, { event }: Line): boolean => {
  const names = isChange(event) ? [event.type, event.type.replace("object", event.resource)] : [event.type]
  return hears === undefined || names.some((name) => hears.some((beginning) => name.startsWith(beginning)))
}

const isElected = (by) => ["scheduler", "controller-manager", "cloud-controller-manager"].includes(by)

it("an obligation names the event that opened it and an actor that exists", { timeout: 60_000 }, () => {
  const lines: Array<Line> = []
  const named = new Map<string, boolean>()
  for (const index of [0, 1, 2]) {
    lines.length = 0
    run(generateWholeRun(4, index), { properties: [], record: (line) => lines.push(line) })
    const actors = new Set(lines.map(({ actor }) => actor))
    const history = new History()
    const promises = properties.filter((property): property is LeadsTo => property.kind === "leadsTo")
      .map((property) => ({ property, made: property.make(history) }))
    for (const line of lines) {
      history.settle()
      history.onEvent(line)
      for (const { property, made } of promises) {
        if (!subscriptionsOf(property, line)) continue
        made.line?.(line)
        if (line.seq % 20 !== 0) continue
        for (const { by, objects, seq, since_ms } of made.open() as Iterable<Obligation>) {
          expect(objects, property.id).toBeDefined()
          if (by !== undefined) expect([property.id, by, actors.has(by) || isElected(by)]).toEqual([property.id, by,
            true])
          // The obligation may start later: at a deadline, or when the controller observes the object.
          if (seq !== undefined) expect(lines[seq]!.at_ms, property.id).toBeLessThanOrEqual(since_ms)
          named.set(property.id, seq !== undefined)
        }
      }
    }
  }
  const silent = [...named].filter(([, isNamed]) => !isNamed).map(([name]) => name)
  expect(silent.filter((name) => !without.includes(name))).toEqual([])
  expect(named.size).toBeGreaterThan(12)
})
