/** The properties that are checked in every run of a user's controller. */
import { threw } from "#impl/controller/custom.ts"
import { always, type Property, satisfied } from "#properties/framework/property.ts"

export const noException: Property = always("custom-controller.no-exception",
  "the controller throws no exception other than an ApiError", [], () => ({ event }) =>
    event.type === "process.crashed" && event.reason.startsWith(threw) ? `${event.process} ${event.reason}` : satisfied,
  ["process.crashed"])

/** Without it, a mistake in the generated objects would make every run hold. */
export const stepsValid: Property = always({
  id: "custom-controller.steps-valid", says: "the API server accepts the objects that the steps create as valid",
  each: "operation.completed",
  check: ({ operation, outcome }) => operation.type !== "any.create" || !["Invalid", "BadRequest"].includes(outcome)
    || `got ${outcome} for the step that creates ${operation.resource} ${JSON.stringify(operation.object)}`
})
