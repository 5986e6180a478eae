/**
 * storage: the storage backend's view of a network volume: whether it exists, where it is attached, and what is written
 * to it.
 *
 * States: absent, free, attached, shared, deleted (initial: absent)
 * Time:   none; calls may take any length of time.
 * Errors: a rejected call changes nothing; a call without a response may have taken effect.
 * Source: CSI specification 1.12, Controller and Node services. A shared iSCSI or Ceph RBD disk has no fencing: a node
 *         that has it mounted keeps writing after it is detached.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { directory, files } from "#model/storage/local.ts"
import { typed } from "#model/typed.ts"

interface Volume {
  readonly nodes: ReadonlyArray<string>
  /** "<node> <uid of the pod> <volume of the pod>" */
  readonly mounts: ReadonlyArray<string>
  readonly records: number
}
type Event = Judged<EventOf<"volume">>
const { take, when } = typed<Volume, Event>()

interface Place {
  readonly node: string
  readonly podUid: string
  readonly volume: string
}
const mountOf = ({ node, podUid, volume }: Place): string => `${node} ${podUid} ${volume}`

const volume = setup({
  types: { context: {} as Volume, events: {} as Event },
  guards: {
    isElsewhere: described(
      "context.nodes does not contain event.node.",
      when("volume.attached", ({ nodes }, { node }) => !nodes.includes(node))
    ),
    isItsNode: described(
      "context.nodes contains event.node.",
      when("volume.detached", ({ nodes }, { node }) => nodes.includes(node))
    ),
    leavesOne: described(
      "context.nodes has two elements, and contains event.node.",
      when("volume.detached", ({ nodes }, { node }) => nodes.includes(node) && nodes.length === 2)
    ),
    isAttached: described(
      "context.nodes contains event.node, and context.mounts does not contain the mount.",
      when("volume.mounted", ({ mounts, nodes }, event) =>
        nodes.includes(event.node) && !mounts.includes(mountOf(event)))
    ),
    wasMounted: described(
      "context.mounts contains the mount.",
      when("volume.unmounted", ({ mounts }, event) => mounts.includes(mountOf(event)))
    ),
    findsAll: described(
      "context.mounts contains the mount, and event.records equals context.records.",
      when("volume.read", ({ mounts, records }, event) => mounts.includes(mountOf(event)) && event.records === records)
    ),
    addsOne: described(
      "context.mounts contains the mount, and event.records is context.records + 1.",
      when("volume.written", ({ mounts, records }, event) =>
        mounts.includes(mountOf(event)) && event.records === records + 1)
    )
  },
  actions: {
    attach: assigning(
      "Appends event.node to context.nodes.",
      take("volume.attached", ({ nodes }, { node }) => ({ nodes: [...nodes, node] }))
    ),
    detach: assigning(
      "Removes event.node from context.nodes.",
      take("volume.detached", ({ nodes }, { node }) => ({ nodes: nodes.filter((one) => one !== node) }))
    ),
    mount: assigning(
      "Appends the mount to context.mounts.",
      take("volume.mounted", ({ mounts }, event) => ({ mounts: [...mounts, mountOf(event)] }))
    ),
    unmount: assigning(
      "Removes the mount from context.mounts.",
      take("volume.unmounted", ({ mounts }, event) =>
        ({ mounts: mounts.filter((one) => one !== mountOf(event)) }))
    ),
    read: () => {},
    write: assigning(
      "Sets context.records to event.records.",
      take("volume.written", (_context, { records }) => ({ records }))
    )
  }
})

/** Valid even after a detach: nothing stops a node from using a volume that it has mounted. */
const uses = {
  "volume.unmounted": { guard: "wasMounted", actions: "unmount" },
  "volume.read": { guard: "findsAll", actions: "read" },
  "volume.written": { guard: "addsOne", actions: "write" }
} as const
const mounts = { "volume.mounted": { guard: "isAttached", actions: "mount" } } as const

const chart = volume.createMachine({
  id: "storage.volume",
  meta: {
    terms: {
      "the mount": "event.node, event.podUid and event.volume, joined by spaces."
    }
  },
  context: { nodes: [], mounts: [], records: 0 },
  initial: "absent",
  states: {
    absent: { description: "The volume has not been created.", on: { "volume.created": "free" } },
    free: {
      description: "The volume exists and is not attached to any node.",
      on: { ...uses, "volume.attached": { target: "attached", actions: "attach" }, "volume.deleted": "deleted" }
    },
    attached: {
      description: "The volume is attached to one node, which can mount it.",
      on: {
        ...uses, ...mounts,
        "volume.attached": { guard: "isElsewhere", target: "shared", actions: "attach" },
        "volume.detached": { guard: "isItsNode", target: "free", actions: "detach" }
      }
    },
    shared: {
      description: "The volume is attached to several nodes. The backend allows that; the attacher must prevent it.",
      on: {
        ...uses, ...mounts,
        "volume.attached": { guard: "isElsewhere", actions: "attach" },
        "volume.detached": [
          { guard: "leavesOne", target: "attached", actions: "detach" },
          { guard: "isItsNode", actions: "detach" }
        ]
      }
    },
    deleted: {
      description: "The data is gone. Writes through a remaining mount are lost.",
      on: { "volume.unmounted": { guard: "wasMounted", actions: "unmount" } }
    }
  }
})

export const charts = {
  "storage.volume": chart, "storage.directory": directory, "storage.files": files
} as const
