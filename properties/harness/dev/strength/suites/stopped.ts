/** Plays cases in which the component stops at the change. A case must then fail, unless it needs no work. */
import { Effect, Struct } from "effect"
import type { Client } from "#impl/client.ts"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { isNodeAgent } from "#model/events/replaceable.ts"
import { builtInResources } from "#model/kinds/catalogue.ts"
import { withClient } from "#harness/bugs/generic-defects.ts"
import { processesOf, type RunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"
import type { Case, Suite } from "#properties/cases/case.ts"
import { start_ms } from "#properties/cases/setting.ts"
import { inputOf } from "#harness/suite/input.ts"
import { runsOf } from "#harness/suite/sharing.ts"
import { factSources, OutcomeClaims } from "#properties/outcome/claims.ts"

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
export const playToRest = (
  suite: Suite,
  cases: ReadonlyArray<Case>,
  component: "stops" | "works",
  onLine: (line: Line) => void
): void => {
  const stop_ms = component === "stops" ? start_ms + cases[0]!.change_ms - 1 : Infinity
  const usual = inputOf(cases, 1)
  const input = { ...Struct.omit(usual, ["isSuite"]), safety_ms: usual.safety_ms + rest_ms, healed_ms: 0 }
  const faults = component === "stops" ? faultsOf(suite, input, stop_ms) : input.faults
  let now_ms = 0
  const parts = withClient(suite.component, (client) => stoppable(client, () => now_ms >= stop_ms))
  const listen = (line: Line): void => {
    now_ms = line.at_ms
    onLine(line)
  }
  const { broken } = run({ ...input, faults }, { properties: [], parts, listen })
  if (broken !== undefined) throw new Error(broken.message)
}

const claimsAfter = (suite: Suite, cases: ReadonlyArray<Case>, component: "stops" | "works"): OutcomeClaims => {
  const claims = new OutcomeClaims()
  playToRest(suite, cases, component, (line) => claims.onEvent(line))
  return claims
}

/** A claim with a known defect counts too, since it fails under --strict. */
const isMet = (one: Case, claims: OutcomeClaims): boolean =>
  ![...claims.violated, ...claims.unmetAtEnd()].some(({ id }) => id === one.id)

/** Omits the derived cases, which inherit their outcomes. */
const runsByTime = (suite: Suite, cases: ReadonlyArray<Case>): ReadonlyArray<ReadonlyArray<Case>> => {
  const written = new Set(Object.values(suite.groups).flatMap((group) => group.map(({ name }) => name)))
  // A stopped component wakes for no change, so cases with different kinds of change can share a cluster.
  const ungrouped = cases.filter(({ name }) => written.has(name)).map((one) => ({ ...one, group: "" }))
  const byTime = Map.groupBy(ungrouped, ({ change_ms }) => change_ms)
  return [...byTime.values()].flatMap((simultaneous) => runsOf(simultaneous, "virtual"))
}

/** The cases that need work, and whose outcomes are met without it. */
export const casesThatCannotFail = (suite: Suite, cases: ReadonlyArray<Case>): ReadonlyArray<Case> => {
  const withWork = cases.filter(({ needsNoWork }) => needsNoWork !== true)
  return runsByTime(suite, withWork).flatMap((together) => {
    const stopped = claimsAfter(suite, together, "stops")
    return together.filter((one) => isMet(one, stopped))
  })
}

const comparedResources = [...builtInResources, ...factSources.flatMap(({ resources }) => resources)]
/** The fields that differ between two equally good objects: identities, addresses, times and texts. */
const incidental = /^(name|generateName|uid|resourceVersion|managedFields|message)$|(ID|IPs?|Time|Timestamp|At)$/

/** Omits the incidental fields, and ignores the order of fields and of items. */
const essenceOf = (value: unknown): string => {
  if (typeof value !== "object" || value === null) return JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map(essenceOf).toSorted().join()}]`
  const fields = Object.entries(value).filter(([key]) => !incidental.test(key))
  const texts = fields.map(([key, field]) => `${key}:${essenceOf(field)}`)
  return `{${texts.toSorted().join()}}`
}

const endStateOf = ({ id }: Case, { facts }: OutcomeClaims): string => {
  const entries = comparedResources.flatMap((resource) => [...facts.of(resource).values()])
  const objects = entries.filter(({ isDeleted }) => !isDeleted).map(({ fact }) => fact)
  return essenceOf(
    objects.filter(({ metadata: { name, namespace = "" } }) => name.startsWith(id) || namespace.startsWith(id))
  )
}

/** The cases that claim to need no work, but without it miss their outcome or end in another state. */
export const casesWithUndeclaredWork = (suite: Suite, cases: ReadonlyArray<Case>): ReadonlyArray<Case> => {
  const withoutWork = cases.filter(({ needsNoWork }) => needsNoWork === true)
  return runsByTime(suite, withoutWork).flatMap((together) => {
    const stopped = claimsAfter(suite, together, "stops")
    const working = claimsAfter(suite, together, "works")
    return together.filter((one) => !isMet(one, stopped) || endStateOf(one, stopped) !== endStateOf(one, working))
  })
}
