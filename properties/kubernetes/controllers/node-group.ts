/**
 * Properties of the node group controller (the cluster autoscaler): it adds machines for unschedulable pods, never
 * twice for the same need, and drains a machine before it removes it.
 */
import { Account } from "#properties/kubernetes/cloud-provider/account.ts"
import { drainedBeforeRemoval } from "#properties/kubernetes/controllers/node-group/drained.ts"
import { pendingPodGetsMachine } from "#properties/kubernetes/controllers/node-group/pending-pods.ts"
import { scaleDown } from "#properties/kubernetes/controllers/node-group/scale-down.ts"
import { scaleUp } from "#properties/kubernetes/controllers/node-group/scale-up.ts"
import { always, type Property, sharing, sometimes } from "#properties/framework/property.ts"
import { allowed, prompt } from "#properties/framework/specification/checks.ts"

const ids = (...names: ReadonlyArray<string>): ReadonlyArray<string> => names.map((name) => `node-group.${name}`)

const ofScaleUps: ReadonlyArray<Property> = [
  allowed(scaleUp, {
    id: "node-group.scale-up-size-correct",
    aliases: ids("no-duplicate-scale-up", "reported-size-matches-cloud", "unregistered-machine-timeout"),
    says: "a node group grows only as its waiting pods need, and backs off or loses a machine only after a failure",
    conditions: { "group.resized": "all", "instance.deleted": "all", "group.backedOff": "all" }
  }),
  prompt(scaleUp, {
    id: "node-group.no-pending-work",
    says: "the autoscaler requests a machine that a pod needs, and removes one without a Node, within a few passes",
    work: { scaleUp: "group.resized", cleanup: "instance.deleted" }
  })
]

const ofScaleDowns: ReadonlyArray<Property> = [
  allowed(scaleDown, {
    id: "node-group.unneeded-node-justified",
    aliases: ids("only-taint-changed", "drain-tainted-and-paced", "decisions-justified"),
    says: "the autoscaler drains only an unneeded Node, taints it first, paces its evictions, and gives up for a cause",
    conditions: {
      "node.foundUnneeded": "all",
      "taints.written": "all",
      "pod.evicted": "all",
      "instance.deleted": "all",
      "drain.abandoned": "all"
    }
  }),
  prompt(scaleDown, {
    id: "node-group.unneeded-node-removed",
    says: "the autoscaler drains an unneeded Node, ends the drain and removes a leftover taint, each in bounded time",
    work: { drain: "taints.written", removal: "instance.deleted", untainting: "taints.written" }
  })
]

export const properties: ReadonlyArray<Property> = [
  pendingPodGetsMachine,
  drainedBeforeRemoval,
  ...sharing(
    {
      trust: { taken: "when a group's back-off begins and ends: the rules require a cause, and its chart the length" }
    },
    ofScaleUps
  ),
  ...sharing(
    {
      trust: { taken: "when a drain begins and ends: the rules require a cause for both, and it ends in bounded time" }
    },
    ofScaleDowns
  ),
  always({
    id: "node-group.account-limit-respected",
    says: "the number of running machines never exceeds the account's quota",
    each: "instance.started",
    uses: [Account],
    check: (_, { history }) => {
      const { cloud, machines } = history.part(Account)
      const running = machines.filter(({ state }) => state === "running").length
      return running <= cloud!.quota || `runs ${running} machines, expected at most the quota of ${cloud!.quota}`
    }
  }),
  sometimes({ id: "node-group.scaled-up", says: "a node group scales up", each: "nodeGroup.accepted" }),
  sometimes({
    id: "node-group.backed-off",
    says: "the autoscaler reports that a node group's scale-up failed",
    each: "nodeGroup.failed"
  }),
  sometimes({ id: "node-group.scaled-down", says: "an unneeded machine is removed", each: "idleNode.returned" }),
  sometimes({
    id: "node-group.machines-added-for-pending-pods",
    says: "the scale-up of a node group completes",
    each: "nodeGroup.completed"
  })
]
