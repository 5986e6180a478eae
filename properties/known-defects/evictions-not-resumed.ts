/**
 * Kubernetes leaves a full disruption only if every zone that it knows was fully disrupted. A new zone was not, so if
 * its Node ends the disruption, the other zones keep the rate 0 until their own state changes.
 */
import type { Line } from "#model/events.ts"
import { labelledZone } from "#properties/kubernetes/controllers/node-lifecycle/committed-nodes.ts"
import { Zones } from "#properties/kubernetes/controllers/node-lifecycle/zones.ts"
import { committed, type History } from "#properties/framework/history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

class Recoveries {
  readonly hears = ["object.created", "object.updated", "object.deleted"] as const
  readonly zones = new Zones()
  /** True if the last full disruption was ended by a zone that no earlier pass need have seen. */
  wasByNewZone = false
  readonly #history: History
  /** By zone: when it last got its first Node. */
  readonly #since_ms = new Map<string, number>()

  constructor(_: Moment, history: History) {
    this.#history = history
  }

  onEvent(line: Line): void {
    const node = committed(line, "nodes")?.object
    if (node === undefined) return
    const { limits, views } = this.#history
    const zone = labelledZone(node)
    const wasDisrupted = this.zones.isDisrupted
    if (this.zones.get(zone) === undefined) this.#since_ms.set(zone, line.at_ms)
    this.zones.onEvent(line)
    if (!wasDisrupted || this.zones.isDisrupted) return
    const seenUntil_ms = views.externallyObservedUntil_ms("nodes", line.at_ms) - limits.nodeMonitorPeriod_ms
    this.wasByNewZone = this.#since_ms.get(zone)! > seenUntil_ms
  }
}

const cause = (finding: Finding, history: History): boolean => {
  const node = objectOf(finding, history, "nodes")
  // The NoSchedule taints, which name a field, have no rate.
  if (node === undefined || finding.field !== undefined || !history.views.isExternal("node-lifecycle")) return false
  const { wasByNewZone, zones } = history.part(Recoveries)
  return wasByNewZone && zones.get(labelledZone(node))?.ready === 0
}

export const evictionsNotResumed: KnownDefect = {
  name: "evictions-not-resumed",
  says: "if a Node of a new zone ends a full disruption, the lost Nodes of the other zones get no NoExecute taint",
  requires: "The zone of the Node that ended the disruption was new, and this Node's zone has no ready Node",
  source: "pkg/controller/nodelifecycle handleDisruption",
  scenario: "examples/known-defects/evictions-not-resumed.scenario.yaml",
  isSimulated: false,
  components: ["node-lifecycle"],
  breaks: ["node-lifecycle.taints-match-conditions", "node-lifecycle.converges"],
  uses: [Recoveries],
  cause
}
