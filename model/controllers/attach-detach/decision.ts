/**
 * attach-detach: what the controller may write for one PersistentVolume with a CSI source, and what it owes.
 *
 * States: idle, attachable, local (initial: idle).
 * Time:   an unneeded volume that an unhealthy Node still uses is detached after 6 minutes.
 * Errors: a write that fails is no event of this chart. It is retried with a back-off.
 * Source: pkg/controller/volume/attachdetach/reconciler/reconciler.go reconcile, attachDesiredVolumes, v1.36.
 * Deviates: The specification leaves open whether a volume stays attached for a pod whose claim has lost it, and when
 * it is detached from a deleted Node. properties/kubernetes/storage/ bounds the time until a forced detach. No property
 * sees this, because these rules only check the simulator, and do not decide what it does.
 */
import { isTrue } from "#model/api-server/status-laws.ts"
import { decisionChart } from "#model/decision-chart.ts"
import type { Condition, Rule } from "#model/described.ts"
import { unmountTimeout_ms } from "#model/limits/controllers/attach-detach.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { isForOneNode, outOfService, uniqueNameOf } from "#model/objects/volume-constants.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface Attachment {
  readonly node: string
  readonly state: "attaching" | "attached" | "terminating"
  readonly unneeded_ms: number
}
export interface View {
  readonly volume: PersistentVolume
  readonly isAttachRequired?: boolean
  readonly isBound: boolean
  readonly usedOn: ReadonlyArray<string>
  readonly attachments: ReadonlyArray<Attachment>
  readonly nodes: ReadonlyArray<Node>
  readonly listedOn: ReadonlyArray<string>
}
export interface Write {
  readonly type: "attachment.created" | "attachment.deleted" | "volume.listed" | "volume.unlisted"
  readonly node: string
}

const nodeOf = ({ nodes }: View, name: string): Node | undefined => nodes.find(({ metadata }) => metadata.name === name)
const attachmentOf = ({ attachments }: View, name: string): Attachment | undefined =>
  attachments.find(({ node }) => node === name)
const isNeeded = ({ isAttachRequired = true, isBound, usedOn }: View, name: string): boolean =>
  isAttachRequired && isBound && usedOn.includes(name)

const isExclusive = ({ attachments, volume }: View, name: string): boolean =>
  !isForOneNode(volume) || attachments.every(({ node }) => node === name)

const isReleased = ({ volume }: View, { spec, status }: Node): boolean =>
  status.volumesInUse?.includes(uniqueNameOf(volume)!) !== true ||
  spec.taints?.some(({ key }) => key === outOfService) === true

const isUsed: Condition<View, Write> = {
  requires: "event.node is in usedOn",
  holds: ({ usedOn }, { node }) => usedOn.includes(node)
}

const unlisting: Rule<View, Write> = {
  isUnneeded: { requires: "the volume is not needed on event.node", holds: (view, { node }) => !isNeeded(view, node) },
  isUnmounted: {
    requires:
      "the Node is not in nodes, or has released the volume, or is not Ready while unneeded_ms is 6 minutes or more",
    holds: (view, { node: name }) => {
      const node = nodeOf(view, name)
      if (node === undefined || isReleased(view, node)) return true
      return (
        !isTrue(node.status.conditions, "Ready") && (attachmentOf(view, name)?.unneeded_ms ?? 0) >= unmountTimeout_ms
      )
    }
  }
}

function* due(view: View): Generator<Work<Write>> {
  const { attachments, listedOn, usedOn, volume } = view
  if (uniqueNameOf(volume) === undefined) return
  const needed = usedOn.filter((name) => isNeeded(view, name) && nodeOf(view, name) !== undefined)
  const bare = needed.find((name) => attachmentOf(view, name) === undefined && isExclusive(view, name))
  if (bare) yield { name: "attachment", write: "attachment.created", detail: `it has no VolumeAttachment for ${bare}` }
  const unlisted = needed.find((name) => attachmentOf(view, name)?.state === "attached" && !listedOn.includes(name))
  if (unlisted) yield { name: "listing", write: "volume.listed", detail: `the volumesAttached of ${unlisted} lack it` }
  const unused = attachments.find(({ node: name, state }) => {
    const node = nodeOf(view, name)
    return state !== "terminating" && !usedOn.includes(name) && node !== undefined && isReleased(view, node)
  })
  if (unused)
    yield { name: "detachment", write: "attachment.deleted", detail: `it is still attached to ${unused.node}` }
}

const chart = decisionChart<View, Write>({
  view: {
    volume: "The cached volume.",
    isAttachRequired: "False if the cached CSIDriver of the volume has attachRequired: false. Otherwise absent.",
    isBound: `True if the cached claim with the name and uid of its claimRef is Bound, and names the volume. It is false
      if a pod that counts for usedOn has an ephemeral volume of that claim's name, and is not the claim's controller.`,
    usedOn: `The nodeName of each cached pod that uses a claim with the name of its claimRef. A pod no longer counts
      once it is Succeeded or Failed, or has a deletionTimestamp and no running container in its status.`,
    attachments: `For each VolumeAttachment of the volume, with those that the controller has just created: its node,
      its state, and for how long the controller has found the volume not needed there.`,
    nodes: "The cached Nodes that usedOn or attachments name.",
    listedOn: "The names of those whose status.volumesAttached has the volume, after the controller's own writes."
  },
  writes: {
    "attachment.created": "Creates a VolumeAttachment of the volume for event.node.",
    "attachment.deleted": `Deletes the VolumeAttachment for event.node. Unless the detach is forced, the controller
      first reads the Node from the API server, and gives up if that has not released the volume.`,
    "volume.listed": "Adds the volume to status.volumesAttached of event.node.",
    "volume.unlisted": "Removes the volume from status.volumesAttached of event.node."
  },
  work: {
    attachment:
      "The volume is needed on one of nodes, has no attachment there, and the rule attachesVolume allows one.",
    listing: "The volume is needed on one of nodes, its attachment there is attached, and the Node is not in listedOn.",
    detachment:
      "An attachment is not terminating, and its Node is in nodes, is not in usedOn, and has released the volume."
  },
  terms: {
    needed:
      "The volume is needed on a node if isBound is true, isAttachRequired is not false, and usedOn has that node.",
    released: `A Node has released the volume if its status.volumesInUse lacks kubernetes.io/csi/DRIVER^HANDLE, which is
      also the name in volumesAttached, or if it has the taint node.kubernetes.io/out-of-service.`
  },
  states: {
    attachable: {
      when: { requires: "the volume has a CSI source", holds: ({ volume }) => uniqueNameOf(volume) !== undefined },
      description: "The controller attaches the volume to the nodes of its pods, and detaches it from the others.",
      allows: {
        "attachment.created": {
          attachesVolume: {
            isUsed,
            isRequired: {
              requires: "isAttachRequired is not false",
              holds: ({ isAttachRequired }) => isAttachRequired !== false
            },
            isExclusive: {
              requires: "the volume has the mode ReadWriteMany or ReadOnlyMany, or no attachment for another node",
              holds: (view, { node }) => isExclusive(view, node)
            }
          }
        },
        "volume.listed": {
          listsVolume: {
            isAttached: {
              requires: "the attachment for event.node is attached",
              holds: (view, { node }) => attachmentOf(view, node)?.state === "attached"
            }
          }
        },
        "volume.unlisted": { unlistsVolume: unlisting },
        "attachment.deleted": {
          detachesVolume: {
            ...unlisting,
            isUnlisted: {
              requires: "event.node is not in listedOn, so that its kubelet begins no mount",
              holds: ({ listedOn }, { node }) => !listedOn.includes(node)
            }
          }
        }
      }
    },
    local: { description: "The volume needs no attachment. The controller writes nothing." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
