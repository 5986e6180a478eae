/** Connects the specification of the autoscaler's scale-ups to the facts of a run. Its subjects are the node groups. */
import { type Backoff, specification, type View, type Write } from "#model/controllers/node-group/scale-up/decision.ts"
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { staleness_ms_max } from "#model/limits/cloud-provider.ts"
import { newPodAge_ms, scanInterval_ms } from "#model/limits/controllers/node-group.ts"
import { fastestClock } from "#model/limits/hardware.ts"
import { CloudCalls } from "#properties/kubernetes/cloud-controller-manager/calls.ts"
import {
  cloudComponent,
  cloudManager,
  type CloudObserver,
  decided,
  syncIn
} from "#properties/kubernetes/cloud-controller-manager/component.ts"
import { Account } from "#properties/kubernetes/cloud-provider/account.ts"
import { clockSkew } from "#properties/framework/exemptions.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import type { Decision } from "#properties/framework/specification/component.ts"

/** The passes, and the drains. */
export const autoscalerQueues = ["node-group", "node-drain"] as const
export const accountEvents = [
  "instance.started",
  "instance.failed",
  "instance.stopping",
  "instance.terminated",
  "instanceGroup.resized"
] as const
/** A pass may be used up by other work, and the next one may find an old list of instances, or only new pods. */
export const autoscalerReaction_ms = 2 * scanInterval_ms + staleness_ms_max + newPodAge_ms

/** What one process remembers. It is taken from its reports, which the rules and the chart node-group.group check. */
interface Memory {
  readonly backoffs: Record<string, Backoff>
  readonly failures: Map<string, number>
  readonly scaleUps: Map<string, { readonly line: Line; readonly isRefused: () => boolean }>
}

const subjectOf = (name: string): ApiObject =>
  ({ kind: "NodeGroup", metadata: { name, uid: name } }) as unknown as ApiObject

/** When the last Node of that name was deleted, ignoring any that may have lived only between two passes. */
const lastSeen_ms = ({ nodes }: Stored, name: string): number => {
  let deleted_ms = 0
  for (const { at_ms, object } of nodes.history(name)) {
    if (object === undefined) deleted_ms = at_ms
    else if (deleted_ms - at_ms > scanInterval_ms + sync_ms) return deleted_ms
  }
  return 0
}

const states = { coming: "pending", running: "running", failed: "failed", leaving: "stopping" } as const

/** The earliest time from which the passes can have found each instance without a Node, on the fastest clock. */
const unregisteredIn = (
  history: History,
  { instances, nodes, now_ms }: Pick<View, "instances" | "nodes" | "now_ms">
): View["unregisteredSince_ms"] => {
  const { at_ms, faultFree, now } = history
  const registered = new Set(nodes.map(({ metadata }) => metadata.name))
  const entries = instances
    .filter(({ name, state }) => state === "running" && !registered.has(name))
    .map(({ id, name }) => {
      const requested_ms = history.part(Account).machine(id)?.since_ms ?? 0
      const since_ms = Math.max(requested_ms, faultFree.isSinceStart ? lastSeen_ms(now, name) : 0)
      return [id, now_ms - (at_ms - since_ms) * (faultFree.doClocksAgree ? 1 : fastestClock)] as const
    })
  return Object.fromEntries(entries)
}

const committedView = (history: History, store: Stored, name: string, backoffs: View["backoffs"]): View => {
  const account = history.part(Account)
  const groups = account.cloud!.groups.map((group) => ({ ...group, size: account.sizeOf(group.name) }))
  const unregisteredSince_ms: Record<string, number> = {}
  for (const machine of account.machines) {
    const [last] = store.nodes.history(machine.name)
    if (machine.state !== "running" || last?.object !== undefined) continue
    unregisteredSince_ms[machine.name] = history.epoch_ms + Math.max(machine.since_ms, last?.at_ms ?? 0)
  }
  return {
    group: groups.find((group) => group.name === name)!,
    groups,
    instances: account.machines.map((machine) => ({ ...machine, id: machine.name, state: states[machine.state] })),
    nodes: store.nodes.all(),
    pods: store.pods.all(),
    backoffs,
    unregisteredSince_ms,
    now_ms: history.epoch_ms + history.at_ms
  }
}

const remember = (history: History, { backoffs, failures, scaleUps }: Memory, line: Line): void => {
  const { at_ms, entity, event } = line
  if (event.type === "cloudCall.sent" && event.call.verb === "resizeGroup") {
    const sync = history.requests.syncAt(line)!
    scaleUps.set(event.call.group, {
      line,
      isRefused: () => history.part(CloudCalls).responseTo(sync, "resizeGroup")?.type === "failed"
    })
  } else if (event.type === "nodeGroup.failed") {
    failures.set(entity, (failures.get(entity) ?? 0) + 1)
    backoffs[entity] = { since_ms: history.epoch_ms + at_ms, failures: failures.get(entity)! }
  } else if (event.type === "nodeGroup.completed") failures.delete(entity)
  else if (event.type === "nodeGroup.reopened") delete backoffs[entity]
  if (event.type === "nodeGroup.failed" || event.type === "nodeGroup.completed") scaleUps.delete(entity)
}

const observer = (history: History, calls: CloudCalls): CloudObserver<View, Write> => {
  const account = history.part(Account)
  const memories = new Map<string, Memory>()
  const memoryOf = (actor = ""): Memory => {
    if (!memories.has(actor)) memories.set(actor, { backoffs: {}, failures: new Map(), scaleUps: new Map() })
    return memories.get(actor)!
  }

  const decision = (line: Line, name: string | undefined, write: Write): Decision<View, Write> => {
    const { groups, instances } = calls.listsOf(line.actor)
    const { backoffs, scaleUps } = memoryOf(line.actor)
    const sync = history.requests.syncAt(line)
    const caches = sync && history.views.cachesOf(sync)
    const now_ms = sync?.wall_ms ?? history.epoch_ms + line.at_ms
    const seen = { instances, nodes: caches?.nodes.all() ?? [], pods: caches?.pods.all() ?? [], now_ms }
    const last = scaleUps.get(name ?? "")
    const since_ms = now_ms - (line.clock_ms - (last?.line.clock_ms ?? 0)) - 2 * clockGrain_ms
    const scaleUp = last && { since_ms, isRefused: last.isRefused() }
    const group = groups.find((candidate) => candidate.name === name)
    const view = group && {
      ...seen,
      group,
      groups,
      backoffs: { ...backoffs },
      scaleUp,
      unregisteredSince_ms: unregisteredIn(history, seen)
    }
    return decided(write, subjectOf(name ?? "unknown"), view)
  }

  const leaderMemory = (): Memory => memoryOf(history.able.actor(cloudManager))

  return {
    decisionAt: (line) => {
      const { actor, entity, event } = line
      if (event.type === "nodeGroup.failed" && calls.areRecorded)
        return decision(line, entity, { type: "group.backedOff" })
      if (event.type !== "cloudCall.sent" || syncIn(history, line, "node-group") === undefined) return undefined
      const { call } = event
      if (call.verb === "resizeGroup") return decision(line, call.group, { type: "group.resized", size: call.size })
      if (call.verb !== "deleteInstance") return undefined
      const instance = calls.listsOf(actor).instances.find(({ id }) => id === call.id)
      return decision(line, instance?.group, { type: "instance.deleted", id: call.id })
    },
    subjectsAt: (line) => {
      const { event } = line
      if ("object" in event && (committed(line, "pods") ?? committed(line, "nodes")) === undefined) return []
      if (event.type === "cloudManager.led") memories.delete(line.actor)
      if (line.actor.startsWith(`${cloudManager}/`)) remember(history, memoryOf(line.actor), line)
      if (event.type === "cloudCall.sent" || event.type === "nodeGroup.reopened") return []
      return account.cloud?.groups.map(({ name }) => name) ?? []
    },
    subjectOf: (_, name) => subjectOf(name),
    viewOf: (store, { metadata }) => committedView(history, store, metadata.name, leaderMemory().backoffs),
    // The autoscaler ignores very new pods, and to a clock that is behind they always look new.
    waits: (_, { name }) =>
      name === "scaleUp" && !history.faultFree.doClocksAgree ? [{ exemption: clockSkew, until_ms: Infinity }] : []
  }
}

export const scaleUp = cloudComponent<View, Write>({
  name: "the cluster autoscaler",
  decides: "scale-up",
  queues: autoscalerQueues,
  of: "nodes",
  reads: ["nodes", "pods"],
  events: [
    ...accountEvents,
    "cloudManager.led",
    "cloudCall.sent",
    "nodeGroup.failed",
    "nodeGroup.completed",
    "nodeGroup.reopened"
  ],
  outputs: ["cloudCall.sent", "nodeGroup.failed"],
  specification,
  reaction_ms: autoscalerReaction_ms,
  backoff_ms: () => scanInterval_ms,
  observer
})
