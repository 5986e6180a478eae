/**
 * The properties of the framework in which the simulated controllers run: its work queues, batches and expectations.
 * `controllerProperties` instantiates more of them for one controller.
 */
import { kinds, type Resource } from "#model/kinds.ts"
import { adoptsObservedObject } from "#properties/kubernetes/controller/adoptions.ts"
import { batchIsConcurrent, expectationsComeFirst } from "#properties/kubernetes/controller/batches.ts"
import { type Controller, keyIn } from "#properties/kubernetes/controller/description.ts"
import { expectationsDeleted } from "#properties/kubernetes/controller/expectations-deleted.ts"
import { expectationsLowered } from "#properties/kubernetes/controller/expectations-lowered.ts"
import { noSpuriousSync, retriesFailedSyncs, syncFailureJustified } from "#properties/kubernetes/controller/syncs.ts"
import { workloadStatus } from "#properties/framework/foreign-writes.ts"
import { after, keyed } from "#properties/framework/order.ts"
import { always, type Property, sharing, sometimes, type Traits } from "#properties/framework/property.ts"

const processEnds = ["process.crashed", "process.stopped"]

const traits: Traits = { checkedWith: "controller-manager", releasedBy: workloadStatus }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  always("controller.failed-sync-retried", "a controller retries a sync exactly when it failed", [107],
    retriesFailedSyncs, ["key.taken", "key.done", "retry.postponed", "sync.began", "sync.stale", "sync.ended",
      "garbageOwner.", ...processEnds], {
        trust: { unchecked: "a sync's outcome: its chart compares that with the failed writes, but a read may fail "
          + "too, and reads emit no events" }
      }),
  syncFailureJustified,
  after({ id: "controller.writes-only-for-taken-key",
    says: "a controller writes only for a key that one of its workers holds", first: keyed("key.taken"),
    trust: { taken: "that it wrote: it must report every response, except for Nodes, pod status, and marked or "
      + "finished pods" },
    until: keyed("key.done"),
    second: { ...keyed("sync.began"), ...keyed("sync.stale"), ...keyed("sync.planned"), ...keyed("sync.wrote"),
      ...keyed("sync.failed"), ...keyed("expectations.set") } }),
  always("controller.batch-sent-concurrently", "a controller sends the requests of one batch concurrently", [],
    batchIsConcurrent, ["sync.", "request.sent", "request.postponed", "request.unreached", "run.started",
      "process.paused", ...processEnds], {
        trust: { unchecked: "that its plan has custom actions, which exempts its deletions: no other event shows "
          + "that; creations always need a batch" }
      }),
  always("controller.expectations-set-before-write",
    "a controller sets its expectations after planning a batch and before sending it", [80], expectationsComeFirst,
    ["sync.", "expectations.", ...processEnds], {
      trust: { unchecked: "that its expectations are unsatisfied: its informer ends that unless it missed a "
        + "creation, and no event shows its memory" }
    }),
  adoptsObservedObject,
  sometimes({
    id: "controller.sync-waited-for-cache", each: "sync.stale",
    says: "a sync is postponed until the informers have observed the controller's earlier writes"
  }),
  sometimes({
    id: "controller.write-observed-before-response",
    says: "a controller's expectations are satisfied while its sync is still running",
    each: "expectations.met", recalls: ["sync.began", "sync.ended"],
    while: (_, { last }) => (last("sync.began")?.seq ?? -1) > (last("sync.ended")?.seq ?? -1)
  })
])

export const controllerProperties = <R extends Resource, W extends Resource>(
  described: Controller<R, W>
): ReadonlyArray<Property> => {
  // The properties pass each function only objects of the resource that it was written for.
  const controller = described as unknown as Controller
  const { component, owns, queue } = controller
  const write = (claim: string, does: string, each: "sync.wrote" | "sync.failed", verb: string): Property => sometimes({
    id: `${component}.${claim}`, says: `the ${queue} controller ${does} a ${kinds[owns].kind}`, each,
    while: (event, { entity }) => event.verb === verb && keyIn(queue, entity) !== undefined
  })
  const hasReferences = controller.ownerOf === undefined
  return [
    noSpuriousSync(controller),
    ...hasReferences ? [...expectationsDeleted(controller), expectationsLowered(controller)] : [],
    write("dependent-created", "creates", "sync.wrote", "create"),
    write("creation-failed", "fails to create", "sync.failed", "create"),
    ...hasReferences ? [write("dependent-deleted", "deletes", "sync.wrote", "delete"),
      write("adopted-or-released", "adopts or releases", "sync.wrote", "patch")] : []
  ]
}
