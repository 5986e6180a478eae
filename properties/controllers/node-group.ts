/**
 * Properties of the node group controller (the cluster autoscaler): it adds machines for unschedulable pods, never
 * twice for the same need, and drains a machine before it removes it. Its reads from the cloud may be a few seconds
 * stale.
 */
import { Account } from "#properties/cloud-provider/account.ts"
import { decisions } from "#properties/controllers/node-group/decisions.ts"
import { drain } from "#properties/controllers/node-group/drain.ts"
import { pendingPodGetsMachine } from "#properties/controllers/node-group/pending-pods.ts"
import { noPendingWork } from "#properties/controllers/node-group/pending-work.ts"
import { reportsMatchCloud } from "#properties/controllers/node-group/scale-up-reports.ts"
import { always, type Property, sometimes } from "#properties/property.ts"

export const properties: ReadonlyArray<Property> = [
  pendingPodGetsMachine, reportsMatchCloud, noPendingWork, ...decisions, ...drain,
  always({
    id: "node-group.account-limit-respected", says: "the number of running machines never exceeds the account's quota",
    each: "instance.started", uses: [Account],
    check: (_, { history }) => {
      const { cloud, machines } = history.part(Account)
      const running = machines.filter(({ state }) => state === "running").length
      return running <= cloud!.quota || `runs ${running} machines, expected at most the quota of ${cloud!.quota}`
    }
  }),
  sometimes({ id: "node-group.scaled-up", says: "a node group scales up", each: "nodeGroup.accepted" }),
  sometimes({ id: "node-group.backed-off", says: "the autoscaler reports that a node group's scale-up failed",
    each: "nodeGroup.failed" }),
  sometimes({ id: "node-group.scaled-down", says: "an unneeded machine is removed", each: "idleNode.returned" }),
  sometimes({ id: "node-group.machines-added-for-pending-pods", says: "the scale-up of a node group completes",
    each: "nodeGroup.completed" })
]
