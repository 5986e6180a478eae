/** Small runs with one worker, which check all charts and properties. */
import { expect } from "vitest"
import type { Line } from "#model/events.ts"
import { exemptedOf } from "#harness/checks/cases.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { judging } from "#harness/options/checks.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { Run } from "#harness/run.ts"
import { properties } from "#properties/kubernetes/all.ts"

interface KubeletRun {
  (type: string, resource?: string): ReadonlyArray<Line>
  readonly lines: ReadonlyArray<Line>
  readonly checked: (id: string) => number
}

const { options } = judging()
/**
 * Runs the pods, created at 5 s, on one worker. Returns a function that selects the events of a type. Its `checked`
 * gives the number of cases that a property checked without an exemption.
 */
export const runOf = (
  pods: Record<string, object>,
  safety_ms: number,
  faults: ReadonlyArray<object> = [],
  later: ReadonlyArray<object> = [],
  topology: object = {}
): KubeletRun => {
  const lines: Array<Line> = []
  const run = new Run(
    decodeRunInput({
      seed: 1,
      swarm: [],
      choices: [],
      safety_ms,
      core_ms: 0,
      healed_ms: 0,
      faults,
      topology: {
        etcds: 1,
        apiServers: 1,
        schedulers: 1,
        controllerManagers: 1,
        workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "16Gi", pods: "110" } }],
        ...topology
      },
      operations: [
        ...Object.entries(pods).map(([name, spec]) => ({ at_ms: 5_000, type: "pod.create", name, spec })),
        ...later
      ].map((operation, id) => ({ id, ...operation }))
    }),
    { ...options, record: (line) => lines.push(line) }
  )
  while (run.step()) {
    /* The run does the work. */
  }
  expect(run.result().broken?.message).toBeUndefined()
  const events = (type: string, resource?: string): ReadonlyArray<Line> =>
    lines.filter(
      ({ event }) =>
        event.type === type && (resource === undefined || ("resource" in event && event.resource === resource))
    )
  const cases = run.cases()
  return Object.assign(events, { lines, checked: (id: string) => cases[id]!.premises - exemptedOf(cases[id]!) })
}
export const podOf = (image: string, more: object = {}, args: ReadonlyArray<string> = []): object => ({
  containers: [{ name: "main", image, args }],
  ...more
})

export const violates = (id: string, lines: ReadonlyArray<Line>): boolean => {
  const monitors = new Monitors(properties.filter((property) => property.id === id))
  return lines.some((line) => monitors.onEvent([line]).some((broken) => broken.id === id))
}

/** Replaces a text everywhere in the JSON of some events. */
export const replaced = <T>(lines: T, from: string, to: string): T =>
  JSON.parse(JSON.stringify(lines).replaceAll(from, to))
