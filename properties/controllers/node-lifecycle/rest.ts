/** At quiescence the leader's view of the nodes and zones matches the committed Nodes. */
import type { Line } from "#model/events.ts"
import { unhealthyZoneNodes_min } from "#model/limits/controllers/node-lifecycle.ts"
import { isCounted, readyOf, zoneOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import type { History } from "#properties/history.ts"
import { eventually, type Property } from "#properties/property.ts"

const picturesNodes = ({ now, processes }: History) => {
  const known = new Map<string, Map<string, string>>()
  return {
    line: ({ actor, entity, event }: Line) => {
      if (event.type === "process.crashed" || event.type === "process.stopped") return void known.delete(event.process)
      let mine = known.get(actor)
      if (mine === undefined) known.set(actor, mine = new Map())
      if (event.type === "nodeHealth.seen" || event.type === "nodeHealth.observed") mine.set(entity, event.ready)
      else if (event.type === "nodeHealth.markedUnknown") mine.set(entity, "Unknown")
      else if (event.type === "nodeHealth.gone") mine.delete(entity)
    },
    holds: (): string | undefined => {
      const leader = processes.leaderOf("kube-controller-manager")?.actor
      if (leader === undefined) return undefined
      const mine = new Map(known.get(leader))
      for (const node of now.nodes.all()) {
        const { name } = node.metadata
        const ready = mine.get(name)
        mine.delete(name)
        if (ready !== readyOf(node)) {
          return `${name} has Ready=${readyOf(node)}, but ${leader} has recorded ${ready ?? "no such node"}`
        }
      }
      const [gone] = mine.keys()
      return gone === undefined ? undefined : `${leader} still tracks ${gone}, which was deleted`
    }
  }
}

/** ComputeZoneState, and handleDisruption when no zone has a ready node. */
const zonesOf = ({ limits, now }: History): ReadonlyMap<string, string> => {
  const counts = new Map<string, { ready: number; nodes: number }>()
  for (const node of now.nodes.all()) {
    const { nodes, ready } = counts.get(zoneOf(now, node)) ?? { nodes: 0, ready: 0 }
    const weight = isCounted(node) ? 1 : 0
    counts.set(zoneOf(now, node), { nodes: nodes + weight, ready: ready + (readyOf(node) === "True" ? weight : 0) })
  }
  const areLost = [...counts.values()].every(({ ready }) => ready === 0)
  return new Map([...counts].map(([zone, { nodes, ready }]) => {
    const lost = nodes - ready
    const isPartial = lost >= unhealthyZoneNodes_min && lost / nodes >= limits.unhealthyZoneThreshold
    if (nodes === 0) return [zone, "normal"]
    return [zone, areLost ? "stopped" : ready === 0 ? "full" : isPartial ? "partial" : "normal"]
  }))
}

const judgesZones = (history: History) => {
  const known = new Map<string, Map<string, string>>()
  return {
    line: ({ actor, entity, event }: Line) => {
      if (event.type === "process.crashed" || event.type === "process.stopped") return void known.delete(event.process)
      let mine = known.get(actor)
      if (mine === undefined) known.set(actor, mine = new Map())
      if (event.type === "zone.seen") mine.set(entity, "initial")
      else if (event.type === "zone.changed") mine.set(entity, event.to)
      else if (event.type === "zone.evictionsStopped") mine.set(entity, "stopped")
      else if (event.type === "zone.gone") mine.delete(entity)
    },
    holds: (): string | undefined => {
      const leader = history.processes.leaderOf("kube-controller-manager")?.actor
      if (leader === undefined) return undefined
      const mine = known.get(leader) ?? new Map<string, string>()
      const zones = zonesOf(history)
      const wrong = [...new Set([...zones.keys(), ...mine.keys()])].find((zone) => zones.get(zone) !== mine.get(zone))
      return wrong === undefined ? undefined
        : `zone ${wrong} is ${zones.get(wrong) ?? "gone"}, but ${leader} recorded ${mine.get(wrong) ?? "no such zone"}`
    }
  }
}

export const rest: ReadonlyArray<Property> = [
  eventually("node-lifecycle.zone-state-converges",
    "at quiescence the node controller's state for each zone matches the zone's nodes", [74], judgesZones,
    ["zone.", "process.crashed", "process.stopped"]),
  eventually("node-lifecycle.node-view-converges",
    "at quiescence the node controller's view of the nodes matches the committed Nodes", [109], picturesNodes,
    ["nodeHealth.seen", "nodeHealth.observed", "nodeHealth.markedUnknown", "nodeHealth.gone", "process.crashed",
      "process.stopped"])
]
