/** Plays the recipe of a stored run, and keeps what a property can see. */
import type { Line } from "#model/events.ts"
import { isChange } from "#properties/framework/history.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Need } from "#properties/framework/required-events.ts"
import { always } from "#harness/checks/callbacks/constructors.ts"
import { disturbancesIn } from "#harness/checks/users/assumptions.ts"
import { Run } from "#harness/run.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { type Recipe, scenarioOf } from "#harness/search/recipes/recipe.ts"
import { type ChangeEntry, extras, keptSubjects, type Summary } from "#harness/search/stored/format.ts"

export interface Planned extends Omit<Summary, "disturbances"> {
  readonly recipe: Recipe
  /** The combinations of the generator's tables that it stands for. */
  readonly covers: ReadonlyArray<string>
}

export interface KeptLine extends Pick<Line, "actor" | "at_ms" | "chart" | "entity" | "event"> {
  readonly request?: ChangeEntry["request"]
}

export interface PlayedRun extends Planned, Summary {
  readonly end_ms: number
  /** The number of all events, of which few are kept. */
  readonly events: number
  readonly lines: ReadonlyArray<KeptLine>
}

/** ASSUMED: a run with more events creates pods without end. */
const events_max = 40_000

/** It never fails. With it, a run has the resources and the end that it has in a search. */
export const readerOf = (needs: ReadonlyArray<Need>): Property => ({
  ...always({ id: "reader", says: "anything", each: "pods", needs, check: () => true }),
  isUsers: true
})

const isKept = ({ event }: Line, { extra }: Planned): boolean => {
  if (!isChange(event)) return keptSubjects.includes(event.type.split(".")[0]!)
  return event.resource === "leases" ? extra === "elections" : event.resource !== "ranges"
}

const keptOf = (lines: ReadonlyArray<Line>, planned: Planned): ReadonlyArray<KeptLine> => {
  const requests = new Map<unknown, ChangeEntry["request"]>()
  const kept: Array<KeptLine> = []
  for (const line of lines) {
    const { actor, at_ms, chart, entity, event } = line
    if (event.type === "request.sent") {
      requests.set(`${actor} ${entity}`, { actor, verb: event.verb, subresource: event.subresource })
    }
    if (!isKept(line, planned)) continue
    const request = requests.get(Reflect.get(event, "request"))
    const own = event.type === "object.updated" ? { ...event, previous: undefined } : event
    kept.push({ actor, at_ms, chart, entity, event: own as Line["event"], request })
  }
  return kept
}

export const playedRunOf = (planned: Planned, lines: ReadonlyArray<Line>, end_ms: number): PlayedRun => ({
  ...planned,
  disturbances: disturbancesIn(lines),
  end_ms,
  events: lines.length,
  lines: keptOf(lines, planned)
})

/** The deployment is step 0, and the creation of the objects follows any preparation of the nodes. */
const lacksObjects = (lines: ReadonlyArray<Line>): boolean => {
  const creation = lines.find(
    ({ entity, event }) => event.type === "step.began" && event.step.type === "apply" && entity !== "0"
  )
  return lines.some(({ entity, event }) => event.type === "step.rejected" && entity === creation?.entity)
}

/** Undefined if the API server refuses the objects, or if the run does not end or is inconclusive. */
export const played = (planned: Planned): PlayedRun | undefined => {
  const input = inputOfScenario(scenarioOf(planned.recipe))
  if (input === undefined) return undefined
  const properties = [readerOf(planned.extra === undefined ? [] : extras[planned.extra])]
  const lines: Array<Line> = []
  const listen = (line: Line): void => void lines.push(line)
  using run = new Run(fastest(input, properties), { properties, waitsFor: [], isGenerated: true, listen })
  while (lines.length < events_max && run.step()) {
    /* The run does the work. */
  }
  if (run.result().verdict !== "held" || lacksObjects(lines)) return undefined
  return playedRunOf(planned, lines, run.world.now_ms)
}
