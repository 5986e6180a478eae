/**
 * Connects the specification of kube-proxy to the facts of a run. Its subjects are machines, with or without a Node.
 */
import type { Line } from "#model/events.ts"
import type { HandledObjects } from "#model/events/kube-proxy.ts"
import type { ApiObject } from "#model/kinds.ts"
import { specification, type View, type Write } from "#model/kube-proxy/decision.ts"
import { wrongRules } from "#model/kube-proxy/valid-rules.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { minSyncPeriod_ms, syncPeriod_ms } from "#model/limits/kube-proxy.ts"
import type { Node } from "#model/objects/node.ts"
import type { ServiceRule } from "#model/objects/service-rule.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { retryBackoff } from "#properties/framework/exemptions.ts"
import { machineOf } from "#properties/framework/faults.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { latestOf, type View as Versions } from "#properties/framework/history/versioned.ts"
import type { Decision } from "#properties/framework/specification/component.ts"
import { nodeComponent, type NodeObserver } from "#properties/framework/specification/node-component.ts"

const reads = ["services", "endpointslices"] as const
const memoryLost = ["machine.powerLost", "machine.panicked", "machine.reset", "machine.poweredOff"] as const

/** One running process. */
interface Proxy {
  /** The start of its last sync. */
  began?: Line
  /** Its first sync and a forced one bypass the rate limit. */
  isUnlimited: boolean
  limitedClock_ms?: number
  failed_ms: number
}

const writtenVersions = <T>(objects: Pick<Versions<T>, "written">, handled: HandledObjects["services"]): Array<T> =>
  Object.entries(handled).flatMap(([uid, version]) => objects.written(uid, Number(version))?.object ?? [])

const zoneOf = (node: Node | undefined): string | undefined => node?.metadata.labels?.[zoneLabel]

/**
 * The zone of the Node in this store. A process keeps the last zone that it saw of a deleted Node, and may have seen
 * none. Then the result is one of those with which the rules are right.
 */
const zoneIn = (nodes: Stored["nodes"], view: View, rules: View["rules"]): string | undefined => {
  const node = nodes.named(view.node)
  if (node !== undefined) return zoneOf(node)
  const former = new Set(Array.from(nodes.history(view.node), ({ object }) => zoneOf(object)))
  return [...former].find((zone) => wrongRules(view.node, view.services, view.slices, rules, zone) === undefined)
}

/** The machine whose Node the commit gives another zone. */
const movedAt = (line: Line): ReadonlyArray<string> => {
  const change = committed(line, "nodes")
  if (change === undefined) return []
  const isSame = change.type === "object.updated" && zoneOf(change.previous) === zoneOf(change.object)
  return isSame ? [] : [change.object.metadata.name]
}

/** What the process had observed when its sync began. */
export const observedAt = (
  history: History,
  actor: string,
  began: Line | undefined
): Pick<View, "hasListed" | "services" | "slices" | "zone"> => {
  const handled = began?.event.type === "proxier.syncBegan" ? began.event.handled : undefined
  if (handled !== undefined) {
    return {
      hasListed: handled.hasListed,
      zone: handled.zone,
      services: writtenVersions(history.now.services, handled.services),
      slices: writtenVersions(history.now.endpointslices, handled.endpointslices)
    }
  }
  const moment = began ?? { seq: -1 }
  return {
    hasListed: reads.every((resource) => history.informers.last(actor, resource, moment.seq) !== undefined),
    services: history.view(actor, "services", moment).all(),
    slices: history.view(actor, "endpointslices", moment).all()
  }
}

const observer = (history: History): NodeObserver<View, Write> => {
  /** By machine. */
  const proxies = new Map<string, Proxy>()
  const tables = new Map<string, ReadonlyArray<ServiceRule>>()
  const subjectOf = (name: string): ApiObject =>
    latestOf(history.now.nodes.history(name)) ??
    ({ kind: "Node", metadata: { name, uid: name } } as unknown as ApiObject)

  const decisionAt = ({ actor, clock_ms, entity: node, event }: Line): Decision<View, Write> | undefined => {
    if (event.type !== "proxier.synced") return undefined
    const { began, isUnlimited = true, limitedClock_ms } = proxies.get(node) ?? {}
    const observed: View = {
      node,
      ...observedAt(history, actor, began),
      rules: tables.get(node) ?? [],
      sinceLastSync_ms:
        isUnlimited || limitedClock_ms === undefined ? undefined : clock_ms - limitedClock_ms + clockGrain_ms
    }
    const revision = history.informers.revision(actor, "nodes", began?.seq)
    const view =
      revision === 0 ? observed : { ...observed, zone: zoneIn(history.at(revision).nodes, observed, event.rules) }
    const write: Write = { type: "rules.written", rules: event.rules, checks: event.checks ?? [] }
    return { write, subject: subjectOf(node), isExact: true, someView: (allows) => allows(view) }
  }

  const noteSync = (proxy: Proxy, line: Line): void => {
    const { at_ms, clock_ms, entity, event } = line
    if (event.type === "proxier.syncFailed") proxy.failed_ms = at_ms
    else if (event.type === "proxier.syncBegan") {
      proxy.began = line
      proxy.isUnlimited ||= event.forced === true
    } else if (event.type === "proxier.synced") {
      tables.set(entity, event.rules)
      if (!proxy.isUnlimited) proxy.limitedClock_ms = clock_ms
      proxy.isUnlimited = false
    }
  }

  return {
    decisionAt,
    subjectsAt: (line) => {
      const { entity, event } = line
      if ("object" in event) return (reads as ReadonlyArray<string>).includes(event.resource) ? "all" : movedAt(line)
      if (event.type.startsWith("proxier.")) {
        if (proxies.has(entity)) noteSync(proxies.get(entity)!, line)
        return event.type === "proxier.synced" ? [entity] : []
      }
      if ("process" in event && !event.process.startsWith("kube-proxy/")) return []
      const machine = "process" in event ? machineOf(event.process) : entity
      if (event.type === "process.started") proxies.set(machine, { isUnlimited: true, failed_ms: -Infinity })
      else proxies.delete(machine)
      if (!("process" in event)) tables.delete(machine)
      return [machine]
    },
    isWaiting: () => true,
    subjectOf: (_, machine) => (proxies.has(machine) ? subjectOf(machine) : undefined),
    viewOf: ({ endpointslices, nodes, services }, { metadata: { name } }) => {
      const rules = tables.get(name) ?? []
      const view = { node: name, hasListed: true, services: services.all(), slices: endpointslices.all(), rules }
      return { ...view, zone: zoneIn(nodes, view, rules) }
    },
    waits: ({ metadata }) => [
      { exemption: retryBackoff, until_ms: (proxies.get(metadata.name)?.failed_ms ?? -Infinity) + slow(syncPeriod_ms) }
    ]
  }
}

export const kubeProxy = nodeComponent<View, Write>({
  name: "kube-proxy",
  process: "kube-proxy",
  machineOf: ({ metadata }) => metadata.name,
  of: "nodes",
  reads: [...reads, "nodes"],
  optional: ["nodes"],
  events: [
    "proxier.syncBegan",
    "proxier.synced",
    "proxier.syncFailed",
    "process.started",
    "process.crashed",
    "process.stopped",
    "machine.vanished",
    ...memoryLost
  ],
  outputs: ["proxier.synced"],
  needs: ["proxies", "processes", "informers"],
  specification,
  reaction_ms: minSyncPeriod_ms,
  observer
})
