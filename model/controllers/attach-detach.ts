/**
 * attach-detach: attaches a volume to the node where a scheduled pod needs it. The chart is the committed lifecycle of
 * a VolumeAttachment.
 *
 * States: absent, attaching, attached, terminating, removed (initial: absent).
 * Time:   none; properties/kubernetes/storage/ bounds how long an unneeded volume may stay attached.
 * Errors: a failed attachment is kept, reports its error, and is retried.
 * Source: storage/v1 VolumeAttachment; pkg/controller/volume/attachdetach, v1.36.
 */
import { setup } from "xstate"
import {
  absent, type Args, endings, isLive, live, objectActions, objectGuard, removed, terminating
} from "#model/api-server/life.ts"
import {
  isLawfulCreation, isLawfulSight, nothingRemembered, type ObjectEvent, type Remembered
} from "#model/api-server/object-laws.ts"
import { objectTerms } from "#model/api-server/object-terms.ts"
import { isLawfulUpdate } from "#model/api-server/object.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { VolumeAttachment } from "#model/objects/volume-attachment.ts"
import { isOver } from "#model/pod/phase.ts"

/** A pod needs its volumes until its phase is terminal, or it is deleted and its status shows no running container. */
export const needsVolumes = (pod: Pod): boolean => {
  const { containerStatuses = [], ephemeralContainerStatuses = [], initContainerStatuses = [] } = pod.status
  return !isOver(pod) && (pod.metadata.deletionTimestamp === undefined
    || [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses]
      .some(({ state }) => !state.waiting && !state.terminated))
}

const isAttached = ({ object }: ObjectEvent): boolean => (object as VolumeAttachment).status.attached
const isValid = (args: Args): boolean => isLawfulUpdate(args) && (args.event.type !== "object.updated"
  || equal((args.event.previous as VolumeAttachment).spec, (args.event.object as VolumeAttachment).spec))

const volumeAttachment = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: objectGuard(
      "The event is a valid creation, and status.attached is false.",
      ({ event }: Args) => !isAttached(event) && isLawfulCreation(event)
    ),
    isSeenAttaching: objectGuard(
      "The event is a valid observation of a live object, and status.attached is false.",
      ({ event }: Args) => isLive(event) && !isAttached(event) && isLawfulSight(event)
    ),
    isSeenAttached: objectGuard(
      "The event is a valid observation of a live object, and status.attached is true.",
      ({ event }: Args) => isLive(event) && isAttached(event) && isLawfulSight(event)
    ),
    isSeenTerminating: objectGuard(
      "The event is a valid observation of an object that is not live.",
      ({ event }: Args) => !isLive(event) && isLawfulSight(event)
    ),
    staysAttaching: objectGuard(
      "The event is a valid update that leaves the spec unchanged. The object is live, and status.attached is false.",
      (args: Args) => isLive(args.event) && !isAttached(args.event) && isValid(args)
    ),
    isAttached: objectGuard(
      "The event is a valid update that leaves the spec unchanged. The object is live, and status.attached is true.",
      (args: Args) => isLive(args.event) && isAttached(args.event) && isValid(args)
    ),
    ...endings(isValid, { requires: " that leaves the spec unchanged" })
  },
  actions: objectActions
}).createMachine({
  id: "volumeAttachment",
  meta: { terms: objectTerms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "attaching" }, {
      isSeenAttaching: "attaching", isSeenAttached: "attached", isSeenTerminating: "terminating"
    }),
    attaching: live("The driver has not confirmed the attachment. The volume may already be attached.", {
      staysAttaching: "attaching", isAttached: "attached"
    }),
    attached: live("The volume is attached to the node until the VolumeAttachment is deleted.", {
      isAttached: "attached"
    }),
    terminating: { ...terminating, description: "The VolumeAttachment is deleted; the driver detaches the volume." },
    removed
  }
})

export const charts = { "attach-detach.volumeAttachment": volumeAttachment } as const
