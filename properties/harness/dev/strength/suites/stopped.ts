/** Finds the cases whose outcomes cannot fail: they are met although the component stops at the change. */
import { Effect, Struct } from "effect"
import type { Client } from "#impl/client.ts"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { isNodeAgent } from "#model/events/replaceable.ts"
import { groupBy } from "#properties/framework/group-by.ts"
import { withClient } from "#properties/harness/engine/bugs/generic-defects.ts"
import { processesOf, type RunInput } from "#properties/harness/engine/generators/run-input.ts"
import { run } from "#properties/harness/engine/run.ts"
import type { Case, Suite } from "#properties/harness/engine/suite/case.ts"
import { inputOf, start_ms } from "#properties/harness/engine/suite/input.ts"
import { runsOf } from "#properties/harness/engine/suite/sharing.ts"
import { OutcomeClaims } from "#properties/outcome/claims.ts"

type Api = Client["Service"]
type Method = (...parameters: ReadonlyArray<unknown>) => Effect.Effect<unknown, unknown>

/** ASSUMED: the rest of the cluster has done its own work this long after a case's last step. */
const rest_ms = 20_000
const isWrite = (method: string): boolean => /^(create|update|patch|delete|bind|evict|scale|finalize)/.test(method)

/** No write is sent, or returns, while `isStopped` is true. */
const stoppable = (client: Api, isStopped: () => boolean): Api => {
  const guarded =
    (write: Method): Method =>
    (...parameters) =>
      Effect.suspend(() => (isStopped() ? Effect.never : write(...parameters)))
  const writes = Object.entries(client).filter(([method]) => isWrite(method))
  return { ...client, ...Object.fromEntries(writes.map(([method, write]) => [method, guarded(write as Method)])) }
}

/** A component that acts outside the API is paused. A restart would end that pause. */
const faultsOf = ({ component }: Suite, { faults, safety_ms, topology }: RunInput, at_ms: number): Array<Fault> => {
  if (!isNodeAgent(component) && component !== "cloud-controller-manager") return [...faults]
  const processes = [...processesOf(topology).values()].flat().filter((name) => name.startsWith(`${component}/`))
  const restartsLater = (fault: Fault): boolean =>
    fault.type === "process.crash" &&
    processes.includes(fault.process) &&
    fault.at_ms + (fault.restart_ms ?? 0) >= at_ms
  const pause = { type: "process.pause", at_ms, duration_ms: safety_ms } as const
  const firstId = Math.max(0, ...faults.map(({ id }) => id)) + 1
  const pauses = processes.map((process, index) => ({ ...pause, id: firstId + index, process }))
  return [...faults.filter((fault) => !restartsLater(fault)), ...pauses]
}

/** The cases must share a cluster and the time of their change. No property is checked. */
const metWhenStopped = (suite: Suite, cases: ReadonlyArray<Case>): ReadonlyArray<Case> => {
  const stop_ms = start_ms + cases[0]!.change_ms - 1
  const usual = inputOf(cases, 1)
  const input = { ...Struct.omit(usual, ["isSuite"]), safety_ms: usual.safety_ms + rest_ms, healed_ms: 0 }
  const claims = new OutcomeClaims()
  const parts = withClient(suite.component, (client) => stoppable(client, () => claims.facts.now_ms >= stop_ms))
  const listen = (line: Line): void => claims.onEvent(line)
  const { broken } = run({ ...input, faults: faultsOf(suite, input, stop_ms) }, { properties: [], parts, listen })
  if (broken !== undefined) throw new Error(broken.message)
  // A claim with a known defect counts too, since it fails under --strict.
  const unmet = [...claims.violated, ...claims.unmetAtEnd()]
  return cases.filter((one) => !unmet.some(({ id }) => id === one.id))
}

/** Omits the derived cases, which inherit their outcomes, and those that need no work. */
export const casesThatCannotFail = (suite: Suite, cases: ReadonlyArray<Case>): ReadonlyArray<Case> => {
  const written = new Set(Object.values(suite.groups).flatMap((group) => group.map(({ name }) => name)))
  const withWork = cases.filter(({ name, needsNoWork }) => written.has(name) && needsNoWork !== true)
  // A stopped component wakes for no change, so cases with different kinds of change can share a cluster.
  const ungrouped = withWork.map((one) => ({ ...one, group: "" }))
  return [...groupBy(ungrouped, ({ change_ms }) => change_ms).values()]
    .flatMap((simultaneous) => runsOf(simultaneous, "virtual"))
    .flatMap((together) => metWhenStopped(suite, together))
}
