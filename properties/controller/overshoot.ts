/**
 * Invariant 80, checked on committed objects: a creation never raises the number of active dependents above the desired
 * number. That number may have been lowered while creations were in flight, so the limit is its highest recent value,
 * or the value in a controller's cache, however stale.
 */
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, kinds } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { createdAt_ms } from "#model/objects/time.ts"
import { ByActor } from "#properties/by-actor.ts"
import type { dependentCounts } from "#properties/controller/dependent-counts.ts"
import { type Controller, keyIn, objectsOf, ownerIn, ownerOf } from "#properties/controller/description.ts"
import { recentStates, recentStatesByName } from "#properties/controller/recent.ts"
import { caughtUp_ms, slack_ms } from "#properties/history/bounds.ts"
import { externalActor } from "#properties/history/clients.ts"
import type { View } from "#properties/history/versioned.ts"
import type { History } from "#properties/history.ts"
import { always, type Exemption, satisfied, needing, type Property, type MonitorResult } from "#properties/property.ts"

/** A new leader starts from a consistent list, so it can miss only the old leader's in-flight writes. */
const takeOver_ms = requestTimeout_ms + slack_ms

const leaderChange: Exemption = { name: "leader-change" }
/** A paused leader has resumed and may not have noticed yet that it lost the Lease. */
const resumedLeader: Exemption = { name: "resumed-leader" }
/** The API server accepted the request so long ago that its client has timed out. */
const slowCommit: Exemption = { name: "slow-commit" }
/** A creation was in flight when its process exited. A paused API server may still accept it. */
const lateCreation: Exemption = { name: "late-creation" }
/** The controller cannot know whether an earlier creation has succeeded. */
const unknownOutcome: Exemption = { name: "unknown-outcome" }

/** Why the controller's count of one key's dependents may be too low until its informer has caught up. */
const miscounted = ({ event }: Line): Exemption | undefined => {
  if (event.type === "expectations.expired") return { name: "expectations-expired" }
  if (event.type === "sync.wrote") return event.verb === "patch" ? { name: "adoption" } : undefined
  return event.type === "sync.failed" && event.verb === "create" && event.reason === "unknown"
    ? unknownOutcome : undefined
}

/** Counts creations without a response, by process and owner. After the process exits, by owner alone. */
class InFlight {
  /** By process and key: the owner in the latest sync. */
  readonly #owners = new ByActor<string>()
  readonly #sent = new ByActor<number>()
  readonly #late = new Map<string, number>()

  /** Processes a sync event for the key. `isByUid` is true if dependents refer to their owner by uid, not by key. */
  onEvent({ actor, event }: Line, key: string, isByUid: boolean): void {
    if (event.type === "sync.began") this.#owners.set(actor, key, isByUid ? event.uid : key)
    else if (event.type === "sync.batchStarted") this.#add(actor, key, event.size)
    else if ("verb" in event && event.verb === "create") this.#add(actor, key, -1)
  }
  #add(process: string, key: string, count: number): void {
    const owner = this.#owners.get(process, key) ?? key
    this.#sent.set(process, owner, (this.#sent.get(process, owner) ?? 0) + count)
  }
  ended(process: string): void {
    for (const [owner, count] of this.#sent.of(process)) this.#late.set(owner, (this.#late.get(owner) ?? 0) + count)
    this.#sent.forget(process)
    this.#owners.forget(process)
  }
  /** Consumes one creation that was in flight when its process exited. Returns false if there is none. */
  takeLate(owner: string): boolean {
    const late = this.#late.get(owner) ?? 0
    if (late > 0) this.#late.set(owner, late - 1)
    return late > 0
  }
}

const monitor = (controller: Controller, Counted: ReturnType<typeof dependentCounts>) => (history: History) => {
  const { of, owns, queue, wants } = controller
  const counted = history.part(Counted)
  const owners = objectsOf(history.now, of)
  const inFlight = new InFlight()
  const leaders = new Set<string>()
  let resumed_ms = -Infinity
  const doubts = new Map<string, { readonly exemption: Exemption; readonly at_ms: number }>()
  /** By request of an external controller: when it ended without a definite response. */
  const unanswered_ms = new Map<string, number>()

  const limitOf = (identity: string, at_ms: number): number => Math.max(0, ...[
    ...(controller.ownerOf === undefined ? recentStates : recentStatesByName)(owners, identity, at_ms, caughtUp_ms),
    ...[...leaders].map((leader) => ownerIn(controller, history.view(leader, of) as View<ApiObject>, identity))
  ].map((owner) => owner === undefined ? 0 : wants(owner)))

  const exemptionOf = (created: ApiObject, identity: string, key: string, at_ms: number): Exemption | undefined => {
    // The first leader has no predecessor whose writes may still arrive.
    const { predecessors = 0, since_ms = 0 } = history.holders.of("kube-controller-manager", at_ms) ?? {}
    if (predecessors > 0 && at_ms - since_ms < takeOver_ms) return leaderChange
    if (at_ms - resumed_ms < takeOver_ms) return resumedLeader
    if (at_ms + history.epoch_ms - createdAt_ms(created.metadata) > requestTimeout_ms) return slowCommit
    const doubt = doubts.get(key)
    if (doubt !== undefined && at_ms - doubt.at_ms < caughtUp_ms) return doubt.exemption
    return inFlight.takeLate(identity) ? lateCreation : undefined
  }

  /** An external controller reports no syncs. Its requests and possible views show the same causes. */
  const externalResultOf = (line: Line, owner: ApiObject, active: number): MonitorResult => {
    const requests = history.requests.of(line).filter(({ actor }) => actor === externalActor)
    if (requests.length === 0) return undefined
    const states = history.views.of(line).versions(of, keyOf(owner))
    if (states.some((state) => state !== undefined && active <= wants(state))) return satisfied
    const isInDoubt = requests.some(({ entity }) => line.at_ms - (unanswered_ms.get(entity) ?? -Infinity) < caughtUp_ms)
    return isInDoubt ? unknownOutcome : undefined
  }

  return (line: Line): MonitorResult => {
    const { actor, at_ms, entity, event } = line
    if (event.type === "request.outcomeUnknown" && actor === externalActor) unanswered_ms.set(entity, at_ms)
    const key = keyIn(queue, entity)
    if (key !== undefined) {
      inFlight.onEvent(line, key, controller.ownerOf === undefined)
      const exemption = miscounted(line)
      if (exemption !== undefined) doubts.set(key, { exemption, at_ms })
    } else if (event.type === "controllerManager.led") leaders.add(actor)
    else if (event.type === "process.resumed" && leaders.has(event.process)) resumed_ms = at_ms
    else if (event.type === "process.crashed" || event.type === "process.stopped") {
      leaders.delete(event.process)
      inFlight.ended(event.process)
    }
    if (event.type !== "object.created" || event.resource !== owns) return undefined
    const created = event.object as ApiObject
    const identity = ownerOf(controller, created)
    // The dependents of a deleted owner are the garbage collector's concern.
    const owner = identity === undefined ? undefined : ownerIn(controller, owners, identity)
    if (owner === undefined) return undefined
    const { active } = counted.of(owner)
    const most = active <= wants(owner) ? active : limitOf(identity!, at_ms)
    return active <= most ? satisfied : exemptionOf(created, identity!, keyOf(owner), at_ms)
      ?? externalResultOf(line, owner, active)
      ?? `${created.kind} ${keyOf(created)} is dependent ${active} of ${keyOf(owner)}, expected at most ${most}`
  }
}

export const noExcessCreations = (controller: Controller, Counted: ReturnType<typeof dependentCounts>): Property => {
  const { component, name, of, owns } = controller
  return needing([of, owns, "leases", "times"], always(`${component}.no-excess-creations`,
    `the controller never creates more ${kinds[owns].kind}s for ${name} than desired`, [80],
    monitor(controller, Counted),
    [`${owns}.created`, "controllerManager.led", "sync.began", "sync.batchStarted", "sync.failed", "sync.wrote",
      "expectations.expired", "request.outcomeUnknown", "process.resumed", "process.crashed", "process.stopped"], {
      trust: { taken: "an unknown outcome, an adoption, a batch in flight, expired expectations: compared with its "
        + "client and its charts" }
    }))
}
