/**
 * Properties common to all controllers. `controllerProperties` instantiates more for each controller's own objects:
 * eventually stable reconciliation, no endless writes, no excess creations from one cache view, valid owners, and a
 * correct status at quiescence.
 */
import { kinds, type Resource } from "#model/kinds.ts"
import { saysSomethingNew } from "#properties/cluster/idle-writes.ts"
import { claimsWhatItSaw, heardByAdoptions } from "#properties/controller/adoptions.ts"
import { asksAtOnce, expectsFirst } from "#properties/controller/batches.ts"
import { actsSoon, adoptsOrphans, comesToItsNumber, isTrueAtRest } from "#properties/controller/converge.ts"
import { forgetsOnlyTheGone, heardByForgetting } from "#properties/controller/expectations-deleted.ts"
import { heardByLowered, lowersWhatFailed } from "#properties/controller/expectations-lowered.ts"
import { neverOvershoots } from "#properties/controller/overshoot.ts"
import {
  adoptsWhatCounts, changesOneOwner, livesWithTheLiving, movesByItsController, oneController
} from "#properties/controller/owners.ts"
import { keyIn, type Controller } from "#properties/controller/description.ts"
import { heardBySight, writesByItsSight } from "#properties/controller/writes-match-cache.ts"
import { failsForAReason, forgetsTheGone, looksForAReason, triesAgain } from "#properties/controller/syncs.ts"
import { after, said } from "#properties/order.ts"
import { alsoReading, always, eventually, leadsTo, needing, type Property, sometimes } from "#properties/property.ts"
import { heardByUnseen } from "#properties/controller/unseen.ts"
import { heardByWaiting } from "#properties/controller/waiting.ts"

const ends = ["process.crashed", "process.stopped"]

export const properties: ReadonlyArray<Property> = [
  always("controller.failed-sync-retried", "a controller retries a sync exactly when it failed", [107], triesAgain,
    ["key.taken", "key.done", "retry.postponed", "sync.began", "sync.stale", "sync.ended", "garbageOwner.", ...ends]),
  always("controller.sync-failure-justified",
    "before any fault, a sync fails only if one of its writes failed or its object changed", [107], failsForAReason,
    ["fault.injected", "object.updated", "object.deleted", "sync.began", "sync.planned", "sync.failed", "sync.ended"]),
  after({ id: "controller.writes-only-for-taken-key",
    says: "a controller writes only for a key that one of its workers holds", first: said("key.taken"),
    until: said("key.done"),
    second: { ...said("sync.began"), ...said("sync.stale"), ...said("sync.planned"), ...said("sync.wrote"),
      ...said("sync.failed"), ...said("expectations.set") } }),
  always("controller.batch-sent-concurrently", "a controller sends the requests of one batch concurrently",
    [], asksAtOnce, ["sync.", "request.sent", "request.postponed", "run.started", "process.paused", ...ends]),
  always("controller.expectations-set-before-write",
    "a controller sets its expectations after planning a batch and before sending it", [80], expectsFirst,
    ["sync.", "expectations.", ...ends]),
  always("controller.adoption-targets-observed-object",
    "an adoption or release affects only the object whose UID the controller observed", [81], claimsWhatItSaw,
    heardByAdoptions),
  sometimes("controller.sync-waited-for-cache",
    "a sync is postponed until the informers have observed the controller's earlier writes",
    () => () => true, ["sync.stale"]),
  sometimes("controller.write-observed-before-response",
    "a controller observes its own write before it receives the response", () => {
      const begun = new Set<string>()
      return ({ actor, entity, event }) => {
        if (event.type === "sync.began") begun.add(`${actor} ${entity}`)
        else if (event.type === "sync.ended") begun.delete(`${actor} ${entity}`)
        return event.type === "expectations.met" && begun.has(`${actor} ${entity}`)
      }
    }, ["sync.began", "sync.ended", "expectations.met"])
]

const owning = <R extends Resource, W extends Resource>(ruled: Controller<R, W>): ReadonlyArray<Property> => {
  const { component, name, of, owns } = ruled
  const owned = kinds[owns].kind
  const changes = [`${of}.`, `${owns}.`]
  return [
    always(`${component}.single-controller`, `a ${owned} has at most one controller`, [81], oneController(owns),
      [`${owns}.`]),
    needing([of, owns, "times"], always(`${component}.owner-exists`,
      `a ${owned} is created for or adopted by ${name} only if that owner exists`, [81], livesWithTheLiving(ruled),
      changes)),
    needing([owns, "times"], always(`${component}.inactive-not-adopted`,
      `${name} does not adopt an inactive ${owned}`, [81], adoptsWhatCounts(ruled), [`${owns}.`])),
    always(`${component}.other-owners-preserved`,
      `when ${name} adopts or releases a ${owned}, the ${owned}'s other ownerReferences are unchanged`, [81],
      changesOneOwner(ruled), changes),
    leadsTo(`${component}.ownership-changed-by-controller`,
      `every adoption or release of a ${owned} by ${name} is a write that its controller reports`, [81],
      movesByItsController(ruled), ["object.updated", "sync.wrote", "request.outcomeUnknown", ...ends]),
    needing([of, owns, "times"], leadsTo(`${component}.orphan-adopted`,
      `a ${owned} without a controller is eventually adopted if ${name} selects it`, [81], adoptsOrphans(ruled),
      [...changes, ...heardByWaiting])),
    always(`${component}.expectations-kept-until-deletion`,
      `the expectations of ${name} are deleted only after it is deleted`, [], forgetsOnlyTheGone(ruled),
      heardByForgetting(of)),
    always(`${component}.expectations-lowered-correctly`,
      `the expectations of ${name} are lowered by failed writes and by changes that its informer observes`, [80],
      lowersWhatFailed(ruled), heardByLowered),
    leadsTo(`${component}.expectations-deleted`, `the expectations of ${name} that was deleted are eventually deleted`,
      [], forgetsTheGone(ruled), ["object.deleted", "expectations.", ...ends])
  ]
}

const reached = ({ component, owns, ownerOf, queue }: Controller<never, never>): ReadonlyArray<Property> => {
  const write = (claim: string, does: string, type: "sync.wrote" | "sync.failed", verb: string): Property =>
    sometimes(`${component}.${claim}`, `the ${queue} controller ${does} a ${kinds[owns as Resource].kind}`,
      () => ({ entity, event }) => event.type === type && event.verb === verb && keyIn(queue, entity) !== undefined,
      [type])
  return [
    write("dependent-created", "creates", "sync.wrote", "create"),
    write("creation-failed", "fails to create", "sync.failed", "create"),
    ...ownerOf !== undefined ? [] : [
      write("dependent-deleted", "deletes", "sync.wrote", "delete"),
      write("adopted-or-released", "adopts or releases", "sync.wrote", "patch")
    ]
  ]
}

export const controllerProperties = <R extends Resource, W extends Resource>(
  ruled: Controller<R, W>
): ReadonlyArray<Property> => {
  const { component, name, of, owns } = ruled
  const owned = `${kinds[owns].kind}s`
  const changes = [`${of}.`, `${owns}.`]
  const hasStatus = ruled.status.length > 0
  const unseen = ruled.isForgetful === true ? heardByUnseen : []
  const andStatus = hasStatus ? " and a correct status" : ""
  return [
    // A wait that the controller reports only postpones its deadline.
    needing([of, owns, "times"], leadsTo(`${component}.desired-count-reached`,
      `${name} eventually has its desired number of ${owned}`, [79], comesToItsNumber(ruled),
      [...changes, ...unseen, ...heardByWaiting])),
    needing([of, owns, "times"], alsoReading(["pods"], eventually(`${component}.converges`,
      `at quiescence ${name} has its desired number of ${owned}${andStatus}`, [79], isTrueAtRest(ruled),
      ["object.", ...unseen]))),
    needing([of, owns, "faults", "times"], always(`${component}.converges-promptly`,
      `while no fault is active, ${name} has its desired number of ${owned}${andStatus} within 10 s`, [79],
      actsSoon(ruled), ["object."])),
    // For an external controller, the only exemption is a change of the lease holder.
    needing([of, owns, "leases", "times"], always(`${component}.no-excess-creations`,
      `the controller never creates more ${owned} for ${name} than desired`, [80], neverOvershoots(ruled),
      [...changes, "controllerManager.led", "sync.began", "sync.batchStarted", "sync.failed",
        "sync.wrote", "expectations.expired", "process.resumed", "reflector.listed", "reflector.reported", ...ends])),
    always(`${component}.writes-match-cache`,
      `every write in a sync of ${name} is justified by the controller's informer caches`, [79, 80, 81],
      writesByItsSight(ruled), heardBySight),
    always(`${component}.no-spurious-sync`,
      `before any fault, ${name} is synced only after it or one of its ${owned} changed`, [107],
      looksForAReason(ruled), ["fault.injected", ...changes, "key.added", "retry.postponed", "sync.ended",
        "expectations.", "controllerManager.controllerStarted"]),
    ...hasStatus ? [always(`${component}.no-redundant-status-write`,
      `the controller writes the status of ${name} only to change it`, [],
      saysSomethingNew("kube-controller-manager", of), ["write.", "request.", "process."])] : [],
    ...ruled.ownerOf === undefined ? owning(ruled) : [],
    ...reached(ruled as never)
  ]
}
