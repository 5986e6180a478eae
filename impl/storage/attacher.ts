/**
 * storage/attacher: attaches and detaches volumes according to VolumeAttachments, and reports in their status.
 *
 * One finalizer keeps the VolumeAttachment until the volume is detached. Another keeps the PersistentVolume, which
 * holds the volume handle.
 * Source: kubernetes-csi/external-attacher csi_handler.go syncAttach, syncDetach, v4.
 * Deviates: Only a failed attach call is reported in a VolumeAttachment's status, and the node's CSINode is not read.
 * (row attachment-errors)
 * Deviates: A VolumeAttachment whose PersistentVolume is gone loses its finalizer; the external attacher keeps
 * retrying. (row attachment-without-volume)
 */
import { Effect, Result } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { type Seen, type Services, controller as make } from "#impl/controller.ts"
import { NotYet, type Sync } from "#impl/controller/sync.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import type { Storage } from "#impl/ports/storage.ts"
import { type Drivers, orRetry, limiter } from "#impl/storage/provisioner.ts"
import { driverWorkers } from "#model/limits/storage.ts"
import { timeOf } from "#model/objects/time.ts"
import type { VolumeAttachment } from "#model/objects/volume-attachment.ts"
import { attacherFinalizer, driver } from "#model/objects/volume-constants.ts"

type Attachments = "volumeattachments"
type Observed = Seen<Attachments, never, object>

const hasFinalizer = ({ metadata }: { readonly metadata: { readonly finalizers?: ReadonlyArray<string> } }): boolean =>
  metadata.finalizers?.includes(attacherFinalizer) === true
const isDue = ({ metadata, spec, status }: VolumeAttachment, { served }: Drivers): boolean => served.has(spec.attacher)
  && (metadata.deletionTimestamp === undefined ? !status.attached : hasFinalizer({ metadata }))
const addFinalizer = { metadata: { finalizers: [attacherFinalizer] } }
const removeFinalizer = { metadata: { "$deleteFromPrimitiveList/finalizers": [attacherFinalizer] } }

const report = (
  sync: Sync<Attachments>, { client }: Services, { metadata: { name, resourceVersion, uid } }: VolumeAttachment,
  status: object
) => sync.write({ verb: "patch", resource: "volumeattachments", subresource: "status", uid },
  client.patchStatus("volumeattachments", "", name, { metadata: { resourceVersion }, status }))

const attach = (
  storage: Storage["Service"], sync: Sync<Attachments>, { object: attachment, view }: Observed, on: Services
) => Effect.gen(function*() {
  const { nodeName, source } = attachment.spec
  const volume = view.of("persistentvolumes").get(source.persistentVolumeName ?? "")
  if (volume?.spec.csi === undefined) return yield* Effect.fail(new NotYet("its PersistentVolume"))
  if (volume.metadata.deletionTimestamp !== undefined) {
    // Deviates: csi_handler.go saveAttachError writes the error after each attempt, with a new time.
    // (row attach-error-written-once)
    const message = `PersistentVolume "${volume.metadata.name}" is marked for deletion`
    if (attachment.status.attachError?.message !== message) {
      const attachError = { message, time: timeOf(on.process.wall_ms()) }
      yield* Effect.ignore(report(sync, on, attachment, { attachError }))
    }
    return yield* Effect.fail(new NotYet("its PersistentVolume is marked for deletion"))
  }
  if (!hasFinalizer(volume)) yield* sync.patch("persistentvolumes", volume, addFinalizer)
  const withFinalizer = hasFinalizer(attachment) ? attachment
    : yield* sync.patch("volumeattachments", attachment, addFinalizer) as Effect.Effect<VolumeAttachment, ApiError>
  const { csi } = volume.spec
  // The disk of a user's own PersistentVolume is assumed to exist.
  if (csi.driver !== driver) yield* storage.assume(csi.volumeHandle, volume.metadata.name)
  const result = yield* Effect.result(orRetry(storage.attach(csi.volumeHandle, nodeName)))
  if (Result.isSuccess(result)) return yield* report(sync, on, withFinalizer, { attached: true, attachError: null })
  const message = result.failure.what
  yield* Effect.ignore(report(sync, on, withFinalizer,
    { attachError: { message, time: timeOf(on.process.wall_ms()) } }))
  return yield* Effect.fail(result.failure)
})

const detach = (
  storage: Storage["Service"], sync: Sync<Attachments>, { object: attachment, view }: Observed
) => Effect.gen(function*() {
  const { nodeName, source } = attachment.spec
  const handle = view.of("persistentvolumes").get(source.persistentVolumeName ?? "")?.spec.csi?.volumeHandle
  // The PersistentVolume exists unless its finalizer was removed externally.
  if (handle !== undefined) yield* orRetry(storage.detach(handle, nodeName))
  yield* Effect.catchTag(sync.patch("volumeattachments", attachment, removeFinalizer), "NotFound", () => Effect.void)
})

export const attacher = (storage: Storage["Service"], drivers: Drivers): Controller =>
  make<Attachments>("csi-attacher", {
    queue: "csi-attacher", of: "volumeattachments", workers: driverWorkers, limiter,
    parts: {}, wakes: (attachment) => isDue(attachment, drivers), also: { persistentvolumes: () => [] },
    act: (sync, input, on) => Effect.suspend(() => {
      if (!isDue(input.object, drivers)) return Effect.succeed(undefined)
      sync.acts()
      return Effect.as(input.object.metadata.deletionTimestamp === undefined ? attach(storage, sync, input, on)
        : detach(storage, sync, input), undefined)
    })
  })()
