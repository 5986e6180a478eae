/** Steps a chart by hand, as the conformance checker does for a trace. Runs in the browser. */
import { Schema } from "effect"
import { charts } from "#model/cluster.ts"
import { Event } from "#model/events.ts"
import { compile, type Instance } from "#harness/checks/conformance/compile.ts"
import { changesOf, reasonOf } from "#harness/checks/conformance/failure-message.ts"
import type { ChartVectors } from "#harness/spec/chart-vectors.ts"
import { examplesAt } from "#harness/spec/site/examples.ts"
import type { Offer, Outcome, PlayableVector, Position, SteppedChart } from "#traces/page-data/site.ts"

const schemas = new Map<unknown, Schema.Codec<unknown>>(
  Event.members.map((member) => [member.fields.type.schema.literal, member]))

const messageOf = (error: unknown): string => (error as Error).message.replace(/\s+/g, " ")

/** Why the value is not an event, if it is not. */
const schemaFault = (event: unknown): string | undefined => {
  const type = (event as { readonly type?: unknown } | null)?.type
  if (typeof type !== "string") return `The event must be a JSON object with a string in "type".`
  const schema = schemas.get(type)
  if (schema === undefined) return `The model has no event of the type "${type}".`
  try {
    Schema.decodeUnknownSync(schema)(event, { onExcessProperty: "error" })
    return undefined
  } catch (error) {
    return `The event does not match the schema of ${type}: ${messageOf(error)}`
  }
}

const changesIn = ({ event }: Offer): ReadonlyArray<string> => {
  const { object, previous } = event as { readonly object?: unknown; readonly previous?: unknown }
  return object === undefined || previous === undefined ? []
    : changesOf(previous, object).filter((change) => !change.startsWith("metadata.resourceVersion"))
}

const playable = ({ accepted, rejected }: ChartVectors): ReadonlyArray<PlayableVector> => [
  ...accepted.map(({ name, steps }) => ({ name, isRejected: false, offers: steps })),
  ...rejected.map(({ event, name, steps }) => ({ name, isRejected: true, offers: [...steps, event] }))
]

export const steppedChart = (stored: ChartVectors): SteppedChart => {
  const chart = compile(charts[stored.chart]!)
  const vectors = playable(stored)

  const step = ({ configuration, context }: Instance, path: ReadonlyArray<Offer>, offer: Offer): Outcome => {
    const { actor, clock_ms, entity } = offer
    const event = { seq: path.length, at_ms: clock_ms, clock_ms, actor, entity, ...offer.event as Event }
    const instance = { configuration, context }
    if (chart.step(instance, event)) {
      return { kind: "accepted", transitions: chart.taken!.transitions.map(({ index }) => index),
        obligations: [...chart.outputs], next: positionOf(instance, [...path, offer]) }
    }
    const transitions = [...configuration.nodes].flatMap((node) => chart.structure.candidates(node, event.type))
    const reason = transitions.length === 0 ? `this state has no transition for ${event.type}`
      : reasonOf(stored.chart, chart.explain(configuration, event.type), context, event)
    const isDelivered = event.type.startsWith("process.") && stored.chart !== "hardware.process"
    return { kind: "refused", transitions: transitions.map(({ index }) => index),
      reason: isDelivered ? `${reason} (in a trace, a process event that a chart refuses is no failure)` : reason }
  }

  const positionOf = (instance: Instance, path: ReadonlyArray<Offer>): Position => {
    const send = (offer: Offer): Outcome => {
      const fault = schemaFault(offer.event)
      if (fault !== undefined) return { kind: "invalid", reason: fault }
      try {
        return step(instance, path, offer)
      } catch (error) {
        // The schema of an event does not describe the API objects in it.
        return { kind: "invalid", reason: `The event lacks a field that the chart reads (${messageOf(error)}).` }
      }
    }
    const { configuration, context } = instance
    return {
      active: configuration.leaves.map((leaf) => leaf.path), context, send,
      examples: () => chart.allowed(configuration).flatMap((type) => examplesAt({ context, path, send }, type, vectors))
    }
  }

  return { start: positionOf(chart.start(), []), vectors, changesIn }
}
