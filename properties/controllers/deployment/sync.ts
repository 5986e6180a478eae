/**
 * The informer caches at the start of a sync determine every write of the Deployment controller: how ReplicaSets are
 * created, updated and deleted, and the exact status. The caches may be stale, but held a real state.
 *
 * Exemption: after a rejected write the rest of the sync is not checked, except for the status that reports a failure
 * to create the new ReplicaSet.
 * Source: pkg/controller/deployment/{sync,rolling,recreate,progress}.go, v1.36.
 */
import { controllerOf, isSelected } from "#model/controller.ts"
import type { EventOf, Line } from "#model/events.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import {
  isAnnotated, unscaled, type View, checkChange, checkCreation, checkRemoval
} from "#properties/controllers/deployment/set-writes.ts"
import {
  hasDeadline, mayBeLate, nextStatus, statusAfterFailure, timeOf
} from "#properties/controllers/deployment/next-status.ts"
import type { History } from "#properties/history.ts"
import { always, satisfied, simulatorOnly, type MonitorResult } from "#properties/property.ts"

interface CurrentSync {
  /** The Deployment at the start of the sync. Proportional scaling uses its status. */
  readonly seen: Deployment
  view: View
  /** The revision of the ReplicaSet cache. */
  readonly setsAt: number
  created: ReplicaSet | undefined
  hasAnnotated: boolean
  /** By uid: the spec.replicas that the sync wrote. */
  readonly scaled: Map<string, number>
  /** The reason that creating the ReplicaSet failed. */
  rejection: string | undefined
}
type Wrote = Extract<EventOf<"sync">, { readonly type: "sync.wrote" }>
type Failed = Extract<EventOf<"sync">, { readonly type: "sync.failed" }>

const beginSync = (history: History, actor: string, uid: string): CurrentSync | undefined => {
  const deployment = history.view(actor, "deployments").get(uid)
  const setsAt = history.informers.revision(actor, "replicasets")
  if (deployment === undefined) return undefined
  const sets = history.at(setsAt).replicasets.by("owner", uid)
    .filter((set) => isSelected(deployment.spec.selector, set))
  return { seen: deployment, view: { deployment, sets }, setsAt, created: undefined, hasAnnotated: false,
    scaled: new Map(), rejection: undefined }
}

const isWritten = (deployment: Deployment, update: Pick<Deployment, "metadata" | "status">): boolean =>
  equal(update.status, deployment.status)
    && equal(update.metadata.annotations ?? {}, deployment.metadata.annotations ?? {})

const checkStatus = (sync: CurrentSync, after: Deployment): string | undefined => {
  const { rejection, view: { deployment: before, sets } } = sync
  if (after.metadata.resourceVersion === before.metadata.resourceVersion) return "wrote an unchanged status"
  const time = timeOf(before, after)
  const valid = rejection !== undefined ? [statusAfterFailure(before, rejection, after, time)]
    : [false, ...mayBeLate(before, time) ? [true] : []].map((isLate) => nextStatus(sync.view, sync, time, isLate))
  sync.view = { deployment: after, sets }
  sync.created = undefined
  return valid.some((one) => isWritten(after, one)) ? undefined
    : `wrote status ${JSON.stringify(after.status)}, expected ${JSON.stringify(valid.map(({ status }) => status))}`
}

/** The controller continues with the cached state of a ReplicaSet that it adopts. */
const checkSetWrite = (history: History, sync: CurrentSync, { revision = 0, uid, verb }: Wrote): string | undefined => {
  const { deployment, sets } = sync.view
  if (verb === "delete") return checkRemoval(sync.view, uid, sync.scaled.size > 0)
  const after = history.now.replicasets.written(uid, revision)?.object
  const before = history.at(verb === "patch" ? sync.setsAt : revision - 1).replicasets.get(uid)
  if (after === undefined) return undefined
  if (verb === "create") {
    sync.created = after
    sync.view = { deployment, sets: [...sets, after] }
    return checkCreation({ deployment, sets }, after)
  }
  if (before === undefined) return undefined
  if (verb === "patch") {
    if (controllerOf(after)?.uid === deployment.metadata.uid) sync.view = { deployment, sets: [...sets, before] }
    return undefined
  }
  if (before.spec.replicas === after.spec.replicas) sync.hasAnnotated = true
  else sync.scaled.set(uid, after.spec.replicas)
  return checkChange(sync.view, before, after)
}

const wrote = (history: History, sync: CurrentSync, event: Wrote): MonitorResult => {
  const { name } = sync.view.deployment.metadata
  if (event.resource === "replicasets") {
    const wrong = checkSetWrite(history, sync, event)
    return wrong === undefined ? satisfied
      : `${history.now.replicasets.known(event.uid)?.metadata.name} of ${name} ${wrong}`
  }
  const after = history.now.deployments.written(event.uid, event.revision ?? 0)?.object
  const wrong = after === undefined ? undefined : checkStatus(sync, after)
  return wrong === undefined ? satisfied : `${name} ${wrong}`
}

/** Before any fault, the controller sends only valid requests for existing objects, and never conflicts with itself. */
const checkRejection = (
  history: History, sync: CurrentSync, { reason, resource, uid = "", verb }: Failed
): string | undefined => {
  const { metadata } = sync.view.deployment
  if (!history.faultFree.isSinceStart) return undefined
  if (reason === "Invalid" || reason === "BadRequest") return `sent an invalid write of ${resource}: ${reason}`
  if (verb === "update" && reason === "NotFound" && history.now.replicasets.get(uid) !== undefined) {
    return "got NotFound for a ReplicaSet that exists"
  }
  const isOwn = resource === "deployments" && reason === "Conflict"
    && history.now.deployments.get(metadata.uid)?.metadata.resourceVersion === metadata.resourceVersion
  return isOwn ? "got a Conflict with its own status write" : undefined
}

/**
 * A colliding ReplicaSet belongs to another owner, or its template was edited. The Deployment's own collide only once
 * in 2^32 hashes. Source: getNewReplicaSet in deployment/sync.go, v1.36.
 */
const mayCollide = (history: History, { setsAt, view: { deployment: { metadata } } }: CurrentSync): boolean =>
  [history.now, history.at(setsAt)].some(({ replicasets }) => replicasets.by("namespace", metadata.namespace)
    .some((set) => set.metadata.name.startsWith(`${metadata.name}-`) && (controllerOf(set)?.uid !== metadata.uid
      || !equal(set.spec.template, history.now.replicasets.first(set.metadata.uid)?.object?.spec.template))))

/** The controller reports why the creation failed. If the ReplicaSet exists and is its own, it carries on with it. */
const afterRejection = (history: History, sync: CurrentSync, event: Wrote): MonitorResult => {
  const after = history.now.deployments.written(event.uid, event.revision ?? 0)?.object
  const { metadata: { name }, status: { collisionCount } } = sync.view.deployment
  if (sync.rejection !== "AlreadyExists") return wrote(history, sync, event)
  if (after === undefined || after.status.collisionCount === collisionCount) return undefined
  return history.faultFree.isSinceStart && !mayCollide(history, sync) ? `${name} counted a collision that did not occur`
    : wrote(history, sync, event)
}

/** A failed creation must be reported, unless it was a name collision or the namespace is terminating. */
const unreportedFailure = ({ rejection, view: { deployment } }: CurrentSync): string | undefined => {
  const reason = deployment.status.conditions?.find(({ type }) => type === "Progressing")?.reason
  return rejection === undefined || rejection === "AlreadyExists" || rejection === "NamespaceTerminating"
    || !hasDeadline(deployment) || reason === "ReplicaSetCreateError" ? undefined
    : `failed to create its ReplicaSet (${rejection}) but did not report ReplicaSetCreateError`
}

const checkOmittedWrites = (sync: CurrentSync): string | undefined => {
  const { hasAnnotated, rejection, scaled, seen, view: { deployment, sets } } = sync
  if (rejection !== undefined) return undefined
  if (!hasAnnotated && !isAnnotated(sync.view)) return "did not annotate its new ReplicaSet"
  const unscaledSet = unscaled({ deployment: seen, sets }, scaled)
  if (unscaledSet !== undefined) return `should have scaled ${unscaledSet.metadata.name} but did not`
  const expected = nextStatus(sync.view, sync, timeOf(deployment, deployment), false)
  return isWritten(deployment, expected) ? undefined
    : `ended its sync with status ${JSON.stringify(deployment.status)}, expected ${JSON.stringify(expected.status)}`
}

const monitor = (history: History) => {
  const syncs = new ByActor<CurrentSync>()
  const ofSync = ({ actor, entity, event }: Line, sync: CurrentSync): MonitorResult => {
    switch (event.type) {
      case "sync.failed": {
        if (event.verb === "create") sync.rejection = event.reason
        else if (event.verb !== "delete" || event.reason !== "NotFound") syncs.take(actor, entity)
        const wrong = checkRejection(history, sync, event)
        return wrong === undefined ? undefined : `${sync.view.deployment.metadata.name} ${wrong}`
      }
      case "sync.wrote": {
        if (sync.rejection === undefined) return wrote(history, sync, event)
        syncs.take(actor, entity)
        return afterRejection(history, sync, event)
      }
      case "sync.ended": {
        syncs.take(actor, entity)
        const wrong = event.outcome === "failed" ? unreportedFailure(sync) : checkOmittedWrites(sync)
        return wrong === undefined ? undefined : `${sync.view.deployment.metadata.name} ${wrong}`
      }
      default:
        return undefined
    }
  }
  return (line: Line): MonitorResult => {
    const { actor, entity, event } = line
    if (event.type === "process.crashed" || event.type === "process.stopped") syncs.forget(event.process)
    if (keyIn("deployment", entity) === undefined) return undefined
    const sync = event.type !== "sync.began" ? syncs.get(actor, entity) : beginSync(history, actor, event.uid)
    if (sync === undefined) return undefined
    if (event.type === "sync.began") syncs.set(actor, entity, sync)
    return ofSync(line, sync)
  }
}

export const writesMatchCache = simulatorOnly(always("deployment.writes-match-cache",
  "every write of the Deployment controller is justified by its informer caches", [82], monitor,
  ["sync.", "process.crashed", "process.stopped"], {
    trust: { witnessed: "that the sync failed, which ends the check: a read may have failed, and reads emit no "
      + "events; the state must be correct at quiescence",
      by: ["deployment.rollout-advances", "cluster.deletion-justified"] }
  }))
