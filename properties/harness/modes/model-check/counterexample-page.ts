/** Builds the page of a counterexample of the model checker, for the same viewer as a trace. */
import { charts as modelCharts } from "#model/cluster.ts"
import type { Scope, View } from "#model/cluster/scope.ts"
import { violationHeadings } from "#harness/checks/violation.ts"
import { chartDrawing } from "#harness/report/pages/chart-drawing.ts"
import { encodePage, leavesOf, type Row } from "#harness/report/pages/trace/encode.ts"
import { type Counterexample, difference, type Move, type Verdict } from "#harness/model-check/explore.ts"
import type { ChartDrawing } from "#traces/page-data/chart.ts"
import type { PartHistory, Span } from "#traces/page-data/trace.ts"

/** The lane of the steps that no component takes: time, losses and crashes. */
const environment = "environment"

interface Acted { readonly actor: string; readonly type: string; readonly subject: string }

/** Splits the name of an action, as search/rules.ts words it. */
const actedIn = ({ channels, components }: Scope, action: string): Acted => {
  const eventAfter = (prefix: string) =>
    /^(\S*) ?(.*)$/s.exec(action.slice(prefix.length))!.slice(1) as [string, string]
  const component = Object.keys(components).find((name) => action.startsWith(`${name}: `))
  if (component !== undefined) {
    const [type, subject] = eventAfter(`${component}: `)
    return { actor: component, type, subject }
  }
  const how = /^delivered[^:]*/.exec(action)?.[0]
  const channel = Object.keys(channels).filter((name) => action.startsWith(`${how}: ${name} `))
    .sort((a, b) => b.length - a.length)[0]
  if (channel === undefined) return { actor: environment, type: action, subject: "" }
  const [type, fields] = eventAfter(`${how}: ${channel} `)
  return { actor: channels[channel]!.to, type, subject: `${fields} ${how} through ${channel}`.trim() }
}

/**
 * The transitions that lead from one state to the other. The search keeps only the event that began a step, so for the
 * other components of a joint step this marks a transition only if a single event can have caused the change.
 */
const takenBetween = (chart: ChartDrawing, before: View, after: View, type: string | undefined) => {
  const isIn = ({ state }: View, path: string): boolean =>
    path === "" || leavesOf(state).some((leaf) => `${leaf}.`.startsWith(`${path}.`))
  const possible = chart.transitions.flatMap(({ event, source, target = source }, index) =>
    isIn(before, source) && isIn(after, target) && (type === undefined ? !isIn(before, target) : event === type)
      ? [{ event, index }] : [])
  return new Set(possible.map(({ event }) => event)).size === 1 ? possible.map(({ index }) => index) : []
}

/** JSON has no Set, Map or Infinity, which contexts use. */
const plain = (context: unknown): unknown => JSON.parse(JSON.stringify(context ?? {}, (_, value) =>
  value instanceof Set || value instanceof Map ? [...value]
    : typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value)) ? String(value) : value))

const partsOf = (
  { initial }: Counterexample, moves: ReadonlyArray<Move & Acted>, charts: ReadonlyArray<ChartDrawing>
): ReadonlyArray<PartHistory> => charts.map((chart) => {
  const { name } = chart
  const part = ({ context, state }: View, taken: ReadonlyArray<number>) =>
    ({ kind: "component", name, state: leavesOf(state).join(" "), context: plain(context), taken }) as const
  let view = initial[name]!
  return [[0, part(view, [])], ...moves.flatMap(({ actor, changed, type }, i) => {
    const before = view
    view = Object.hasOwn(changed, name) ? changed[name]!.after : view
    if (view === before && actor !== name) return []
    return [[i + 1, part(view, takenBetween(chart, before, view, actor === name ? type : undefined))] as const]
  })]
})

const messageOf = ({ loop, prefix }: Counterexample): string =>
  loop === undefined ? `The state after step ${prefix.length} violates it. No shorter path leads to a violation.`
    : loop.length === 0 ? `The goal is not reached by step ${prefix.length}, and no further step has to follow.`
    : `Steps ${prefix.length + 1} to ${prefix.length + loop.length} return to the state after step ${prefix.length}, ` +
      "and can repeat for ever without reaching the goal."

export const counterexamplePage = (scope: Scope, { id, kind, says }: Verdict, found: Counterexample): string => {
  const { loop, prefix } = found
  const moves = [...prefix, ...loop ?? []].map((move) => ({ ...move, ...actedIn(scope, move.action) }))
  const start = { action: "initial state", changed: {}, actor: environment, type: "initial state", subject: "" }
  const rows = [start, ...moves].map(({ action, actor, changed, subject, type }, seq): Row => ({
    seq, at_ms: seq, actor, chart: actor, entity: actor, type, subject, state: undefined, taken: [], cause: -1,
    details: Object.entries<Move["changed"][string]>(changed)
      .map(([name, { after, before }]) => `${name}: ${difference(before, after)}`).join("; "),
    isHeartbeat: false, whole: plain({ action, changed })
  }))
  const charts = Object.entries(scope.components).map(([name, { chart }]) =>
    ({ ...chartDrawing(Object.keys(modelCharts).find((one) => modelCharts[one] === chart) ?? name, chart), name }))
  const last = rows.length - 1
  const spans: ReadonlyArray<Span> = loop === undefined || loop.length === 0 ? []
    : [{ kind: "loop", text: "repeats for ever", from: prefix.length + 1, to: last }]
  return encodePage(rows, {
    title: `scope ${scope.name}: ${scope.says}`, notes: [], isTimed: false, charts, spans,
    violation: {
      heading: violationHeadings[kind === "leadsTo" ? "liveness" : "safety"], id, says, message: messageOf(found),
      invariants: [], isRejection: false,
      mark: loop === undefined ? "violation" : spans.length === 0 ? "stops here" : `back to step ${prefix.length + 1}`
    },
    parts: partsOf(found, moves, charts), objects: [], machines: [], reportDelay_ms: 0,
    opening: { marked: last, row: last, tab: "cluster", key: [], past: [], actors: [], objects: [] }
  })
}
