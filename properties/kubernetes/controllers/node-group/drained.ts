/** The machine of a drained Node is removed only after its pods have ended. Checked on the actual cluster state. */
import { isDaemon } from "#model/controllers/node-group/placement.ts"
import { isToBeDeleted } from "#model/controllers/node-group/scale-down/decision.ts"
import { keyOf } from "#model/kinds.ts"
import { isOver } from "#model/pod/phase.ts"
import { Account, type Machine } from "#properties/kubernetes/cloud-provider/account.ts"
import type { History } from "#properties/framework/history.ts"
import { always, type Context, type Property } from "#properties/framework/property.ts"

/** The event at which the Node last got the to-be-deleted taint. */
const taintedAt = ({ nodes }: History["now"], name: string): number | undefined => {
  let since: number | undefined
  for (const { object, seq } of nodes.history(name)) {
    if (object !== undefined && isToBeDeleted(object)) since = seq
    else if (since !== undefined) break
  }
  return since
}
const machineOf = ({ entity, history }: Context & { readonly entity: string }): Machine =>
  history.part(Account).machine(entity)!

export const drainedBeforeRemoval: Property = always({
  id: "node-group.drained-before-removal",
  says: "a tainted Node's machine is removed only after the pods that were bound before the taint have ended",
  each: "instance.stopping",
  needs: ["nodes", "pods"],
  uses: [Account],
  // A machine without a Node is not drained. The pod garbage collector removes its pods.
  while: (_, context) =>
    context.now.nodes.named(machineOf(context).name) !== undefined &&
    taintedAt(context.now, machineOf(context).name) !== undefined,
  // A scheduler that has not observed the taint may still bind pods. A DaemonSet's pods stay, even if orphaned.
  check: (_, context) => {
    const [{ now }, { name }] = [context, machineOf(context)]
    const leftover = now.pods
      .by("node", name)
      .find(
        (pod) =>
          !isOver(pod) &&
          now.pods
            .versions(pod.metadata.uid)
            .some(({ object, seq }) => seq < taintedAt(now, name)! && object?.spec.nodeName === name) &&
          !now.pods.versions(pod.metadata.uid).some(({ object }) => object !== undefined && isDaemon(object))
      )
    return leftover && `removed ${name} with ${keyOf(leftover)} still on it`
  }
})
