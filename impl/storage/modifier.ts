/**
 * storage/modifier: gives the volume of a bound claim the VolumeAttributesClass that the claim requests. It marks the
 * claim as InProgress, modifies the volume, and then sets the class of the PersistentVolume and of the claim. Spec:
 * model/storage/modification.ts.
 *
 * A request for a class that does not exist is marked as Pending. Only another request or a restart resumes it.
 * Source: kubernetes-csi/external-resizer pkg/modifycontroller/{controller,modify_volume,modify_status}.go, v2.
 * Deviates: The CSI driver accepts all parameters of a VolumeAttributesClass, so no modification is Infeasible.
 * (row modification-always-feasible)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import type { Storage, StorageFailed } from "#impl/ports/storage.ts"
import { isOwnVolume, limiter, orRetry } from "#impl/storage/provisioner.ts"
import { attributesClasses } from "#model/kinds/catalogue.ts"
import { driverWorkers } from "#model/limits/storage.ts"
import type {
  PersistentVolumeClaim as Claim,
  PersistentVolumeClaimStatus as Status
} from "#model/objects/persistent-volume-claim.ts"
import { timeOf } from "#model/objects/time.ts"

export interface Parts extends framework.Parts {
  /** Whether the PersistentVolume gets the new class too. */
  readonly updatesVolume: boolean
}
type Conditions = NonNullable<Status["conditions"]>

const requestOf = ({ spec }: Claim): string => spec.volumeAttributesClassName ?? ""
const isInProgress = ({ status }: Claim): boolean => status.modifyVolumeStatus?.status === "InProgress"

const needsModification = (claim: Claim): boolean => {
  const { currentVolumeAttributesClassName: current, modifyVolumeStatus, phase } = claim.status
  const isRequested = requestOf(claim) !== "" && (modifyVolumeStatus !== undefined || requestOf(claim) !== current)
  return phase === "Bound" && (isInProgress(claim) || isRequested)
}

const withConditions = ({ conditions = [], ...status }: Status, own: Conditions): Status => {
  const others = conditions.filter(({ type }) => type !== "ModifyingVolume" && type !== "ModifyVolumeError")
  return { ...status, conditions: [...others, ...own] }
}

const pending = ({ status }: Claim): Status => ({
  ...status,
  modifyVolumeStatus: { ...status.modifyVolumeStatus, status: "Pending" }
})

const inProgress = ({ status }: Claim, target: string, wall_ms: number, failure?: StorageFailed): Status => {
  const isTrue = { status: "True", lastProbeTime: timeOf(wall_ms) }
  const message = `Modifying volume to "${target}" is ${failure ? "still " : ""}in progress.`
  const reason = failure?.reason === "no answer" ? "DeadlineExceeded" : "Unavailable"
  return withConditions(
    { ...status, modifyVolumeStatus: { status: "InProgress", targetVolumeAttributesClassName: target } },
    [
      { type: "ModifyingVolume", ...isTrue, message },
      ...(failure ? [{ type: "ModifyVolumeError", ...isTrue, reason }] : [])
    ]
  )
}

const finished = ({ status: { modifyVolumeStatus: _, ...status } }: Claim, target: string): Status =>
  withConditions({ ...status, currentVolumeAttributesClassName: target }, [])

const exists = (name: string, client: Client["Service"]): Effect.Effect<boolean, ApiError> =>
  Effect.catchTag(Effect.as(client.get(attributesClasses, "", name), true), "NotFound", () => Effect.succeed(false))

export const modifier = (storage: Storage["Service"], replaced?: Partial<Parts>): Controller =>
  make<"persistentvolumeclaims", never, Pick<Parts, "updatesVolume">>("csi-modifier", {
    queue: "csi-modifier",
    of: "persistentvolumeclaims",
    workers: driverWorkers,
    limiter,
    parts: { updatesVolume: true },
    wakes: needsModification,
    updateDelay_ms: (before, claim) =>
      requestOf(before) !== requestOf(claim) || claim.status.modifyVolumeStatus === undefined ? undefined : Infinity,
    act: (sync, { object, parts, wall_ms }, { client }) =>
      Effect.gen(function* () {
        if (!needsModification(object)) return undefined
        const volume = yield* client.get("persistentvolumes", "", object.spec.volumeName!)
        if (!isOwnVolume(volume, object)) return undefined
        sync.acts()
        // A call without a result may still take effect, so its target comes before a newer request.
        const unfinished = isInProgress(object) && object.status.modifyVolumeStatus!.targetVolumeAttributesClassName
        const target = unfinished || requestOf(object)
        if (!unfinished && !(yield* exists(target, client)))
          return yield* Effect.as(sync.put(pending(object)), undefined)
        const claim = unfinished ? object : yield* sync.put(inProgress(object, target, wall_ms))
        yield* storage.modify(volume.spec.csi!.volumeHandle).pipe(
          Effect.tapError((failure) => Effect.ignore(sync.put(inProgress(claim, target, wall_ms, failure), claim))),
          orRetry
        )
        const { name, uid } = volume.metadata
        const patch = { metadata: { uid }, spec: { volumeAttributesClassName: target } }
        const writing = { verb: "patch", resource: "persistentvolumes", uid } as const
        if (parts.updatesVolume) yield* sync.write(writing, client.patch("persistentvolumes", "", name, patch))
        yield* sync.put(finished(claim, target), claim)
        return undefined
      })
  })(replaced)
