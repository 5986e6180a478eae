/**
 * A response and the component's report of it occur together, in the same instant. The client emits an event for every
 * request, and the sending component reports the outcome. Neither may occur alone, and at quiescence no request is
 * pending. Controllers also report failures, with the reason that their client received.
 */
import { Iterable } from "effect"
import type { Event, Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { mirrorKey, staticName } from "#model/objects/pod/static.ts"
import { isOver } from "#model/pod/phase.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { type Ending, failureOf, reportMatches, type Sent } from "#properties/kubernetes/cluster/write-reports.ts"
import type { History } from "#properties/framework/history.ts"
import { about, always, eventually, needing, type Property, satisfied } from "#properties/framework/property.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"

const component = (actor: string): string => actor.slice(0, actor.indexOf("/"))
const requestOf = ({ resource, subresource, verb }: Sent): string =>
  `${verb} ${resource}${subresource === undefined ? "" : `/${subresource}`}`

/** By component and request: the event that reports its success. */
const successEvents: Readonly<Record<string, (request: string) => Event["type"] | undefined>> = {
  // Node and pod status is written by controllers that emit no sync events, except for a pod's ResourceClaims.
  "controller-manager": (request) => /^(update|patch) (nodes|pods)\/status/.test(request) ? undefined : "sync.wrote",
  "cloud-controller-manager": (request) =>
    request === "update nodes" || request.includes("services") ? "sync.wrote" : undefined,
  "csi-driver": () => "sync.wrote",
  kubelet: (request) => request === "patch nodes/status" ? "nodeStatus.posted"
    : request === "patch pods/status" ? "podStatus.posted" : undefined,
  scheduler: (request) => request === "create pods/binding" ? "podBinding.succeeded" : undefined
}
/** The events that always require a response. */
const needsResponse: ReadonlySet<string> =
  new Set(["sync.wrote", "sync.failed", "nodeStatus.posted", "podStatus.posted",
  "podBinding.succeeded"])
const reports = [...needsResponse]
/**
 * Clients emit no events for Lease writes other than deletions, but orphaning a Node's dependents patches its Lease.
 */
const isUnrecorded = (event: Event): boolean => (event.type === "sync.wrote" || event.type === "sync.failed")
  && event.resource === "leases" && !event.verb.startsWith("delete")

interface UnreportedRequest {
  readonly line: Line
  readonly ending: Ending
  /** Undefined if the request was never sent. */
  readonly sent: Sent | undefined
  readonly request: string
  readonly reportType: Event["type"]
}
interface Requester {
  readonly sent: Map<string, Sent>
  /** By key: how often it has marked the pod. Controllers without syncs mark a pod before they delete it. */
  readonly marked: Map<string, number>
  /** The requests that ended in this instant and have not been reported yet. */
  open: Array<UnreportedRequest>
  /** Their instant, which does not advance while the process is paused. */
  at_ms: number
  isPaused: boolean
}

const fits = (history: History, { ending, reportType, sent }: UnreportedRequest,
  { at_ms, entity, event }: Line): boolean => {
  if (reportType !== event.type) return false
  if (event.type === "sync.wrote" || event.type === "sync.failed") return reportMatches(history, sent, ending, event,
    at_ms)
  return event.type !== "podStatus.posted" || (ending.type === "request.answered"
    && ending.uid === (event.mirror ?? entity) && ending.revision === event.revision)
}

/** Records that a request ended, so that its component must now report it. */
const end = ({ marked, open, sent: all }: Requester, line: Line, ending: Ending): void => {
  const sent = all.get(line.entity)
  all.delete(line.entity)
  if (sent === undefined) {
    if (ending.type === "request.unreached") open.push({ line, ending, sent, request: "", reportType: "sync.failed" })
    return
  }
  const [request, by] = [requestOf(sent), component(line.actor)]
  const isOfClaimSync = sent.sync?.key.startsWith("resource_claim_pod:") === true
  const reportType = isOfClaimSync ? "sync.wrote" : successEvents[by]?.(request)
  if (failureOf(ending) !== undefined) {
    if (reportType === "sync.wrote") open.push({ line, ending, sent, request, reportType: "sync.failed" })
  } else if (reportType !== undefined) open.push({ line, ending, sent, request, reportType })
  else if (by === "controller-manager" && request === "patch pods/status") {
    marked.set(sent.key, (marked.get(sent.key) ?? 0) + 1)
  }
}

/** Matches the event with an unreported request, or returns the violation. */
const take = (history: History, { open }: Requester, line: Line): string | undefined => {
  // An unsent request matches any "unreachable" report and need not be reported, so try it last.
  let found = open.findIndex((one) => one.sent !== undefined && fits(history, one, line))
  if (found < 0) found = open.findIndex((one) => fits(history, one, line))
  if (found >= 0) return void open.splice(found, 1)
  return `${line.actor} emitted ${line.event.type} for ${line.entity} without a matching response in that instant`
}

/**
 * The pod garbage collector and taint eviction have no syncs. Each marks a pod before deleting it, unless the pod has
 * finished, and deletes by name from a cache of any age (gc_controller.go, taint_eviction.go, v1.36).
 */
const isSwept = ({ now }: History, { marked }: Requester, key: string): boolean => {
  const marks = marked.get(key) ?? 0
  if (marks > 1) marked.set(key, marks - 1)
  else marked.delete(key)
  return marks > 0 || Iterable.some(now.pods.history(key), ({ object }) => object !== undefined && isOver(object))
}

/**
 * When each static pod's manifest last changed, by pod name. The kubelet reports no termination while the runtime is
 * busy with the pod, or if the pod is already terminating.
 */
class Manifests {
  readonly #changed = new Map<string, number>()

  onEvent({ event, seq }: Line): undefined {
    if (event.type !== "operation.invoked") return
    const { operation } = event
    if (operation.type !== "manifest.write" && operation.type !== "manifest.remove") return
    this.#changed.set(staticName(operation.name, operation.node), seq)
  }
  /** True if the pod is a mirror pod that was created before its manifest last changed. */
  areNewerThan({ metadata: { annotations, name } }: Pod, made: number): boolean {
    return annotations?.[mirrorKey] !== undefined && (this.#changed.get(name) ?? -1) > made
  }
}

const outcomesAreReported = needing(["clients", "controllers", "kubelets", "scheduler", "processes"], always(
  "cluster.reported-outcome-matches-response",
  "a component reports a request's outcome when the response arrives, and reports every success", [], (history) => {
    const { now } = history
    const requesters = new Map<string, Requester>()
    /** Static pods whose manifest was removed or that were cleaned up. Their mirror pods may still exist. */
    const forgotten = new Set<string>()
    /** The mirror pods that a kubelet has asked to delete. It reports no later response for them. */
    const unwanted = new ByActor<true>()
    /** The requests that were pending when their static pod was forgotten. It may return before the response. */
    const abandoned = new WeakSet<Sent>()
    const manifests = new Manifests()
    /** A kubelet reports nothing for a deleted pod, and the deletion may overtake the last response. */
    const isGone = (uid: string): boolean => {
      const pod = now.pods.known(uid)
      return pod !== undefined && (now.pods.get(uid) === undefined
        || manifests.areNewerThan(pod, now.pods.first(uid)!.seq)
        || forgotten.has(pod.metadata.annotations?.[mirrorKey] ?? ""))
    }
    const mayBeUnreported =
      (requester: Requester, { ending, line: { actor }, request, sent }: UnreportedRequest): boolean => {
      // Node taint patches belong to no sync, although podCIDR patches do.
      if (sent === undefined || request === "patch nodes") return true
      if (request === "delete pods") return isSwept(history, requester, sent.key)
      if (request !== "patch pods/status" || ending.type !== "request.answered") return false
      return abandoned.has(sent) || isGone(ending.uid ?? "") || unwanted.get(actor, ending.uid ?? "") === true
    }
    return (line) => {
      const { actor, at_ms, entity, event } = line
      switch (event.type) {
        case "process.crashed":
        case "process.stopped":
          requesters.delete(event.process)
          return undefined
        case "process.paused":
        case "process.resumed": {
          const held = requesters.get(event.process)
          if (held === undefined) return undefined
          if (event.type === "process.resumed" && held.isPaused) held.at_ms = at_ms
          held.isPaused = event.type === "process.paused" && held.at_ms === at_ms
          return undefined
        }
        case "operation.invoked":
          return manifests.onEvent(line)
      }
      let requester = requesters.get(actor)
      if (requester === undefined) {
        requesters.set(actor, requester = { sent: new Map(), marked: new Map(), open: [], at_ms, isPaused: false })
      }
      if (requester.at_ms !== at_ms) {
        const silent = requester.open.find((open) => !mayBeUnreported(requester, open))
        requester.open = []
        requester.at_ms = at_ms
        if (silent !== undefined) {
          return `${actor} did not report its ${silent.request}, which ended at line ${silent.line.seq}`
        }
      }
      if (event.type === "podWorker.forgotten") {
        for (const sent of requester.sent.values()) {
          if (now.pods.named(sent.key)?.metadata.annotations?.[mirrorKey] === entity) abandoned.add(sent)
        }
      }
      const isTaken = event.type === "podWorker.terminating" && event.reason === "removed"
      if (isTaken || event.type === "podWorker.forgotten") forgotten.add(entity)
      else if (event.type === "podWorker.started") forgotten.delete(entity)
      else if (event.type === "request.sent") {
        requester.sent.set(entity, event)
        const target = event.verb === "delete" && event.resource === "pods" ? now.pods.named(event.key) : undefined
        if (target?.metadata.annotations?.[mirrorKey] !== undefined) unwanted.set(actor, target.metadata.uid, true)
      } else if (event.type === "request.answered" || event.type === "request.outcomeUnknown"
        || event.type === "request.unreached") end(requester, line, event)
      else if (needsResponse.has(event.type) && !isUnrecorded(event)) return take(history, requester, line) ?? satisfied
      return undefined
    }
  },
  ["request.", ...reports, "podWorker.started", "podWorker.terminating", "podWorker.forgotten", "process.crashed",
    "process.stopped", "process.paused", "process.resumed", "operation.invoked"], {
      trust: { taken: "that a kubelet has removed a static pod: at quiescence every manifest must be running and "
        + "have its mirror pod" }
    }
))

/** The events that each component must emit before a request, and the key that matches them. */
type Reasons = (line: Line, podOf: (uid: string) => string) => {
  readonly gives?: readonly [reason: string, count: number]
  readonly takes?: string
}
const reasonsOf: Readonly<Record<string, Reasons>> = {
  scheduler: ({ event }) => event.type === "podBinding.began" ? { gives: [`bind ${event.pod}`, 1] } : {},
  "controller-manager": ({ entity, event }) => {
    if (event.type === "sync.batchStarted") return { gives: ["create", event.size] }
    if (event.type === "key.taken") return { gives: [entity, Infinity] }
    const key = entity.slice(entity.indexOf(":") + 1)
    // A failed creation or deletion causes a status write (ReplicaFailure) that no plan could foresee.
    if (event.type === "sync.failed" && (event.verb === "create" || event.verb === "delete")) {
      return { gives: [`report ${key}`, 2] }
    }
    // Allow one retry of the status write.
    if (event.type === "sync.planned") {
      return { gives: [`report ${key}`, event.acts ? Infinity : event.reports ? 2 : 0] }
    }
    return event.type === "key.done" ? { takes: entity } : {}
  },
  kubelet: ({ entity, event }, podOf) => {
    if (event.type === "kubelet.registered") return { gives: ["node", Infinity] }
    // A static pod has a name before it is committed.
    if (event.type === "podWorker.started" || event.type === "podWorker.rejected") {
      return { gives: [`${event.namespace}/${event.pod}`, Infinity] }
    }
    return event.type.startsWith("podWorker.") ? { gives: [podOf(entity), Infinity] } : {}
  }
}
/** The resources that are created without batches, by syncs that plan `acts` instead of creations. */
const unbatched: ReadonlySet<string> = new Set(["endpointslices", "replicasets", "persistentvolumes",
  "jobs", "storageclasses", "volumeattachments", "controllerrevisions", "persistentvolumeclaims", "resourceclaims"])
const reasonFor = (sent: Sent, actor: string): string | undefined => {
  if (component(actor) === "controller-manager" && sent.resource !== "nodes") {
    if (sent.verb === "create") return unbatched.has(sent.resource) ? undefined : "create"
    // Binding a claim also updates the status of its volume, and the sync of a pod that of its ResourceClaims.
    if (sent.verb === "update" && sent.subresource === "status" && sent.resource !== "pods"
      && sent.resource !== "persistentvolumes" && sent.resource !== "resourceclaims") return `report ${sent.key}`
  }
  switch (`${component(actor)} ${requestOf(sent)}`) {
    case "scheduler create pods/binding":
      return `bind ${sent.key}`
    case "controller-manager update nodes/status":
      return `node-lifecycle:${sent.key}`
    case "kubelet patch nodes/status":
      return "node"
    case "kubelet patch pods/status":
      return sent.key
    default:
      return undefined
  }
}

const requestsHaveReasons = always("cluster.requests-match-plan",
  "a component sends only the requests that it planned, and no more often than planned", [], ({ now, views }) => {
    const reasons = new Map<string, Map<string, number>>()
    const waiting = new ByActor<true>()
    /** A static pod's mirror has another uid, and a restarted kubelet may terminate one that it never started. */
    const statics = new Map<string, string>()
    const podOf = (uid: string): string => {
      const pod = now.pods.known(uid)
      return pod === undefined ? statics.get(uid) ?? uid : keyOf(pod)
    }
    return (line) => {
      const { actor, entity, event } = line
      if (event.type === "process.crashed" || event.type === "process.stopped") {
        reasons.delete(event.process)
        return undefined
      }
      if (event.type === "podWorker.started" && event.isStatic === true) {
        statics.set(entity, `${event.namespace}/${event.pod}`)
      }
      const rules = reasonsOf[component(actor)]
      if (rules === undefined || (component(actor) === "kubelet" && views.isExternal("kubelet"))) return undefined
      let allowances = reasons.get(actor)
      if (allowances === undefined) reasons.set(actor, allowances = new Map())
      if (event.type === "request.postponed") waiting.set(actor, entity, true)
      else if (event.type === "request.sent" && waiting.take(actor, entity) === undefined) {
        const reason = reasonFor(event, actor)
        if (reason === undefined) return undefined
        // A StatefulSet's sync creates its pods by name, without a plan.
        if (reason === "create" && allowances.has(`statefulset:${event.key.replace(/-\d+$/, "")}`)) return satisfied
        const allowance = allowances.get(reason) ?? 0
        if (allowance < 1) return `${actor} sent ${requestOf(event)} for ${event.key} without having planned it`
        allowances.set(reason, allowance - 1)
        return satisfied
      } else {
        const { gives, takes } = rules(line, podOf)
        if (gives !== undefined) allowances.set(gives[0], Math.max(0, allowances.get(gives[0]) ?? 0) + gives[1])
        if (takes !== undefined) allowances.delete(takes)
      }
      return undefined
    }
  },
  ["request.sent", "request.postponed", "podBinding.began", "sync.batchStarted", "sync.planned", "sync.failed",
    "key.taken", "key.done", "kubelet.registered", "podWorker.", "process.crashed", "process.stopped"], {
      trust: { witnessed: "that a controller has custom actions, or a kubelet works on a pod: either allows any "
        + "number of requests; only hot loops are bounded",
        by: ["cluster.deletion-justified", "cluster.user-fields-preserved"] }
    })

const begins: ReadonlySet<string> = new Set(["kv.invoked", "write.requested", "read.requested", "request.sent"])
const nothingIsLeftOpen = eventually("cluster.no-pending-requests",
  "at quiescence no request has been waiting long for its response", [], (history) => {
    const open = new ByActor<Line>()
    return {
      line: (line) => {
        const { actor, entity, event } = line
        if (event.type === "process.crashed" || event.type === "process.stopped") {
          open.forget(event.process)
          return
        }
        const name = event.type === "kv.invoked" || event.type === "kv.returned" ? event.id : entity
        if (begins.has(event.type)) open.set(actor, name, line)
        else open.take(actor, name)
      },
      holds: () => {
        for (const [, , { actor, at_ms, entity, event, seq }] of open) {
          if (history.at_ms - at_ms <= sync_ms) continue
          return about([], `line ${seq}, ${event.type} of ${actor} ${entity}, has had no response since ${at_ms} ms`)
        }
        return satisfied
      }
    }
  }, ["kv.", "write.", "read.", "request.", "process.crashed", "process.stopped"])

export const properties: ReadonlyArray<Property> = [nothingIsLeftOpen, outcomesAreReported, requestsHaveReasons]
