/**
 * controller: the sync that all controllers share: observe, plan, write.
 *
 * States: sync: idle, looking, working (plain, reporting), retrying, reported, acting (initial: idle).
 *         expectations: met, outstanding (initial: met).
 * Time:   expectations expire after 5 min on the controller's clock.
 * Errors: a failed creation ends the slow start, and a failed write is no longer expected. A failed write fails the
 *         sync, unless its object was already gone or a terminating namespace rejected the creation.
 * Source: pkg/controller/controller_utils.go, controller_ref_manager.go, util/consistency/consistency.go,
 *         replicaset/replica_set.go slowStartBatch and updateReplicaSetStatus, v1.36.
 */
import { assign, setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { LabelSelector, OwnerReference } from "#model/objects/metadata.ts"
import { equal } from "#model/objects/equality.ts"
import type { EventOf, Judged } from "#model/events.ts"
import * as defaults from "#model/limits/controller.ts"

interface Limits {
  readonly slowStartInitialBatch: number
  readonly statusUpdateRetries: number
  readonly expectationsTimeout_ms: number
}
type Input = { readonly limits?: Partial<Limits> } | undefined

interface Sync {
  readonly limits: Limits
  /** `remaining`: creations not yet attempted. `inBatch`: creations of the current batch without a response. */
  readonly remaining: number
  readonly inBatch: number
  readonly batchSize: number
  /** Failed creations, which end the slow start. */
  readonly refused: number
  /** UIDs of planned deletions without a response. */
  readonly victims: ReadonlyArray<string>
  /** Failed writes that make the sync fail. */
  readonly failures: number
  /** Failed writes after which the sync may either fail or succeed. */
  readonly tolerated: number
  /** Failed attempts to write the status. */
  readonly tries: number
}
type SyncEvent = Judged<EventOf<"sync">>
type Answer = Judged<Extract<EventOf<"sync">, { readonly type: "sync.wrote" | "sync.failed" }>>

const isAnswer = (event: SyncEvent): event is Answer => event.type === "sync.wrote" || event.type === "sync.failed"
/**
 * Some controllers ignore these failures: AlreadyExists for a ServiceAccount (syncNamespace), Invalid for a release,
 * whose object was replaced (ReleasePod), and a failed scale-down of a ReplicaSet (reconcileOldReplicaSets).
 */
const isTolerated = (event: SyncEvent): boolean => event.type === "sync.failed" && event.subresource === undefined && (
  (event.verb === "create" && event.resource === "serviceaccounts" && event.reason === "AlreadyExists")
  || (event.verb === "patch" && event.reason === "Invalid")
  || (event.verb === "update" && event.resource === "replicasets"))
/**
 * NotFound is not a failure, except for a status write or a creation (whose namespace is then gone). Neither is a
 * creation that a terminating namespace rejects.
 */
const isFailure = (event: SyncEvent): boolean => event.type === "sync.failed" && !isTolerated(event) && !(
  (event.reason === "NotFound" && event.verb !== "create" && event.subresource !== "status")
  || (event.verb === "create" && event.reason === "NamespaceTerminating"))
const isStatus = (event: SyncEvent): boolean => isAnswer(event) && event.subresource === "status"
const isFinished = ({ inBatch, refused, remaining, victims }: Sync): boolean =>
  inBatch === 0 && victims.length === 0 && (remaining === 0 || refused > 0)

const nothingYet: Omit<Sync, "limits"> =
  { remaining: 0, inBatch: 0, batchSize: 0, refused: 0, victims: [], failures: 0, tolerated: 0, tries: 0 }

const sync = setup({
  types: { context: {} as Sync, events: {} as SyncEvent, input: {} as Input },
  guards: {
    isBehind: described(
      "The cache is behind an earlier write: event.wrote exceeds event.shown.",
      ({ event }) => event.type === "sync.stale" && event.wrote > event.shown
    ),
    isClaim: described(
      `The write adopts or releases an object: event.verb is "patch", event.uid is present, and event.subresource is not
        "status".`,
      ({ event }) => isAnswer(event) && event.verb === "patch" && event.uid !== undefined && !isStatus(event)
    ),
    actsItself: described("event.acts is true.", ({ event }) => event.type === "sync.planned" && event.acts),
    onlyReports: described(
      "event.reports is true, event.acts is false, and event.deletes has no duplicates.",
      ({ event }) => event.type === "sync.planned" && event.reports && !event.acts
        && new Set(event.deletes).size === event.deletes.length
    ),
    onlyWorks: described(
      `event.reports and event.acts are false, event.creates plus the length of event.deletes is positive, and
        event.deletes has no duplicates.`,
      ({ event }) => event.type === "sync.planned" && !event.reports && !event.acts
        && event.creates + event.deletes.length > 0 && new Set(event.deletes).size === event.deletes.length
    ),
    startsSlowly: described(
      `context.inBatch and context.refused are 0, and context.victims is empty. event.size is twice context.batchSize,
        or context.limits.slowStartInitialBatch if that is 0, up to context.remaining.`,
      ({ context, event }) => event.type === "sync.batchStarted" && context.inBatch === 0
        && context.victims.length === 0 && context.refused === 0 && event.size === Math.min(context.remaining,
        context.batchSize === 0 ? context.limits.slowStartInitialBatch : context.batchSize * 2)
    ),
    isCreation: described(
      `event.verb is "create", and context.inBatch is positive.`,
      ({ context, event }) => isAnswer(event) && event.verb === "create" && context.inBatch > 0
    ),
    isDeletion: described(
      `event.verb is "delete", and context.victims contains event.uid.`,
      ({ context, event }) => isAnswer(event) && event.verb === "delete" && context.victims.includes(event.uid ?? "")
    ),
    isReport: described(
      `event.subresource is "status", and the planned work is over.`,
      ({ context, event }) => isStatus(event) && isFinished(context)
    ),
    triesAgain: described(
      `event.subresource is "status", and context.tries ≤ context.limits.statusUpdateRetries.`,
      ({ context, event }) => isStatus(event) && context.tries <= context.limits.statusUpdateRetries
    ),
    outcomeMatchesResponses: described(
      `The planned work is over. If event.outcome is "done", context.failures is 0. Otherwise context.failures +
        context.tolerated is positive.`,
      ({ context, event }) => event.type === "sync.ended" && isFinished(context)
        && (event.outcome === "done" ? context.failures === 0 : context.failures + context.tolerated > 0)
    ),
    reportsFailures: described(
      `event.subresource is "status", the planned work is over, and context.failures is positive.`,
      ({ context, event }) => isStatus(event) && isFinished(context) && context.failures > 0
    ),
    needsNoReport: described(
      `event.outcome is "failed", the planned work is over, and context.failures is positive.`,
      ({ context, event }) => event.type === "sync.ended" && event.outcome === "failed"
        && isFinished(context) && context.failures > 0
    ),
    isFailed: described(
      `event.outcome is "failed".`,
      ({ event }) => event.type === "sync.ended" && event.outcome === "failed"
    ),
    /** A sync may fail without a failed write, because a read may have failed. */
    failsIfAWriteFailed: described(
      `event.outcome is "failed", or context.failures is 0.`,
      ({ context, event }) => event.type === "sync.ended" && (event.outcome === "failed" || context.failures === 0)
    )
  },
  actions: {
    begin: assign(nothingYet),
    plan: assigning(
      "Sets context.remaining to event.creates, and context.victims to event.deletes.",
      ({ context, event }) => event.type !== "sync.planned" ? context
        : { ...context, remaining: event.creates, victims: event.deletes }
    ),
    startBatch: assigning(
      "Sets context.inBatch and context.batchSize to event.size, and subtracts it from context.remaining.",
      ({ context, event }) => event.type !== "sync.batchStarted" ? context : {
        ...context, inBatch: event.size, batchSize: event.size, remaining: context.remaining - event.size
      }
    ),
    answerCreation: assigning(
      `Subtracts 1 from context.inBatch. Adds 1 to context.failures for a counted failure, to context.tolerated for a
        tolerated failure, and to context.refused for any sync.failed whose event.reason is not
        "NamespaceTerminating".`,
      ({ context, event }) => ({
        inBatch: context.inBatch - 1, failures: context.failures + Number(isFailure(event)),
        tolerated: context.tolerated + Number(isTolerated(event)),
        refused: context.refused + Number(event.type === "sync.failed" && event.reason !== "NamespaceTerminating")
      })
    ),
    answerDeletion: assigning(
      "Removes event.uid from context.victims. Adds 1 to context.failures for a counted failure.",
      ({ context, event }) => ({
        victims: context.victims.filter((uid) => !isAnswer(event) || uid !== event.uid),
        failures: context.failures + Number(isFailure(event))
      })
    ),
    answer: assigning(
      "Adds 1 to context.failures for a counted failure.",
      { failures: ({ context, event }) => context.failures + Number(isFailure(event)) }
    ),
    tryStatus: assigning("Adds 1 to context.tries.", { tries: ({ context }) => context.tries + 1 }),
    /**
     * Does not count a failed status write, a Conflict (which is retried), or AlreadyExists (the existing object may be
     * the intended one).
     */
    answerAct: assigning(
      `Adds 1 to context.failures for a counted failure, unless event.subresource is "status" or event.reason is
        "Conflict" or "AlreadyExists".`,
      { failures: ({ context, event }) => context.failures + Number(isFailure(event)
        && !isStatus(event)
        && !(event.type === "sync.failed" && (event.reason === "Conflict" || event.reason === "AlreadyExists"))) }
    ),
    postpone: () => {}
  }
}).createMachine({
  id: "sync",
  meta: {
    terms: {
      "the planned work is over": `context.inBatch is 0, context.victims is empty, and either context.remaining is 0 or
        context.refused is positive.`,
      "a tolerated failure": `A sync.failed without event.subresource, whose event.verb is "create" with event.resource
        "serviceaccounts" and event.reason "AlreadyExists"; or "patch" with the reason "Invalid"; or "update" with the
        resource "replicasets".`,
      "a counted failure": `A sync.failed that is not a tolerated failure. Also excepted: event.reason "NotFound",
        unless event.verb is "create" or event.subresource is "status"; and "NamespaceTerminating" for a "create".`
    }
  },
  context: ({ input }) => ({ limits: { ...defaults, ...input?.limits }, ...nothingYet }),
  initial: "idle",
  states: {
    idle: {
      description: "No worker is processing this key.",
      tags: ["gone"],
      on: {
        "sync.began": { target: "looking", actions: "begin" },
        "sync.stale": { guard: "isBehind", actions: "postpone" },
        "sync.readScale": { target: "idle" }
      }
    },
    looking: {
      description: "The controller has read the object and its dependents. It releases those that no longer match " +
        "and adopts orphans.",
      on: {
        "sync.wrote": { guard: "isClaim", actions: "answer" },
        "sync.failed": { guard: "isClaim", actions: "answer" },
        "sync.planned": [
          { guard: "actsItself", target: "acting", actions: "plan" },
          { guard: "onlyReports", target: "working.reporting", actions: "plan" },
          { guard: "onlyWorks", target: "working.plain", actions: "plan" }
        ],
        "sync.ended": { guard: "failsIfAWriteFailed", target: "idle" }
      }
    },
    working: {
      description: "Deletions run in parallel, then creations in batches of 1, 2, 4, … until one fails.",
      initial: "plain",
      on: {
        "sync.batchStarted": { guard: "startsSlowly", actions: "startBatch" },
        "sync.wrote": [
          { guard: "isCreation", actions: "answerCreation" },
          { guard: "isDeletion", actions: "answerDeletion" }
        ],
        "sync.failed": [
          { guard: "isCreation", actions: "answerCreation" },
          { guard: "isDeletion", actions: "answerDeletion" }
        ]
      },
      states: {
        plain: {
          description: "The status needs no update unless a write fails.",
          on: {
            "sync.wrote": { guard: "reportsFailures", target: "#sync.reported" },
            "sync.failed": { guard: "reportsFailures", target: "#sync.retrying", actions: "tryStatus" },
            "sync.ended": { guard: "outcomeMatchesResponses", target: "#sync.idle" }
          }
        },
        reporting: {
          description: "The status is written next, even after a failure, unless it already reports that failure.",
          on: {
            "sync.wrote": { guard: "isReport", target: "#sync.reported" },
            "sync.failed": { guard: "isReport", target: "#sync.retrying", actions: "tryStatus" },
            "sync.ended": { guard: "needsNoReport", target: "#sync.idle" }
          }
        }
      }
    },
    retrying: {
      description: "The status write failed and is retried on the latest version of the object.",
      on: {
        "sync.wrote": { guard: "triesAgain", target: "reported" },
        "sync.failed": { guard: "triesAgain", actions: "tryStatus" },
        "sync.ended": { guard: "isFailed", target: "idle" }
      }
    },
    reported: {
      description: "The status now reflects what the sync observed.",
      on: { "sync.ended": { guard: "outcomeMatchesResponses", target: "idle" } }
    },
    acting: {
      description: "The controller performs writes specific to it. A failed status write, Conflict or AlreadyExists " +
        "need not fail the sync.",
      on: {
        "sync.batchStarted": { guard: "startsSlowly", actions: "startBatch" },
        "sync.wrote": [
          { guard: "isCreation", actions: "answerCreation" }, { guard: "isDeletion", actions: "answerDeletion" },
          { actions: "answerAct" }
        ],
        "sync.failed": [
          { guard: "isCreation", actions: "answerCreation" }, { guard: "isDeletion", actions: "answerDeletion" },
          { actions: "answerAct" }
        ],
        "sync.ended": { guard: "failsIfAWriteFailed", target: "idle" }
      }
    }
  }
})

type ExpectationsEvent = Judged<EventOf<"expectations">>

const expectations = setup({
  types: {
    context: {} as { readonly limits: Limits; readonly since_ms: number },
    events: {} as ExpectationsEvent, input: {} as Input
  },
  guards: {
    expectsSomething: described(
      "event.creates + event.deletes is positive.",
      ({ event }) => event.type === "expectations.set" && event.creates + event.deletes > 0
    ),
    waitedLong: described(
      "event.clock_ms − context.since_ms ≥ context.limits.expectationsTimeout_ms.",
      ({ context, event }) => event.clock_ms - context.since_ms >= context.limits.expectationsTimeout_ms
    )
  },
  actions: {
    begin: assigning("Sets context.since_ms to event.clock_ms.", { since_ms: ({ event }) => event.clock_ms })
  }
}).createMachine({
  id: "expectations",
  context: ({ input }) => ({ limits: { ...defaults, ...input?.limits }, since_ms: 0 }),
  initial: "met",
  states: {
    met: {
      description: "The informers have observed all expected changes, so the next sync may act.",
      tags: ["gone"],
      on: { "expectations.set": { guard: "expectsSomething", target: "outstanding", actions: "begin" } }
    },
    outstanding: {
      description: "Some of the controller's creations or deletions are not yet observed, so it issues no more.",
      on: {
        "expectations.met": { target: "met" },
        "expectations.forgotten": { target: "met" },
        "expectations.expired": { guard: "waitedLong", target: "met" }
      }
    }
  }
})

export const charts = { "controller.sync": sync, "controller.expectations": expectations } as const

/** The owner reference of the object's controller. */
export const controllerOf = (
  { metadata }: { readonly metadata: { readonly ownerReferences?: ReadonlyArray<OwnerReference> } }
): OwnerReference | undefined =>
  metadata.ownerReferences?.find(({ controller }) => controller === true)

const generatedName_max = 58 // MaxGeneratedNameLength; apiserver storage/names/generate.go, v0.36

/** True if the dependent's name may have been generated from its owner's, which the API server truncates. */
export const isNamedAfter = (
  owner: { readonly metadata: { readonly name: string } }, dependent: { readonly metadata: { readonly name: string } }
): boolean => dependent.metadata.name.startsWith(`${owner.metadata.name}-`.slice(0, generatedName_max))

const isMet = (
  { key, operator, values = [] }: NonNullable<LabelSelector["matchExpressions"]>[number],
  labels: Readonly<Record<string, string>>
): boolean => {
  const hasKey = Object.hasOwn(labels, key)
  if (operator === "Exists") return hasKey
  if (operator === "DoesNotExist") return !hasKey
  return (operator === "In") === (hasKey && values.includes(labels[key]!))
}

/** True if the selector is not empty and the object's labels meet all its requirements. */
export const isSelected = ({ matchExpressions = [], matchLabels = {} }: LabelSelector, { metadata }: ApiObject) => {
  const { labels = {} } = metadata
  const equals = Object.entries(matchLabels)
  return equals.length + matchExpressions.length > 0 && equals.every(([key, value]) => labels[key] === value)
    && matchExpressions.every((requirement) => isMet(requirement, labels))
}

/** Invariant 81: exactly one owner reference was added or removed, and nothing else changed. */
export const isOwnersChange = (before: ApiObject, after: ApiObject): boolean => {
  const [had, has] = [before.metadata.ownerReferences ?? [], after.metadata.ownerReferences ?? []]
  const removedOwners = had.filter((owner) => !has.some((other) => equal(owner, other)))
  const addedOwners = has.filter((owner) => !had.some((other) => equal(owner, other)))
  const rest = ({ metadata, ...object }: ApiObject) => {
    const { managedFields: _, ownerReferences: __, resourceVersion: ___, ...others } = metadata
    return { ...object, metadata: others }
  }
  return removedOwners.length + addedOwners.length === 1
    && had.length + addedOwners.length === has.length + removedOwners.length
    && equal(rest(before), rest(after))
}
