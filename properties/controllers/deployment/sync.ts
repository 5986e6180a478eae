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
  isNoted, unscaled, type View, wrongChange, wrongCreation, wrongRemoval
} from "#properties/controllers/deployment/set-writes.ts"
import { mayBeLate, measures, nextRefused, nextTold, timeOf } from "#properties/controllers/deployment/next-status.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

interface Open {
  /** The Deployment at the start of the sync. Proportional scaling uses its status. */
  readonly seen: Deployment
  view: View
  /** The revision of the ReplicaSet cache. */
  readonly setsAt: number
  made: ReplicaSet | undefined
  hasNoted: boolean
  /** By uid: the spec.replicas that the sync wrote. */
  readonly scaled: Map<string, number>
  /** The reason that creating the ReplicaSet failed. */
  refusal: string | undefined
}
type Wrote = Extract<EventOf<"sync">, { readonly type: "sync.wrote" }>
type Failed = Extract<EventOf<"sync">, { readonly type: "sync.failed" }>

const opened = (history: History, uid: string, deploymentsAt: number, setsAt: number): Open | undefined => {
  const deployment = history.at(deploymentsAt).deployments.get(uid)
  if (deployment === undefined) return undefined
  const sets = history.at(setsAt).replicasets.by("owner", uid)
    .filter((set) => isSelected(deployment.spec.selector, set))
  return { seen: deployment, view: { deployment, sets }, setsAt, made: undefined, hasNoted: false, scaled: new Map(),
    refusal: undefined }
}

const isTold = (deployment: Deployment, told: Pick<Deployment, "metadata" | "status">): boolean =>
  equal(told.status, deployment.status) && equal(told.metadata.annotations ?? {}, deployment.metadata.annotations ?? {})

const wrongStatus = (open: Open, after: Deployment): string | undefined => {
  const { refusal, view: { deployment: before, sets } } = open
  if (after.metadata.resourceVersion === before.metadata.resourceVersion) return "wrote an unchanged status"
  const time = timeOf(before, after)
  const lawful = refusal !== undefined ? [nextRefused(before, refusal, after, time)]
    : [false, ...mayBeLate(before, time) ? [true] : []].map((isLate) => nextTold(open.view, open, time, isLate))
  open.view = { deployment: after, sets }
  open.made = undefined
  return lawful.some((one) => isTold(after, one)) ? undefined
    : `wrote status ${JSON.stringify(after.status)}, expected ${JSON.stringify(lawful.map(({ status }) => status))}`
}

/** The controller continues with the cached state of a ReplicaSet that it adopts. */
const wrongSet = (history: History, open: Open, { revision = 0, uid, verb }: Wrote): string | undefined => {
  const { deployment, sets } = open.view
  if (verb === "delete") return wrongRemoval(open.view, uid, open.scaled.size > 0)
  const after = history.now.replicasets.written(uid, revision)?.object
  const before = history.at(verb === "patch" ? open.setsAt : revision - 1).replicasets.get(uid)
  if (after === undefined) return undefined
  if (verb === "create") {
    open.made = after
    open.view = { deployment, sets: [...sets, after] }
    return wrongCreation({ deployment, sets }, after)
  }
  if (before === undefined) return undefined
  if (verb === "patch") {
    if (controllerOf(after)?.uid === deployment.metadata.uid) open.view = { deployment, sets: [...sets, before] }
    return undefined
  }
  if (before.spec.replicas === after.spec.replicas) open.hasNoted = true
  else open.scaled.set(uid, after.spec.replicas)
  return wrongChange(open.view, before, after)
}

const wrote = (history: History, open: Open, event: Wrote): Said => {
  const { name } = open.view.deployment.metadata
  if (event.resource === "replicasets") {
    const wrong = wrongSet(history, open, event)
    return wrong === undefined ? kept : `${history.now.replicasets.known(event.uid)?.metadata.name} of ${name} ${wrong}`
  }
  const after = history.now.deployments.written(event.uid, event.revision ?? 0)?.object
  const wrong = after === undefined ? undefined : wrongStatus(open, after)
  return wrong === undefined ? kept : `${name} ${wrong}`
}

/** Before any fault, the controller sends only valid requests for existing objects, and never conflicts with itself. */
const wrongRefusal = (
  history: History, open: Open, { reason, resource, uid = "", verb }: Failed
): string | undefined => {
  const { metadata } = open.view.deployment
  if (!history.calm.isUntouched) return undefined
  if (reason === "Invalid" || reason === "BadRequest") return `sent an invalid write of ${resource}: ${reason}`
  if (verb === "update" && reason === "NotFound" && history.now.replicasets.get(uid) !== undefined) {
    return "got NotFound for a ReplicaSet that exists"
  }
  const isOwn = resource === "deployments" && reason === "Conflict"
    && history.now.deployments.get(metadata.uid)?.metadata.resourceVersion === metadata.resourceVersion
  return isOwn ? "got a Conflict with its own status write" : undefined
}

/** A colliding ReplicaSet belongs to another owner. The Deployment's own collide only once in 2^32 hashes. */
const isInTheWay = (history: History, { setsAt, view: { deployment: { metadata } } }: Open): boolean =>
  [history.now, history.at(setsAt)].some(({ replicasets }) => replicasets.by("namespace", metadata.namespace)
    .some((set) => set.metadata.name.startsWith(`${metadata.name}-`) && controllerOf(set)?.uid !== metadata.uid))

/** The controller reports why the creation failed. If the ReplicaSet exists and is its own, it carries on with it. */
const refused = (history: History, open: Open, event: Wrote): Said => {
  const after = history.now.deployments.written(event.uid, event.revision ?? 0)?.object
  const { metadata: { name }, status: { collisionCount } } = open.view.deployment
  if (open.refusal !== "AlreadyExists") return wrote(history, open, event)
  if (after === undefined || after.status.collisionCount === collisionCount) return undefined
  return history.calm.isUntouched && !isInTheWay(history, open) ? `${name} counted a collision that did not occur`
    : wrote(history, open, event)
}

/** A failed creation must be reported, unless it was a name collision or the namespace is terminating. */
const silent = ({ refusal, view: { deployment } }: Open): string | undefined => {
  const reason = deployment.status.conditions?.find(({ type }) => type === "Progressing")?.reason
  return refusal === undefined || refusal === "AlreadyExists" || refusal === "NamespaceTerminating"
    || !measures(deployment) || reason === "ReplicaSetCreateError" ? undefined
    : `failed to create its ReplicaSet (${refusal}) but did not report ReplicaSetCreateError`
}

const unsaid = (open: Open): string | undefined => {
  const { hasNoted, refusal, scaled, seen, view: { deployment, sets } } = open
  if (refusal !== undefined) return undefined
  if (!hasNoted && !isNoted(open.view)) return "did not annotate its new ReplicaSet"
  const unlike = unscaled({ deployment: seen, sets }, scaled)
  if (unlike !== undefined) return `should have scaled ${unlike.metadata.name} but did not`
  const left = nextTold(open.view, open, timeOf(deployment, deployment), false)
  return isTold(deployment, left) ? undefined
    : `ended its sync with status ${JSON.stringify(deployment.status)}, expected ${JSON.stringify(left.status)}`
}

export const heardBySight = ["sync.", "reflector.listed", "reflector.reported", "process.crashed", "process.stopped"]

export const writesByItsSight = (history: History) => {
  const shown = new ByActor<number>()
  const syncs = new ByActor<Open>()
  const ofSync = ({ actor, entity, event }: Line, open: Open): Said => {
    switch (event.type) {
      case "sync.failed": {
        if (event.verb === "create") open.refusal = event.reason
        else if (event.verb !== "delete" || event.reason !== "NotFound") syncs.take(actor, entity)
        const wrong = wrongRefusal(history, open, event)
        return wrong === undefined ? undefined : `${open.view.deployment.metadata.name} ${wrong}`
      }
      case "sync.wrote": {
        if (open.refusal === undefined) return wrote(history, open, event)
        syncs.take(actor, entity)
        return refused(history, open, event)
      }
      case "sync.ended": {
        syncs.take(actor, entity)
        const wrong = event.outcome === "failed" ? silent(open) : unsaid(open)
        return wrong === undefined ? undefined : `${open.view.deployment.metadata.name} ${wrong}`
      }
      default:
        return undefined
    }
  }
  return (line: Line): Said => {
    const { actor, entity, event } = line
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        for (const all of [shown, syncs]) all.forget(event.process)
        return undefined
      case "reflector.listed":
      case "reflector.reported":
        if (entity === "deployments" || entity === "replicasets") shown.set(actor, entity, event.resourceVersion)
        return undefined
    }
    if (keyIn("deployment", entity) === undefined) return undefined
    const open = event.type !== "sync.began" ? syncs.get(actor, entity)
      : opened(history, event.uid, shown.get(actor, "deployments") ?? 0, shown.get(actor, "replicasets") ?? 0)
    if (open === undefined) return undefined
    if (event.type === "sync.began") syncs.set(actor, entity, open)
    return ofSync(line, open)
  }
}
