/** The faults that are worth a trial, from what the controller did in the reference trials. */
import { isCustom } from "#model/kinds/catalogue.ts"
import { isOnRead } from "#harness/modes/controller/trials/causes.ts"
import { reportsProblem } from "#harness/modes/controller/trials/checks/conventions.ts"
import type { Reference, StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { namedRequest, withRandomSuffix } from "#harness/modes/controller/trials/request-name.ts"
import { fits, recreation, type Workload } from "#harness/modes/controller/trials/workload.ts"
import { isExec } from "#harness/modes/controller/trials/world/calls.ts"
import { callFaultTypes, type ControllerFault } from "#harness/scenario/controller-faults.ts"

/** ASSUMED: later repetitions of a request in one step are like the second. */
const repetitions_max = 2
/** ASSUMED: a node without time synchronization. It is more than the usual duration of a Lease. */
const skew_s = 60
/** ASSUMED: a later change depends on how long the step lasts, so merging the step may rightly prevent it. */
const polling_max_ms = 60_000

/** The writes of a step. A creation whose name has another suffix in the other trial gets a pattern, once. */
const aimableWrites = ({ writes }: StepRecord, other: StepRecord): ReadonlyArray<string> => {
  const isRandom = (request: string): boolean => request.startsWith("create ") && !other.writes.includes(request)
  const all = writes.map((request) => (isRandom(request) ? withRandomSuffix(request) : request))
  return all.filter((request, index) => !request.endsWith("?") || all.indexOf(request) === index)
}

/** Only the writes that both trials made can be aimed at. */
const ofWrites = (step: number, record: StepRecord, other: StepRecord): ReadonlyArray<ControllerFault> => {
  const { conditional } = record
  const [writes, otherWrites] = [aimableWrites(record, other), aimableWrites(other, record)]
  return writes.flatMap((request, i): ReadonlyArray<ControllerFault> => {
    const count = (all: ReadonlyArray<string>): number => all.filter((one) => one === request).length
    const nth = count(writes.slice(0, i + 1))
    if (nth > Math.min(repetitions_max, count(otherWrites))) return []
    const aim = { step, request, ...(nth > 1 && { nth }) }
    const codes = conditional.includes(request) ? ([500, 409, 429] as const) : ([500, 429] as const)
    return [
      { type: "crash", ...aim },
      { type: "lose-answer", ...aim },
      { type: "stale-write", ...aim },
      { type: "pause", ...aim },
      ...(namedRequest(request).verb === "create" ? [{ type: "takeover" as const, ...aim }] : []),
      ...codes.map((code) => ({ type: "refuse" as const, ...aim, code })),
      ...(namedRequest(request).verb === "delete" && nth === 1 ? [{ type: "namesake" as const, ...aim }] : [])
    ]
  })
}

/** A controller that drops the error of a read does not try again, so the last read of a step matters most. */
const ofReads = (step: number, { reads }: StepRecord, other: StepRecord): ReadonlyArray<ControllerFault> =>
  [...reads].flatMap(([request, times]) => {
    // The reads of the first step fill the caches.
    const aims = step === 1 || !other.reads.has(request) ? [] : [...new Set([times, 1])]
    return aims.map((nth) => ({ type: "refuse" as const, step, request, ...(nth > 1 && { nth }), code: 500 as const }))
  })

/** A read whose answer is lost is like one that fails. */
const ofCalls = (step: number, { calls }: StepRecord, other: StepRecord): ReadonlyArray<ControllerFault> =>
  [...(calls?.counts.keys() ?? [])]
    .filter((request) => !isExec(request) && other.calls?.counts.has(request))
    .flatMap((request) => callFaultTypes.map((type) => ({ type, step, request })))
    .filter(({ request, type }) => type !== "call-lose-answer" || !request.startsWith("GET "))

/** Refused reads take their turns like a type of their own. */
const classOf = (fault: ControllerFault): string => (isOnRead(fault) ? "read" : fault.type)

/** With a bad spec, a controller may keep what it made for the one before, and so must have seen that one. */
const hasBadSpec = (record: StepRecord | undefined): boolean =>
  record !== undefined &&
  (record.isFailing || record.state.some((entry) => isCustom(entry.resource) && reportsProblem(entry)))

/**
 * The views of one or two steps earlier. At the start of a step, the controller has not yet reacted: a deleted object
 * is still there, and a new one lacks its finalizer and status. At the end, it has.
 */
const staleViews = (records: ReadonlyArray<StepRecord>, step: number): ReadonlyArray<ControllerFault> => {
  const everWatched = new Set(records.flatMap(({ watched }) => watched))
  const changedIn = (first: number, last: number): ReadonlyArray<string> =>
    [...new Set(records.slice(first - 1, last).flatMap(({ changed }) => changed))].filter((one) => everWatched.has(one))
  const view = { type: "stale-restart", step } as const
  return [step - 1, step - 2]
    .filter((behind) => behind >= 1)
    .flatMap((behind) => [
      ...changedIn(behind + 1, step).map((resource) => ({ ...view, resource, behind, at: "end" as const })),
      ...changedIn(behind, behind).map((resource) => ({ ...view, resource, behind }))
    ])
}

const ofStep = ({ hasReplicas, trials: [records] }: Reference, step: number): ReadonlyArray<ControllerFault> => {
  const [{ timedChange_ms = 0, watched }, before] = [records[step - 1]!, records[step - 2]]
  if (before === undefined) return []
  return [
    ...watched.flatMap((resource) =>
      (["hold-watch", "expire-watch"] as const).map((type) => ({ type, step, resource }))
    ),
    ...(timedChange_ms <= polling_max_ms && !hasBadSpec(records[step]) ? [{ type: "merge-steps" as const, step }] : []),
    { type: "downtime", step },
    ...staleViews(records, step),
    ...(before.holdsLease ? [{ type: "lose-lease" as const, step }] : []),
    ...(before.holdsLease && hasReplicas ? [{ type: "failover" as const, step }] : []),
    { type: "restart-api-server", step },
    ...before.nodes
      .slice(0, 1)
      .flatMap((node) => (["lose-node", "kill-containers"] as const).map((type) => ({ type, step, node })))
  ]
}

/** Takes one item of each group in turn. */
const interleaved = <A>(items: ReadonlyArray<A>, groupOf: (item: A) => string): ReadonlyArray<A> =>
  [...Map.groupBy(items, groupOf).values()]
    .flatMap((group) => group.map((item, turn) => ({ item, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ item }) => item)

/** A fault at a creation or a deletion does more harm than one at an update, which the controller simply repeats. */
export const verbRank = (fault: ControllerFault): number => {
  if (!("request" in fault)) return 0
  const { key, subresource, verb } = namedRequest(fault.request)
  if (verb === "POST") return 0
  if (verb === "create") return /[*?]$/.test(key) ? 0 : 2
  if (["delete", "deletecollection", "DELETE"].includes(verb)) return 1
  return subresource === undefined ? 3 : 4
}

const sortOf = (fault: ControllerFault): string => {
  if (!("request" in fault)) return ""
  const { resource, subresource, verb } = namedRequest(fault.request)
  return [verb, resource, subresource].join()
}

/** A short campaign tries every type of fault, and each type on every sort of request, before it repeats one. */
export const enumerated = (workload: Workload, reference: Reference): ReadonlyArray<ControllerFault> => {
  const [first, second] = reference.trials
  const hasStandby = ({ step }: ControllerFault): boolean =>
    reference.hasReplicas && first[step - 2]?.holdsLease === true
  const all = [
    ...first.flatMap((record, i) => ofCalls(i + 1, record, second[i]!)),
    ...first.flatMap((record, i) => [...ofWrites(i + 1, record, second[i]!), ...ofStep(reference, i + 1)]),
    ...first.flatMap((record, i) => ofReads(i + 1, record, second[i]!)),
    ...first.flatMap((_, i) =>
      [skew_s, -skew_s].map((seconds) => ({ type: "clock-skew" as const, step: i + 1, seconds }))
    ),
    ...(recreation(workload).length > 0 ? [{ type: "recreate" as const, step: 1 }] : [])
  ].filter((fault) => fits(fault, workload) && (fault.type !== "takeover" || hasStandby(fault)))
  const byType = Map.groupBy(
    all.toSorted((a, b) => verbRank(a) - verbRank(b)),
    classOf
  )
  return interleaved(
    [...byType.values()].flatMap((own) => interleaved(own, sortOf)),
    classOf
  )
}

/** These faults replace the process or hide a whole step, so a trial has one of them at most. */
const isExclusive = ({ type }: ControllerFault): boolean =>
  [
    "merge-steps",
    "downtime",
    "lose-lease",
    "stale-restart",
    "recreate",
    "restart-api-server",
    "failover",
    "takeover",
    "pause"
  ].includes(type)

/** Two or three of the enumerated faults. `below` draws an integer below its argument. */
export const combination = (
  faults: ReadonlyArray<ControllerFault>,
  below: (bound: number) => number
): ReadonlyArray<ControllerFault> => {
  const drawn = [...new Set(Array.from({ length: 2 + below(2) }, () => faults[below(faults.length)]!))]
  return drawn.filter((one) => !isExclusive(one) || drawn.find(isExclusive) === one).sort((a, b) => a.step - b.step)
}
