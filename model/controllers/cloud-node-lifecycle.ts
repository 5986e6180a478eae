/**
 * cloud-node-lifecycle: deletes Nodes whose instance no longer exists, and taints those whose instance is shut down. It
 * checks the Nodes sequentially every 5 s.
 *
 * States: node: kept, missed (initial: kept).
 * Time:   one period between rounds; a slow cloud lengthens the round.
 * Errors: if the cloud does not respond, the instance's state is unknown and its Node is kept.
 * Source: staging/src/k8s.io/cloud-provider/controllers/nodelifecycle/node_lifecycle_controller.go MonitorNodes, v0.36.
 */
import { setup } from "xstate"
import type { EventOf, Judged } from "#model/events.ts"

const node = setup({
  types: { events: {} as Judged<EventOf<"cloudNode">> },
  actions: { deleteNode: () => {}, taint: () => {}, untaint: () => {} }
}).createMachine({
  id: "cloud-node-lifecycle.node",
  initial: "kept",
  states: {
    kept: {
      description: "The Node is ready, or its instance exists, or the cloud has not responded.",
      on: { "cloudNode.missed": "missed", "cloudNode.shutDown": { actions: "taint" },
        "cloudNode.returned": { actions: "untaint" } }
    },
    missed: {
      description: "The Node is not ready and its instance does not exist. Its deletion is in flight.",
      on: { "cloudNode.deleted": { target: "kept", actions: "deleteNode" }, "cloudNode.kept": "kept",
        // The process that began the deletion has exited or lost its lease.
        "cloudNode.missed": "missed" }
    }
  }
})

export const charts = { "cloud-node-lifecycle.node": node } as const
