/**
 * Selects the few events that best explain a violation. The causal past of an event is hundreds of events, most of
 * them heartbeats and transport. Each event gets a score for what connects it with the violation; repetitions lose
 * points, and the distance from the violation breaks ties. This is a heuristic for display: no verdict depends on it.
 */
import type { Line } from "#model/events.ts"
import { type NamedObject, objectsIn, objectsNamedIn, referenceTo, wordsIn } from "#traces/mentions.ts"
import { folded } from "#traces/repetitions.ts"

export interface Focus {
  /** The event that violated the property, or that started its deadline. */
  readonly seq: number
  /** If true, later events count too: the violation is that something did not follow. */
  readonly isDeadline: boolean
  /** The refused attempt that explains the violation. */
  readonly refused?: number | undefined
  /** The events that the chain of waits cites. */
  readonly cited: ReadonlyArray<number>
  /** The violation's message, and the entity of its obligation. */
  readonly text: string
  /** The components that acted, or should have. */
  readonly actors: ReadonlyArray<string>
}

export const relevant_max = 20

const points = {
  cited: 200,
  /** The operations and faults of a shrunk run are the counterexample. */
  refusal: 150, stepOfShortRun: 90, step: 45, namedRevision: 85, change: 70, restart: 70, cause: 65, sameInstance: 60,
  action: 55, relatedChange: 45, relatedAction: 35, mention: 35, nodeEvent: 30,
  /** Added to an event of a responsible component; at most this for closeness; taken for each repetition. */
  responsible: 10, closeness: 20, repetition: 12
}
const shortRun_steps = 8
/** Process starts and leader elections before this time are part of start-up, and do not count as restarts. */
const startUp_ms = 5_000
/** A change of a related object this close to the marked event counts as a change of the named one. */
const recent_ms = 1_500

const isStep = ({ event }: Line): boolean =>
  event.type === "operation.invoked" || event.type === "fault.injected" || event.type === "step.began"
  || event.type === "operator.faulted"
const isChange = ({ event }: Line): boolean => event.type.startsWith("object.")
/** "etcd" for the member "etcd/0". */
const componentOf = (actor: string): string => actor.split("/")[0]!

/** Events that only carry what others decided, unless their component is the one at fault. */
const transportFilter = (marked: Line) => (line: Line): boolean => {
  const { actor, chart, event } = line
  if (isChange(line) || chart === marked.chart) return false
  const component = componentOf(actor)
  if (component === "etcd" || component === "api-server") {
    return component !== componentOf(marked.actor) || isChange(marked)
  }
  return /^(work-queue|informer|run\.operation)/.test(chart) || (component === "user" && actor !== marked.actor) ||
    (event.type === "request.answered" && event.code < 300)
}

/** The events from which the marked one follows directly, as far as the last change that was committed before it. */
const causesOf = (marked: Line, lines: ReadonlyArray<Line>): ReadonlySet<number> => {
  const causes = new Set<number>()
  for (let line = marked; line.cause !== undefined && line.cause < line.seq;) {
    line = lines[line.cause]!
    causes.add(line.seq)
    if (isChange(line) || marked.at_ms - line.at_ms > 1_000) break
  }
  return causes
}

/** The objects with the sandboxes and containers of the pods among them, whose events have ids as entities. */
const withContainers = (objects: ReadonlyArray<NamedObject>, lines: ReadonlyArray<Line>) =>
  [...objects, ...lines.flatMap(({ entity, event }): ReadonlyArray<NamedObject> =>
    (event.type === "container.created" || event.type === "sandbox.created") &&
      objects.some(({ uid }) => uid === event.podUid) ? [{ uid: entity, key: entity, resource: "", owners: [] }] : [])]

/** Splits the named objects. Messages often name a node only as a place, so it ranks below any other object. */
const subjectsOf = (text: string, marked: Line, lines: ReadonlyArray<Line>) => {
  const all = objectsIn(lines)
  const named = objectsNamedIn(`${text} ${marked.entity}`, all).filter(({ resource }) => resource !== "namespaces" ||
    marked.chart.startsWith("namespace"))
  const isNode = ({ resource }: NamedObject): boolean => resource === "nodes" || resource === "csinodes"
  const main = named.every(isNode) && named.some(({ uid }) => uid === marked.entity) ? named
    : named.filter((object) => !isNode(object))
  const ownedBy = (some: ReadonlyArray<NamedObject>) =>
    all.filter(({ owners }) => some.some((one) => owners.includes(one.uid)))
  // A Deployment's pods are two owners away.
  const related = [...all.filter(({ uid }) => main.some((one) => one.owners.includes(uid))), ...ownedBy(main),
    ...ownedBy(ownedBy(main))]
  return {
    main: referenceTo(withContainers(main, lines)), related: referenceTo(related),
    nodes: referenceTo(named.filter(isNode)), hasMain: main.length > 0
  }
}

const scorer = (focus: Focus, lines: ReadonlyArray<Line>): (line: Line) => number => {
  const { actors, isDeadline, refused, seq, text } = focus
  const marked = lines[seq]!
  const words = wordsIn(text)
  const isResponsible = (actor: string): boolean => actors.includes(actor) || words.has(actor) ||
    (actor === marked.actor && !isChange(marked))
  const revisions = new Set([...text.matchAll(/(?:revision|write at) (\d+)/g)].map((match) => Number(match[1])))
  const { hasMain, main, nodes, related } = subjectsOf(text, marked, lines)
  const causes = causesOf(marked, lines)
  const isTransport = transportFilter(marked)
  const isShortRun = lines.filter(isStep).length <= shortRun_steps
  const isRestart = ({ actor, at_ms, chart, entity, event }: Line): boolean => at_ms > startUp_ms &&
    (chart === "hardware.process" ? isResponsible(entity)
      : isResponsible(actor) && (event.type === "elector.lost" || event.type === "elector.acquired"))
  const isRecent = ({ at_ms }: Line): boolean => Math.abs(at_ms - marked.at_ms) <= recent_ms

  const changeScore = (line: Line): number => {
    const { entity, event } = line
    const isNamed = "revision" in event && revisions.has(Number(event.revision))
    if (isNamed && !line.chart.endsWith(".lease")) return points.namedRevision
    const own = { ...line, event: { type: event.type } as Line["event"] }
    if (main(own) !== undefined || entity === marked.entity) return points.change
    if (causes.has(line.seq)) return points.cause
    if (related(own) !== undefined) return isRecent(line) ? points.change : points.relatedChange
    return nodes(own) === undefined ? 0 : isRecent(line) ? points.change : points.nodeEvent
  }
  const actionScore = (line: Line): number => {
    if (isTransport(line)) return hasMain || !causes.has(line.seq) ? 0 : points.mention
    if (causes.has(line.seq)) return points.cause
    if (line.actor === marked.actor && line.chart === marked.chart && line.entity === marked.entity) {
      return points.sameInstance
    }
    const reference = main(line)
    if (reference === "own" || (reference !== undefined && line.event.type === "request.sent")) return points.action
    if (reference !== undefined) return points.mention
    if (!isResponsible(line.actor)) return 0
    // The controller manager hosts many controllers, so its other events say nothing about this object.
    const isOwnWork = isDeadline && componentOf(line.actor) !== "controller-manager" &&
      !/^(client|leader-election)/.test(line.chart)
    return related(line) !== undefined || isOwnWork ? points.relatedAction : 0
  }
  return (line) => {
    if (focus.cited.includes(line.seq)) return points.cited
    // What follows directly from a refusal has the server's message.
    if (refused !== undefined && (line.seq === refused || (line.cause === refused && "message" in line.event))) {
      return points.refusal
    }
    if (isStep(line)) {
      const mentions = [...wordsIn(JSON.stringify(line.event))].some((word) => /[-/]/.test(word) && words.has(word))
      return isShortRun ? points.stepOfShortRun : mentions ? points.change : points.step
    }
    if (line.event.type === "fault.ended") return points.step
    if (line.event.type === "operator.started" || line.event.type === "operator.exited") return points.restart
    if (line.event.type === "operator.logged") return points.action
    if (isRestart(line)) return points.restart
    if (isChange(line)) return changeScore(line)
    const score = actionScore(line)
    return score > 0 && isResponsible(line.actor) ? score + points.responsible : score
  }
}

export interface Relevant {
  readonly relevant: ReadonlyArray<Line>
  readonly repeats: ReadonlyMap<number, number>
}

/** At most `max` events in the order of the trace, the marked one among them. */
export const relevantEvents = (focus: Focus, all: ReadonlyArray<Line>, max = relevant_max): Relevant => {
  const marked = all[focus.seq]
  if (marked === undefined) return { relevant: [], repeats: new Map() }
  const lines = focus.isDeadline ? all : all.slice(0, focus.seq + 1)
  const scoreOf = scorer(focus, lines)
  const distance = ({ seq }: Line): number => Math.abs(seq - focus.seq) * (seq > focus.seq ? 0.5 : 1)
  const repetitions = new Map<string, number>()
  const scored = lines.filter((line) => line !== marked).map((line) => ({ line, score: scoreOf(line) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => distance(a.line) - distance(b.line))
  const counts = folded(scored.toSorted((a, b) => b.score - a.score).map(({ line }) => line))
  const ranked = scored.filter(({ line, score }) => counts.has(line) || score >= points.refusal)
    .map(({ line, score }, rank) => {
      const kind = isStep(line) ? String(line.seq) : `${isChange(line) ? line.entity : line.actor} ${line.event.type}`
      const before = repetitions.get(kind) ?? 0
      repetitions.set(kind, before + 1)
      const penalty = before * points.repetition / (isChange(line) ? 3 : 1)
      return { line, score: score - penalty + points.closeness * max / (max + rank) }
    })
    .filter(({ score }) => score >= points.nodeEvent)
    .sort((a, b) => b.score - a.score)
  const relevant = [marked, ...ranked.slice(0, max - 1).map(({ line }) => line)].sort((a, b) => a.seq - b.seq)
  const repeated = relevant.filter((line) => (counts.get(line) ?? 1) > 1)
  return { relevant, repeats: new Map(repeated.map((line) => [line.seq, counts.get(line)!])) }
}
