/**
 * Scope garbage-collection: an owner is deleted in the foreground, by a collector whose informers lag.
 *
 * States: an object in an informer's cache, a chart of this scope: unlisted, absent, live, waiting, gone (initial:
 * unlisted).
 * Time:   none.
 * Errors: a lost request or response is `failed` with reason "unknown"; a rejected request had already taken effect.
 * Source: pkg/controller/garbagecollector, v1.36.
 *
 * One dependent exists from the start. The other may be created at any time, even after its owner is gone, because its
 * creator has a stale cache too. Each kind has its own informer, so they lag independently. The collector starts when
 * all have listed, and makes a live GET for an owner before it deletes anything. It knows an owner's dependents only
 * from its informers.
 */
import { assign, setup } from "xstate"
import { charts as apiServer } from "#model/api-server.ts"
import { charts } from "#model/controllers/garbage-collector.ts"
import type { At, Channel, Component, EventValue, Labels, Scope } from "#model/cluster/scope.ts"
import { timeOf } from "#model/objects/time.ts"

interface Size {
  readonly crashes: number
  readonly losses: number
}

const dependents = ["early", "late"]
const objects = ["owner", ...dependents]

/** Each object has its own revisions: 1 created, 2 terminating, 3 removed. */
const objectAt = (name: string, revision: number, isMarked: boolean): object => ({
  apiVersion: "v1", kind: "ServiceAccount", metadata: {
    name, namespace: "default", uid: name, resourceVersion: String(revision), creationTimestamp: timeOf(1_000),
    ...isMarked ? { deletionTimestamp: timeOf(2_000), deletionGracePeriodSeconds: 0,
      finalizers: ["foregroundDeletion"] } : {}
  }
})
const change = (type: string, name: string, revision: number, isMarked = false): EventValue => ({
  type, revision, resource: "serviceaccounts", key: `/registry/serviceaccounts/default/${name}`,
  object: objectAt(name, revision, isMarked), previous: objectAt(name, revision - 1, false)
})
const created = (name: string): EventValue => change("object.created", name, 1)
const removed = (name: string): EventValue => change("object.deleted", name, 3, name === "owner")

const copy = setup({
  types: { context: {} as { readonly as: string }, events: {} as { type: "copy.showed"; as: string } },
  actions: { show: assign({ as: ({ event }) => event.as }) }
}).createMachine({
  context: { as: "unlisted" },
  initial: "there",
  states: { there: { description: "Holds a possibly stale version of the object.",
    on: { "copy.showed": { actions: "show" } } } }
})
const showed = (as: string): EventValue => ({ type: "copy.showed", as })
const observedState = (at: At, name: string): string => at(`copy of ${name}`).context.as
const hasListed = (at: At): boolean => objects.every((name) => observedState(at, name) !== "unlisted")
const isIdle = (at: At, name: string): boolean =>
  at.underWay(`requests for ${name}`) === 0 && at.underWay(`answers for ${name}`) === 0

const owner: Component = {
  chart: apiServer["api-server.object"], entity: "owner", begins: [created("owner")],
  does: ({ state }) => state === "live" ? [{ event: change("object.updated", "owner", 2, true), fair: false }] : []
}
const dependent = (name: string): Component => ({
  chart: apiServer["api-server.object"], entity: name, ...name === "early" ? { begins: [created(name)] } : {},
  does: ({ state }) => state === "absent" ? [{ event: created(name), fair: false }] : []
})

const release: Component = {
  chart: charts["garbage-collector.release"], entity: "owner",
  does: ({ state }) => state === "held" ? [{
    event: { type: "garbageRelease.began", dependents: 0 },
    if: (at) => hasListed(at) && observedState(at, "owner") === "waiting"
      && dependents.every((name) => observedState(at, name) !== "live")
  }] : [{ event: { type: "garbageRelease.failed", reason: "unknown" }, if: (at) => isIdle(at, "owner") }]
}
/** The collector's attempt to delete a dependent, by what a live GET of its owner finds. */
const attempt = (name: string): Component => ({
  chart: charts["garbage-collector.dependent"], entity: name,
  does: ({ state }) => {
    const judged = (found: "removed" | "terminating") => ({
      event: { type: "garbage.judged", solid: 0, dangling: Number(found === "removed"),
        waiting: Number(found === "terminating"), dependents: 0 },
      if: (at: At) => hasListed(at) && observedState(at, name) === "live" && observedState(at, "owner") !== "live"
        && at("owner").state === found
    })
    return state === "kept" ? [judged("removed"), judged("terminating")]
      : [{ event: { type: "garbage.failed", reason: "unknown" }, if: (at: At) => isIdle(at, name) }]
  }
})

const channelsOf = (name: string): Readonly<Record<string, Channel>> => {
  const isOwner = name === "owner"
  const collector = isOwner ? "release" : `attempt at ${name}`
  const completion = isOwner ? { type: "garbageRelease.ended" } : { type: "garbage.deleted", policy: "Background" }
  return {
    [`watch of ${name}`]: { from: name, to: `copy of ${name}`, kind: "stream", capacity: 4, sends: {
      "object.created": () => showed("live"), "object.updated": () => showed("waiting"),
      "object.deleted": () => showed("gone") } },
    [`requests for ${name}`]: { from: collector, to: name, kind: "datagram", lossy: true, capacity: 2,
      sends: { [isOwner ? "garbageRelease.began" : "garbage.judged"]: () => removed(name) },
      refused: { through: `answers for ${name}`, with: () => completion } },
    [`answers for ${name}`]: { from: name, to: collector, kind: "stream", lossy: true, capacity: 2,
      sends: { "object.deleted": () => completion } }
  }
}

/** The cached state after an initial list, by the committed state. */
const listed: Readonly<Record<string, string>> = { absent: "absent", live: "live", terminating: "waiting",
  removed: "absent" }

const labels: Labels = {
  "no dependent of a live owner is collected":
    { id: "garbage-collection.live-owner-respected", says: "no dependent of a live owner is garbage-collected" },
  "an owner goes after a dependent that was there before": {
    id: "garbage-collection.foreground-waits-for-dependent",
    says: "an owner in foreground deletion is removed after a dependent that existed before the deletion"
  },
  "an owner goes before a dependent that came late": {
    id: "garbage-collection.late-dependent-outlives-owner",
    says: "an owner is removed before a dependent that was created late"
  },
  "an owner that is deleted in the foreground goes": {
    id: "garbage-collection.foreground-owner-removed",
    says: "an owner in foreground deletion is eventually removed"
  },
  "a dependent whose owner is gone is collected": {
    id: "garbage-collection.dependent-collected",
    says: "a dependent whose owner was removed is eventually garbage-collected"
  }
}

export const garbageCollection = ({ crashes, losses }: Size): Scope => ({
  name: "garbage-collection",
  says: "an owner deleted in the foreground, two dependents, a collector that is late, crashes and loses messages",
  components: {
    owner, release,
    ...Object.fromEntries(dependents.flatMap((name) =>
      [[name, dependent(name)], [`attempt at ${name}`, attempt(name)]])),
    ...Object.fromEntries(objects.map((name) => [`copy of ${name}`,
      { chart: copy, begins: [showed(name === "late" ? "absent" : "live")] }]))
  },
  channels: Object.assign({}, ...objects.map(channelsOf)),
  faults: { losses, crashes: { collector: { times: crashes,
    of: ["release", ...dependents.map((name) => `attempt at ${name}`), ...objects.map((name) => `copy of ${name}`)],
    then: (at) => objects.map((name) =>
      ({ through: `watch of ${name}`, message: showed(listed[at(name).state as string]!) })) } } },
  labels,
  always: {
    "no dependent of a live owner is collected": (at) =>
      at("owner").state !== "live" || dependents.every((name) => at(name).state !== "removed"),
    "an owner goes after a dependent that was there before": (at) =>
      at("owner").state !== "removed" || at("early").state === "removed"
  },
  sometimes: {
    "an owner goes before a dependent that came late": (at) =>
      at("owner").state === "removed" && at("late").state === "live"
  },
  leadsTo: {
    "an owner that is deleted in the foreground goes": {
      from: (at) => at("owner").state === "terminating", to: (at) => at("owner").state === "removed" },
    "a dependent whose owner is gone is collected": {
      from: (at) => at("owner").state === "removed" && at("late").state === "live",
      to: (at) => at("late").state === "removed" }
  }
})
