/**
 * kube-proxy/converge: the rules in every node's kernel eventually match the Services and EndpointSlices (invariant
 * 101).
 *
 * The rules belong to the node: they survive a kube-proxy crash and are lost with the machine's memory.
 */
import { serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { wrongRules } from "#model/kube-proxy/valid-rules.ts"
import { minSyncPeriod_ms, syncPeriod_ms } from "#model/limits/kube-proxy.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { Service } from "#model/objects/service.ts"
import type { ServiceRule } from "#model/objects/service-rule.ts"
import { retried_ms, slow } from "#properties/history/bounds.ts"
import type { History } from "#properties/history.ts"
import { memoryLost } from "#properties/kubelet/facts.ts"
import { refOfKey } from "#properties/object-ref.ts"
import { leadsTo, type Obligation } from "#properties/property.ts"
import { groupBy } from "#properties/group-by.ts"

/** A sync has just run, and the next sync fails once. */
const converged_ms = retried_ms + slow(minSyncPeriod_ms + syncPeriod_ms)

interface Change {
  readonly at_ms: number
  readonly seq: number
}
/** The Service that a rule is about. */
const subjectOf = ({ service }: ServiceRule): string => service.slice(0, service.lastIndexOf(":"))

const converges = ({ now }: History) => {
  /** By node. Undefined if no rules were written since the boot. */
  const tables = new Map<string, ReadonlyArray<ServiceRule> | undefined>()
  /** By Service: the last write to it or to its EndpointSlices. */
  const changes = new Map<string, Change>()
  const starts = new Map<string, Change>()
  /** True if no event has arrived since all rules last matched. */
  let isSettled = true

  const changed = ({ at_ms, event, seq }: Line): void => {
    if (!("object" in event)) return
    const { object, resource } = event
    const both = "previous" in event ? [event.previous, object] : [object]
    for (const one of both) {
      changes.set(resource === "services" ? keyOf(one as Service) : serviceKeyOf(one as EndpointSlice), { at_ms, seq })
    }
  }

  function* wrong(): Generator<Obligation> {
    const slices = groupBy(now.endpointslices.all(), serviceKeyOf)
    const services = groupBy(now.services.all(), keyOf)
    for (const [node, table = []] of tables) {
      const rules = groupBy(table, subjectOf)
      for (const subject of new Set([...services.keys(), ...rules.keys()])) {
        const what = wrongRules(node, services.get(subject) ?? [], slices.get(subject) ?? [], rules.get(subject) ?? [])
        if (what === undefined) continue
        const [{ at_ms, seq }] = [changes.get(subject), starts.get(node)]
          .filter((one) => one !== undefined).sort((a, b) => b.seq - a.seq) as [Change]
        yield { objects: [refOfKey("Service", subject), refOfKey("Node", node)],
          entity: `Service ${subject} on ${node}`, detail: what, since_ms: at_ms, seq, within_ms: converged_ms,
          by: `kube-proxy/${node}`, reads: ["services", "endpointslices"] }
      }
    }
  }

  return {
    line: (line: Line): number | undefined => {
      const { at_ms, entity, event, seq } = line
      isSettled = false
      switch (event.type) {
        case "process.started": {
          if (!event.process.startsWith("kube-proxy/")) return undefined
          const node = event.process.slice("kube-proxy/".length)
          if (!tables.has(node)) tables.set(node, undefined)
          starts.set(node, { at_ms, seq })
          return undefined
        }
        case "machine.powerLost":
        case "machine.panicked":
        case "machine.reset":
        case "machine.poweredOff":
          if (tables.has(entity)) tables.set(entity, undefined)
          return undefined
        case "machine.vanished":
          tables.delete(entity)
          return undefined
        case "proxier.synced":
          tables.set(entity, event.rules)
          return undefined
        default:
          changed(line)
          return "object" in event ? tables.size : undefined
      }
    },
    open: (): ReadonlyArray<Obligation> => {
      if (isSettled) return []
      const open = [...wrong()]
      isSettled = open.length === 0
      return open
    }
  }
}

export const converge = leadsTo("kube-proxy.rules-converge",
  "every kube-proxy's rules eventually match the union of each Service's EndpointSlices", [101], converges,
  ["proxier.synced", "process.started", ...memoryLost, "machine.vanished", "services.", "endpointslices."], {
    trust: { witnessed: "what the kernel accepted: the kernel emits no event for that, so only rules that traffic "
      + "uses are tested",
      by: ["node-network.verdicts-follow-slices", "node-network.rule-kept"] }
  })
