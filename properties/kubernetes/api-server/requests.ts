/** Properties of the requests that users' sessions send: invalid requests and dry runs. */
import { dryRunKey, notRefused } from "#model/events/operations/sessions.ts"
import { always, type Property, satisfied } from "#properties/framework/property.ts"

export const requestProperties: ReadonlyArray<Property> = [
  always({ id: "api-server.invalid-request-refused", says: "the API server refuses every invalid request of a session",
    each: "operation.completed", while: ({ operation }) => operation.type === "api.session"
      && operation.steps.some(({ isInvalid }) => isInvalid === true),
    check: ({ outcome }) => outcome !== notRefused || "sent an invalid request that the API server accepted" }),
  always("api-server.dry-run-commits-nothing", "a dry run creates, changes and deletes no object", [], () => {
    /** What users have asked to delete without a dry run, as "<resource>/<name>". An empty name may be any. */
    const deleted = new Set<string>()
    return ({ event }) => {
      if (event.type === "operation.invoked" && event.operation.type === "any.delete") {
        deleted.add(`${event.operation.resource}/${event.operation.name ?? ""}`)
      }
      if (!("object" in event) || !event.type.startsWith("object.")) return undefined
      const { annotations, labels, name } = event.object.metadata
      if (labels?.[dryRunKey] !== undefined) return `${name} was committed with the label of a dry run`
      if (annotations?.[dryRunKey] === undefined) return undefined
      if (deleted.has(`${event.resource}/${name}`) || deleted.has(`${event.resource}/`)) return undefined
      return event.type === "object.deleted" ? `${name} was deleted, although only dry runs delete it` : satisfied
    }
  }, ["operation.invoked", "configmaps.", "leases.created", "pods.", "replicasets.", "services."])
]
