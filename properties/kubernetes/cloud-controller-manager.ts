/** Properties of the cloud controller manager. leader-election.ts checks that only one leads at a time (105). */
import { leadsAsHolder } from "#properties/kubernetes/controller-manager.ts"
import { atOnce, keyed } from "#properties/framework/order.ts"
import { always, type Property, sometimes } from "#properties/framework/property.ts"

export const properties: ReadonlyArray<Property> = [
  always("cloud-controller-manager.leader-holds-lease",
    "a cloud controller manager leads only after it was committed as the Lease's holder", [106],
    leadsAsHolder("kube-system/cloud-controller-manager"), ["cloudManager.led"],
    { trust: "stated", needsAddonElections: true }),
  atOnce({ id: "cloud-controller-manager.leads-on-lease-acquired",
    says: "a cloud controller manager becomes leader exactly when it acquires the Lease",
    trust: "stated", needsAddonElections: true,
    first: keyed("elector.acquired", (_event, { actor, entity }) =>
      actor.startsWith("cloud-controller-manager/") ? entity : undefined),
    second: keyed("cloudManager.led") }),
  sometimes("cloud-controller-manager.leader-changed", "a second cloud controller manager becomes leader", () => {
    const leaders = new Set<string>()
    return ({ actor }) => leaders.add(actor).size > 1
  }, ["cloudManager.led"])
]
