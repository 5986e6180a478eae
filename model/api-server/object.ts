/**
 * api-server.object: the committed lifecycle of an object whose kind has no chart of its own.
 *
 * States: absent, live, terminating, removed (initial: absent).
 * Time:   none; deletionTimestamp comes from the server's wall clock.
 * Errors: a rejected request does not change the store.
 * Source: apiserver registry/rest/delete.go, v1.36.
 */
import { setup } from "xstate"
import {
  absent, type Args, endings, isLive, live, objectActions, objectGuard, removed, terminating
} from "#model/api-server/life.ts"
import {
  changesOf, isLawfulChange, isLawfulCreation, isLawfulSight, nothingRemembered, type ObjectEvent,
  type Remembered
} from "#model/api-server/object-laws.ts"
import { objectTerms } from "#model/api-server/object-terms.ts"
import { kindOf } from "#model/observed.ts"

/**
 * True if one write may change both spec and status: a Service's status changes with its type, and a custom resource
 * may have no status subresource. Source: kubernetes registry/core/service/strategy.go dropTypeDependentFields, v1.36.
 */
const allowsJointWrite = (resource: string): boolean => resource === "services" || kindOf(resource) === undefined
export const jointWrite = "one write changes both its spec and its status, or either as it begins a deletion"
const marksStatus = ["namespaces", "customresourcedefinitions"]

/**
 * Spec and status are written through different endpoints, never together. Only a namespace and a definition change
 * their status in the write that marks them for deletion. Source: Delete in the storage of both kinds, v1.36.
 */
export const isLawfulUpdate = ({ context, event }: Args): boolean => {
  if (event.type !== "object.updated") return false
  const changes = changesOf(event)
  const isFirstDelete = context.deletionTimestamp === undefined && !isLive(event)
  return isLawfulChange(context, event, changes)
    && !(changes.spec && changes.status && !allowsJointWrite(event.resource))
    && !(isFirstDelete && (changes.spec || (changes.status && !marksStatus.includes(event.resource))))
}

export const object = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: objectGuard("The event is a valid creation.", ({ event }: Args) => isLawfulCreation(event)),
    isSeenLive: objectGuard(
      "The event is a valid observation of a live object.",
      ({ event }: Args) => isLive(event) && isLawfulSight(event)
    ),
    isSeenTerminating: objectGuard(
      "The event is a valid observation of an object that is not live.",
      ({ event }: Args) => !isLive(event) && isLawfulSight(event)
    ),
    staysLive: objectGuard(
      "The event is a valid update, and the object is live.",
      (args: Args) => isLive(args.event) && isLawfulUpdate(args)
    ),
    ...endings(isLawfulUpdate)
  },
  actions: objectActions
}).createMachine({
  id: "object",
  meta: { terms: objectTerms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "live" }, { isSeenLive: "live", isSeenTerminating: "terminating" }),
    live: live("The object is stored and has no deletionTimestamp.", { staysLive: "live" }),
    terminating,
    removed
  }
})
