/** Properties of the controller manager. leader-election.ts checks that only one leads at a time (105). */
import type { Line } from "#model/events.ts"
import { optionalComponents } from "#model/events/run.ts"
import type { History } from "#properties/framework/history.ts"
import { ofElectors } from "#properties/kubernetes/leader-election/unelected.ts"
import { refOfKey } from "#properties/framework/object-ref.ts"
import { atOnce, keyed } from "#properties/framework/order.ts"
import { processOf as processAt, startOf } from "#properties/framework/order/keys.ts"
import {
  about, always, type MonitorResult, type Property, satisfied, sharing, sometimes, type Traits
} from "#properties/framework/property.ts"

/** An identity is the process's name and a random part. */
const processOf = (holder: string): string => holder.split("_")[0]!

/** Invariant 106: a leader has been the Lease's committed holder at some time since its process started. */
export const leadsAsHolder = (leaseName: string) => ({ now, processes }: History) => (
  { actor }: Line
): MonitorResult => {
  // If an external trace has no process events, assume that the process has always been running.
  const started = processes.get(actor)?.started ?? 0
  for (const { object, seq } of now.leases.history(leaseName)) {
    if (seq < started) break
    if (object !== undefined && processOf(object.spec.holderIdentity ?? "") === actor) return satisfied
  }
  return about([refOfKey("Lease", leaseName)],
    `${actor} became leader but has not held the Lease ${leaseName} since it started`)
}

const traits: Traits = { checkedWith: "controller-manager" }

/** The others start only in clusters that have storage, or that serve their kinds. */
const alwaysStarted = ["replicaset-controller", "node-lifecycle", "pod-garbage-collector-controller",
  "serviceaccount-controller", "node-ipam-controller", ...optionalComponents.filter((name) => name !== "kube-proxy")]

export const properties: ReadonlyArray<Property> = sharing(traits, [
  ofElectors(always("controller-manager.leader-holds-lease",
    "a controller manager leads only after it was committed as the Lease's holder", [106],
    leadsAsHolder("kube-system/kube-controller-manager"), ["controllerManager.led"], {
      releasedBy: ["leases/spec"],
      trust: "stated"
    })),
  atOnce({ id: "controller-manager.starts-as-standby",
    says: "a controller manager enters standby as soon as its process starts, with that process's incarnation number",
    trust: "stated",
    home: processAt,
    first: startOf("controller-manager"),
    second: keyed("controllerManager.started", ({ incarnation }) => String(incarnation)) }),
  ofElectors(atOnce({ id: "controller-manager.leads-on-lease-acquired",
    says: "a controller manager becomes leader exactly when it acquires the Lease",
    releasedBy: ["leases/spec"],
    trust: "stated",
    first: keyed("elector.acquired", (_event, { actor, entity }) =>
      actor.startsWith("controller-manager/") ? entity : undefined),
    second: keyed("controllerManager.led") })),
  ...alwaysStarted.map((controller) => atOnce({
    id: `controller-manager.starts-${controller}`,
    says: `a controller manager starts ${controller} exactly when it becomes leader`,
    leftOutWith: controller,
    trust: { taken: "that it leads and started the controller: its elector confirms the first; undone work reveals "
      + "the second" },
    first: keyed("controllerManager.led", () => controller),
    second: keyed("controllerManager.controllerStarted", (event) =>
      event.controller === controller ? controller : undefined)
  })),
  sometimes("controller-manager.leader-changed", "a second controller manager becomes leader", () => {
    const leaders = new Set<string>()
    return ({ actor }) => leaders.add(actor).size > 1
  }, ["controllerManager.led"])
])
