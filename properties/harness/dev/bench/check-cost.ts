/**
 * Breaks down the cost of checking. The events of one run are kept in memory and checked again: by the charts alone,
 * and by the properties of one component at a time.
 */
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import { byComponent } from "#properties/kubernetes/all.ts"
import { cost_ms, median, type Measured } from "#harness/dev/bench/measured.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { batch, run } from "#harness/run.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import type { Property } from "#properties/framework/property.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

const rounds = 5
const namedComponents_max = 10

const checkedBy = (properties: ReadonlyArray<Property>, batches: ReadonlyArray<ReadonlyArray<Line>>) => (): void => {
  const monitors = new Monitors(properties)
  for (const lines of batches) monitors.onEvent(lines)
}

const checkedByCharts = (batches: ReadonlyArray<ReadonlyArray<Line>>) => (): void => {
  const conformance = new Conformance({ charts })
  for (const lines of batches) for (const line of lines) conformance.line(line)
}

export const checkCosts = (input: RunInput): ReadonlyArray<Measured> => {
  const lines: Array<Line> = []
  run(input, { properties: [], record: (line) => void lines.push(line) })
  const batches = Array.from({ length: Math.ceil(lines.length / batch) }, (_, i) =>
    lines.slice(i * batch, (i + 1) * batch))
  const listeners = [
    { name: "the charts (conformance)", listen: checkedByCharts(batches) },
    ...Object.entries(byComponent).map(([component, properties]) =>
      ({ name: `${properties.length} properties of ${component}`, listen: checkedBy(properties, batches) }))
  ]
  const cost = (listen: () => void): number => {
    listen()
    return median(Array.from({ length: rounds }, () => cost_ms(listen)))
  }
  /** The cost of iterating over the events, which all components share. */
  const baseline = cost(checkedBy([], batches))
  const costs = listeners.map(({ name, listen }) => ({ name, cost: Math.max(0, cost(listen) - baseline) }))
    .sort((a, b) => b.cost - a.cost)
  const sum = costs.reduce((total, one) => total + one.cost, 0)
  const share = (name: string, cost: number): Measured =>
    ({ name: `of listening: ${name}`, value: 100 * cost / sum, unit: "%" })
  const rest = costs.slice(namedComponents_max)
  return [
    ...costs.slice(0, namedComponents_max).map((one) => share(one.name, one.cost)),
    share(`${rest.length} other components`, rest.reduce((total, one) => total + one.cost, 0))
  ]
}
