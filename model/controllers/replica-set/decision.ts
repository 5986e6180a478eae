/**
 * replica-set: what one sync of a ReplicaSet or a ReplicationController may write.
 *
 * States: idle, managing, terminating (initial: idle).
 * Time:   a pod is available minReadySeconds after it became ready, by the controller's clock.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off.
 * Source: pkg/controller/replicaset/replica_set.go syncReplicaSet, v1.36.
 */
import { setup } from "xstate"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { adoption, release } from "#model/controller/claims.ts"
import {
  claiming,
  creation,
  deletion,
  due,
  statusWrite,
  terms,
  type View,
  type Write
} from "#model/controllers/replica-set/rules.ts"
import { assignmentOf, guardOf } from "#model/described.ts"
import type { Observed, Specification } from "#model/specification.ts"

type Event = Observed<View> | Write | { readonly type: "view.dropped" }

const guard = guardOf<View, Event>

const chart = setup({
  types: { context: {} as View, events: {} as Event },
  guards: {
    isTerminating: guard({
      applies: {
        requires: "the owner in event.view has a deletionTimestamp",
        holds: (_, { view }: Observed<View>) => hasDeletionTimestamp(view.cached.owner)
      }
    }),
    adoptsOrphan: guard(adoption(claiming)),
    releasesPod: guard(release(claiming)),
    createsMissingPod: guard(creation),
    deletesSurplusPod: guard(deletion),
    reportsPods: guard(statusWrite)
  },
  actions: {
    observe: assignmentOf<View, Event>("Sets the context to event.view.", (_, { view }: Observed<View>) => view)
  }
}).createMachine({
  id: "decision",
  meta: { terms },
  context: {} as View,
  initial: "idle",
  states: {
    idle: {
      description: "No sync is deciding.",
      on: {
        "view.observed": [
          { guard: "isTerminating", target: "terminating", actions: "observe" },
          { target: "managing", actions: "observe" }
        ]
      }
    },
    managing: {
      description: "The sync brings the number of active pods to spec.replicas, and reports them.",
      on: {
        "pod.adopted": { guard: "adoptsOrphan", target: "managing" },
        "pod.released": { guard: "releasesPod", target: "managing" },
        "pod.created": { guard: "createsMissingPod", target: "managing" },
        "pod.deleted": { guard: "deletesSurplusPod", target: "managing" },
        "status.written": { guard: "reportsPods", target: "managing" },
        "view.dropped": { target: "idle" }
      }
    },
    terminating: {
      description: "The owner is being deleted. The sync only reports its pods.",
      on: { "status.written": { guard: "reportsPods", target: "terminating" }, "view.dropped": { target: "idle" } }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
