/** The Deployment controller as the checks see it. */
import { controllerOf } from "#model/controller.ts"
import { specification } from "#model/controllers/deployment/decision.ts"
import {
  annotationOf,
  isOf,
  isRolling,
  newSetOf,
  revisionOf,
  revisionTextOf,
  type Sets
} from "#model/controllers/deployment/sets.ts"
import { isOnlyScaled } from "#model/controllers/deployment/sizes.ts"
import { newReasonOf, progressOf } from "#model/controllers/deployment/status.ts"
import { type View, viewIn, type Write } from "#model/controllers/deployment/view.ts"
import { keyOf } from "#model/kinds.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isOver } from "#model/pod/phase.ts"
import { beginsDeletion, deletionBy, namesakeOfOrphan } from "#properties/kubernetes/controller/decisions.ts"
import type { History } from "#properties/framework/history.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { mayHaveEnded, obstacleBehind } from "#properties/framework/obstacles.ts"
import type { Exemption } from "#properties/framework/property.ts"
import { cachedComponent, type Commit, type Origin } from "#properties/framework/specification/cached.ts"
import { recordingEnded } from "#properties/framework/specification/checks.ts"
import type { Component } from "#properties/framework/specification/component.ts"
import type { Failure } from "#properties/framework/specification/failure.ts"

const ownerKeyOf = (set: ReplicaSet): string | undefined => {
  const owner = controllerOf(set)
  return owner?.kind === "Deployment" ? `${set.metadata.namespace}/${owner.name}` : undefined
}

/** Without facts about the sync, a status is trusted for the outcome that it reports. */
const creationOf = (deployment: Deployment, { history, sync, write }: Origin<Write>): View["creation"] => {
  if (sync === undefined) {
    if (write?.type !== "status.written") return "none"
    if (write.before.status.collisionCount !== write.after.status.collisionCount) return "collided"
    if (newReasonOf(write) === "ReplicaSetCreateError") return "failed"
    if (newReasonOf(write) === "NewReplicaSetCreated") return "succeeded"
    const isRevised = revisionTextOf(write.before) !== revisionTextOf(write.after)
    return isRevised && progressOf(write.after) === undefined ? "existed" : "none"
  }
  const request = sync.requests.find(({ event }) => event.verb === "create")
  if (request === undefined) return sync.hasUnreached ? "failed" : "none"
  const { code = 500 } = request.response ?? {}
  if (code !== 409) return code < 300 ? "succeeded" : "failed"
  const isForeign = (set: ReplicaSet): boolean =>
    controllerOf(set)?.uid !== deployment.metadata.uid || !isOf(deployment, set)
  const namesakes = [...history.now.replicasets.history(request.event.key)]
  return namesakes.some(({ object }) => object !== undefined && isForeign(object)) ? "collided" : "existed"
}

const sizeOf = (set: ReplicaSet): string =>
  [set.spec.replicas, annotationOf(set, "desired-replicas"), annotationOf(set, "max-replicas")].join()

/** The ReplicaSets that another commit than the one being checked has scaled or deleted since they were cached. */
const resizedIn = (sets: Sets, { history, line }: Origin<Write>): ReadonlyArray<string> => {
  const isResized = (set: ReplicaSet): boolean =>
    history.now.replicasets.versions(set.metadata.uid).some(({ object, revision, seq }) => {
      const isLater = revision > Number(set.metadata.resourceVersion) && seq !== line?.seq
      return isLater && (object === undefined || sizeOf(object) !== sizeOf(set))
    })
  return sets.filter(isResized).map(({ metadata }) => metadata.uid)
}

const viewOf = (caches: Stored, cached: Deployment, origin: Origin<Write>): View => {
  const { earlier, sync, write } = origin
  const reported = earlier.findLast((other) => other.type === "status.written")?.after ?? cached
  const deployment = sync === undefined && write?.type === "status.written" ? write.before : reported
  const view = { ...viewIn(caches, deployment), creation: creationOf(deployment, origin) }
  // After a rollout's scaling, a later view gives the same status. After any other, a later view is in another state.
  const followsScaling = sync === undefined && write?.type === "status.written" && isOnlyScaled(deployment, view.sets)
  return write?.type === "set.scaled" || followsScaling ? { ...view, resized: resizedIn(view.sets, origin) } : view
}

/** A sync goes on without an orphan that is gone, and with the ReplicaSet that its creation has made or found. */
function* variantsOf(view: View, caches: Stored, { history, sync, write }: Origin<Write>): Generator<View> {
  const { replicasets } = history.now
  const { deployment } = view
  const left = view.sets.filter((set) => controllerOf(set) || replicasets.get(set.metadata.uid))
  const bases: ReadonlyArray<Sets> = left.length < view.sets.length ? [view.sets, left] : [view.sets]
  for (const sets of bases) {
    if (sets !== view.sets) yield { ...view, sets }
    if (write?.type === "set.created" || newSetOf(deployment, sets) !== undefined) continue
    if (sync?.requests.every(({ event }) => event.verb !== "create")) continue
    const known = new Set(sets.map(({ metadata }) => metadata.uid))
    for (const uid of replicasets.changedBy("owner", deployment.metadata.uid, 0)) {
      const cached = Number(caches.replicasets.known(uid)?.metadata.resourceVersion ?? 0)
      for (const { object, revision } of known.has(uid) ? [] : replicasets.versions(uid)) {
        if (object && revision > cached && isOf(deployment, object)) yield { ...view, sets: [...sets, object] }
      }
    }
  }
}

const writeOf = ({ change, line, object, previous, resource }: Commit, history: History): Write | undefined => {
  if (resource === "deployments") {
    const [before, after] = [previous as Deployment | undefined, object as Deployment]
    if (before === undefined || before.metadata.generation !== after.metadata.generation) return undefined
    const isSame = equal(before.status, after.status) && revisionTextOf(before) === revisionTextOf(after)
    return isSame ? undefined : { type: "status.written", before, after }
  }
  if (resource !== "replicasets") return undefined
  const [before, set] = [previous as ReplicaSet | undefined, object as ReplicaSet]
  if (change === "created") return { type: "set.created", set }
  if (beginsDeletion(history, line)) return { type: "set.deleted", set }
  if (before === undefined) return undefined
  if (controllerOf(before)?.uid !== controllerOf(set)?.uid) {
    return { type: controllerOf(set) === undefined ? "set.released" : "set.adopted", before, set }
  }
  if (sizeOf(before) !== sizeOf(set)) return { type: "set.scaled", before, set }
  const isSame =
    before.metadata.generation === set.metadata.generation &&
    equal(before.metadata.annotations, set.metadata.annotations)
  return isSame ? undefined : { type: "set.annotated", before, set }
}

/** A recording names no writers, but its managedFields may. */
const isSizedByManager = ({ metadata: { managedFields = [] } }: ReplicaSet): boolean => {
  const owners = managedFields.filter(({ fieldsV1 }) => {
    const { "f:spec": fields = {} } = (fieldsV1 ?? {}) as Readonly<Record<string, object>>
    return "f:replicas" in fields
  })
  return (
    owners.length > 0 &&
    owners.every(({ manager, subresource }) => manager === "kube-controller-manager" && !subresource)
  )
}

const madeFor = (write: Write, { line }: Commit, history: History): string | undefined => {
  if (write.type === "status.written") return keyOf(write.after)
  // The garbage collector removes references too, and an autoscaler may scale a ReplicaSet.
  if (write.type === "set.released" || history.requests.at(line)?.event.subresource === "scale") return undefined
  if (write.type === "set.deleted") return deletionBy("deployments", history, line) && ownerKeyOf(write.set)
  const namesake = namesakeOfOrphan("deployments", history, line)
  if (namesake !== undefined) return keyOf(namesake)
  if (writerOf(line) !== undefined) return ownerKeyOf(write.set)
  if (write.type === "set.adopted") return undefined
  if (write.type !== "set.annotated") {
    const isUnknown = write.type === "set.created" && write.set.metadata.managedFields === undefined
    return isUnknown || isSizedByManager(write.set) ? ownerKeyOf(write.set) : undefined
  }
  const revisions = [revisionOf(write.before), revisionOf(write.set)]
  return revisions[0] === revisions[1] || revisions.includes(0n) ? undefined : ownerKeyOf(write.set)
}

/** An update is conditional, and only its cache can have shown the controller a version that it has not written. */
const observedRevision = ({ replicasets }: Stored, { metadata, status }: ReplicaSet): number => {
  const revision = Number(metadata.resourceVersion)
  const earlier = replicasets.versions(metadata.uid).findLast((version) => version.revision < revision)?.object
  return earlier === undefined || equal(earlier.status, status) ? 0 : revision
}

/**
 * In a recorded controller manager the ReplicaSet controller has the same pod informer. So that has the first pod of
 * each ReplicaSet whose status has counted one.
 */
const countedRevision = ({ pods, replicasets }: Stored, owner: string): number => {
  const counting = replicasets
    .by("owner", owner)
    .filter(({ metadata }) => replicasets.versions(metadata.uid).some(({ object }) => object!.status.replicas > 0))
  const firsts = counting.map(({ metadata }) =>
    Math.min(...Array.from(pods.changedBy("owner", metadata.uid, 0), (uid) => pods.first(uid)!.revision))
  )
  return Math.max(0, ...firsts.filter(Number.isFinite))
}

const changesPresence = (before: Pod, after: Pod): boolean =>
  isOver(before) !== isOver(after) || controllerOf(before)?.uid !== controllerOf(after)?.uid

const retriesExhausted: Exemption = {
  name: "creation-rejected",
  reason: "The Deployment controller drops a key after 15 failed syncs, and a freed quota triggers no sync."
}

const retries_max = 15

const mayHaveGivenUp = (deployment: Deployment, failures: ReadonlyArray<Failure>, history: History): boolean => {
  // A recording shows no attempts.
  if (!history.requests.hasFaults) return progressOf(deployment)?.status === "False"
  if (failures.length < retries_max) return false
  const { at_ms, isInvalid } = failures.at(-1)!
  return isInvalid !== true || mayHaveEnded("write", deployment, history, at_ms)
}

export const deploymentController: Component<View, Write> = cachedComponent<View, Write>({
  name: "the Deployment controller",
  part: "deployment-controller",
  queues: ["deployment"],
  of: "deployments",
  reads: ["deployments", "replicasets", "pods"],
  liveReads: ["deployments"],
  optional: ["pods"],
  reaction_ms: 0,
  specification,
  viewOf,
  variantsOf,
  writeOf,
  madeFor,
  subjectsOf: {
    replicasets: (set, { deployments }) => {
      if (controllerOf(set) !== undefined) return [ownerKeyOf(set) ?? []].flat()
      return deployments.by("namespace", set.metadata.namespace).map(keyOf)
    },
    pods: (pod, { deployments, replicasets }) => {
      const set = replicasets.get(controllerOf(pod)?.uid ?? "")
      const deployment = set && deployments.get(controllerOf(set)?.uid ?? "")
      return deployment === undefined || isRolling(deployment) ? [] : [keyOf(deployment)]
    }
  },
  matters: ({ object, previous, resource }) => resource !== "pods" || changesPresence(previous as Pod, object as Pod),
  readsFor: ({ metadata: { namespace, uid } }: Deployment, write, { now, requests }) => {
    const isStatus = write.type === "status.written"
    const readsPods = !isStatus && now.deployments.versions(uid).some(({ object }) => object && !isRolling(object))
    const isOwn = (set: ReplicaSet | undefined): boolean =>
      set?.metadata.namespace === namespace && (controllerOf(set)?.uid ?? uid) === uid
    return {
      ...(isStatus && { deployments: { only: () => false } }),
      replicasets: { only: isOwn, atLeast: write.type === "set.scaled" ? observedRevision(now, write.before) : 0 },
      pods: {
        only: (pod) => readsPods && isOwn(now.replicasets.known(controllerOf(pod)?.uid ?? "")),
        differs: changesPresence,
        atLeast: readsPods && !requests.hasFaults ? countedRevision(now, uid) : 0
      }
    }
  },
  waits:
    (history) =>
    (subject, work, _, failures = []) => {
      if (work.name !== "creation" || !history.views.isReal("deployment-controller")) return []
      const { now, requests } = history
      const isStopping = now.replicasets
        .by("owner", subject.metadata.uid)
        .some(({ status }) => status.terminatingReplicas !== 0)
      // A recording may lack the old pods.
      if (!requests.hasFaults && !isRolling(subject as Deployment) && isStopping)
        return [{ exemption: recordingEnded, until_ms: Infinity }]
      const obstacle = obstacleBehind(failures.at(-1), "write", subject, history)
      const exemption =
        obstacle ?? (mayHaveGivenUp(subject as Deployment, failures, history) ? retriesExhausted : undefined)
      return exemption === undefined ? [] : [{ exemption, until_ms: Infinity }]
    }
})
