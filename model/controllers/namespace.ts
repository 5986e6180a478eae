/**
 * namespace: deletes a namespace together with its content, pods first.
 *
 * States: absent, active, terminating, finalized, removed (initial: absent): the committed lifecycle.
 * Time:   none; the controller waits for the longest grace period in the namespace, and 15 s for finalizers.
 * Errors: a rejected request does not change the store; conditions report content that cannot be deleted.
 * Source: kubernetes.io, "Namespaces"; design proposal "namespaces"; KEP-5080 for the order.
 */
import { assign, setup } from "xstate"
import { absent, type Args, removed } from "#model/api-server/life.ts"
import {
  graceIsOver, isLawfulCreation, isLawfulRemoval, isLawfulSight, isUnheld, metaOf, nothingRemembered, type ObjectEvent,
  remember, type Remembered
} from "#model/api-server/object-laws.ts"
import { isLawfulUpdate } from "#model/api-server/object.ts"
import { contentFinalizer, type Namespace } from "#model/objects/namespace.ts"

const namespaceOf = (event: ObjectEvent): Namespace => event.object as Namespace
const isTerminating = (event: ObjectEvent): boolean => metaOf(event).deletionTimestamp !== undefined
/** True while spec.finalizers requires the content to be deleted before the namespace. */
const holdsContent = (event: ObjectEvent): boolean =>
  namespaceOf(event).spec.finalizers?.includes(contentFinalizer) === true
/** The phase is Terminating exactly when the namespace has a deletionTimestamp. */
const phaseMatches = (event: ObjectEvent): boolean =>
  namespaceOf(event).status.phase === (isTerminating(event) ? "Terminating" : "Active")
const keepsItsConditions = (event: ObjectEvent): boolean => {
  if (event.type !== "object.updated") return false
  const before = (event.previous as Namespace).status.conditions ?? []
  const after = new Set((namespaceOf(event).status.conditions ?? []).map(({ type }) => type))
  return before.every(({ type }) => after.has(type))
}
const isValid = (args: Args): boolean =>
  isLawfulUpdate(args) && phaseMatches(args.event) && keepsItsConditions(args.event)

const namespace = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: ({ event }: Args) => isLawfulCreation(event) && phaseMatches(event) && holdsContent(event),
    isSeenActive: ({ event }: Args) => !isTerminating(event) && isLawfulSight(event) && phaseMatches(event),
    isSeenTerminating: ({ event }: Args) => isTerminating(event) && holdsContent(event) && isLawfulSight(event),
    isSeenFinalized: ({ event }: Args) => isTerminating(event) && !holdsContent(event) && isLawfulSight(event),
    staysActive: (args: Args) => !isTerminating(args.event) && isValid(args),
    beginsToTerminate: (args: Args) => isTerminating(args.event) && holdsContent(args.event) && isValid(args),
    staysTerminating: (args: Args) => holdsContent(args.event) && isValid(args),
    isFinalized: (args: Args) => !holdsContent(args.event) && isValid(args),
    /** The write that removes the content finalizer deletes a namespace that has no other finalizer. */
    isRemoved: ({ context, event }: Args) =>
      graceIsOver(context) && isUnheld(context) && isLawfulRemoval(context, event),
    /** The write that removes the last of metadata.finalizers deletes the namespace, and is never stored. */
    isRemovedAtLast: ({ context, event }: Args) => graceIsOver(context) && isLawfulRemoval(context, event)
  },
  actions: { remember: assign(({ event }) => remember(event)) }
}).createMachine({
  id: "namespace",
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "active" }, {
      isSeenActive: "active", isSeenTerminating: "terminating", isSeenFinalized: "finalized"
    }),
    active: {
      description: "The namespace accepts new objects.",
      on: {
        "object.updated": [
          { guard: "staysActive", target: "active", actions: "remember" },
          { guard: "beginsToTerminate", target: "terminating", actions: "remember" }
        ]
      }
    },
    terminating: {
      description: "The namespace rejects new objects. Its content is being deleted, pods first.",
      on: {
        "object.updated": [
          { guard: "staysTerminating", target: "terminating", actions: "remember" },
          { guard: "isFinalized", target: "finalized", actions: "remember" }
        ],
        "object.deleted": { guard: "isRemoved", target: "removed" }
      }
    },
    finalized: {
      description: "The content is deleted, but other finalizers remain.",
      on: {
        "object.updated": { guard: "isFinalized", target: "finalized", actions: "remember" },
        "object.deleted": { guard: "isRemovedAtLast", target: "removed" }
      }
    },
    removed
  }
})

export const charts = { "namespace.namespace": namespace } as const
