/** The properties that `--expect` and a scenario can require: they forbid harm that would pass by itself. */
import type { Line } from "#model/events.ts"
import type { RequirementName } from "#model/events/steps.ts"
import { Availability, type Harm } from "#properties/application/availability.ts"
import { missingReplicas } from "#properties/application/problems.ts"
import { always, type Property, satisfied } from "#properties/property.ts"

const events = ["run.started", "phase.", "object.", "fault.", "machine.", "step.", "connection."]

/** `describe` returns a message for harm that the property forbids. Each step counts as one case. */
const without = (id: string, says: string, describe: (harm: Harm) => string | false): Property =>
  always(id, says, [], () => {
    const availability = new Availability()
    return (line: Line) => availability.onEvent(line).flatMap((harm) => {
      const message = describe(harm)
      return message === false ? [] : `${harm.subject}: ${message}`
    })[0] ?? (line.event.type === "step.ended" ? satisfied : undefined)
  }, events)

export const requirements: Readonly<Record<RequirementName, Property>> = {
  available: without("app.available", "every workload keeps at least one ready replica",
    ({ before, nodes = [], ready }) => ready === 0
      && `its ready replicas fell from ${before} to 0`
        + (nodes.length === 0 ? "" : `; its pods are on ${nodes.join(", ")}`)),
  steady: without("app.steady", "no workload has fewer ready replicas than before",
    ({ before, ready, type }) => type === "replicas" && `its ready replicas fell from ${before} to ${ready}`),
  "no-failed-requests": without("app.no-failed-requests", "every request to a Service succeeds",
    ({ failure, type }) => type === "request" && `a request ${failure}`),
  recovers: always("app.recovers", "every workload gets all its replicas back while the fault lasts", [], () => {
    const availability = new Availability()
    return (line: Line) => {
      availability.onEvent(line)
      const { at_ms, event } = line
      if (event.type !== "step.ended" || event.outcome !== "unsettled") {
        return event.type === "step.ended" ? satisfied : undefined
      }
      const problem = missingReplicas({ state: availability.state, at_ms, uncheckedServices: [] })
        .find((one) => one !== undefined && availability.replicas.get(one.subject)?.isStuck === true)
      return problem === undefined ? satisfied : `${problem.subject}: ${problem.message}`
    }
  }, events)
}
