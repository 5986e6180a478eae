/**
 * No component of the control plane repeats a write that changes nothing, be it simulated or external. Its requests
 * and their responses show that. idle-writes.ts has stricter checks for some simulated components.
 */
import { hasFailed } from "#model/controllers/disruption/decision.ts"
import type { Line } from "#model/events.ts"
import type { Resource } from "#model/kinds.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { externalActor, kindOfProcess } from "#properties/framework/history/clients.ts"
import { about, always, type MonitorResult, type Property, satisfied } from "#properties/framework/property.ts"

/** A sync on a stale cache may repeat a write, and so may a retry after a lost response. */
const repeats_max = 10 // ASSUMED

const delayed = {
  name: "stale-cache",
  reason: "While a fault delays a component, it cannot see that its write has been made already."
}

/** Source: getNewReplicaSet in pkg/controller/deployment/sync.go, v1.36. */
const afterRefusal = {
  name: "retry-backoff",
  reason: "A controller reports a refused request in its status at each attempt, without comparing that first."
}

/** Source: failSafe in pkg/controller/disruption/disruption.go, v1.36. */
const failedSync = {
  name: "failed-budget-sync",
  reason: "The disruption controller reports a failed sync at each change of a pod, without comparing that first."
}

/** True if the PDB reports a failed sync, and the pods of its namespace have changed at least that often since. */
const followsPods = ({ now }: History, uid: string, count: number): boolean => {
  const { object: budget, revision = 0 } = now.poddisruptionbudgets.versions(uid).at(-1) ?? {}
  if (budget === undefined || !hasFailed(budget)) return false
  const changes = [...now.pods.changedBy("namespace", budget.metadata.namespace, 0)]
    .flatMap((pod) => now.pods.versions(pod))
    .filter((version) => version.revision > revision)
  return changes.length >= count
}

interface Repeats {
  readonly revision: number
  readonly count: number
  /** The event of the last one. */
  readonly seq: number
}

interface Write {
  readonly resource: Resource
  readonly key: string
  readonly seq: number
}

type Sent = Extract<Line["event"], { readonly type: "request.sent" }>

/** The actor of all external clients also stands for kubectl and for users' controllers. */
const isOfComponent = ({ requests }: History, actor: string, { subresource }: Sent): boolean => {
  if (actor === externalActor) return !requests.isSimulated && subresource === "status"
  return /^(external|scheduler|(cloud-)?controller-manager)\//.test(actor)
}

const monitor = (history: History) => {
  const sent = new ByActor<Write>()
  /** By the uid of an object: the version that was last written in vain, and how often. */
  const repeats = new ByActor<Repeats>()
  /** By actor: the event of its last refused request. */
  const refused = new Map<string, number>()
  return ({ actor, at_ms, entity, event, seq }: Line): MonitorResult => {
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const memory of [sent, repeats]) memory.forget(event.process)
    } else if (event.type === "request.sent") {
      const isUpdate = event.verb === "update" || event.verb === "patch"
      const write = { resource: event.resource as Resource, key: event.key, seq }
      if (isUpdate && isOfComponent(history, actor, event)) sent.set(actor, entity, write)
    }
    if (event.type === "request.sent") return undefined
    if (event.type === "request.answered" && event.code >= 400) refused.set(actor, seq)
    const write = sent.take(actor, entity)
    if (write === undefined || event.type !== "request.answered") return undefined
    const { revision, uid } = event
    if (revision === undefined || uid === undefined) return undefined
    const version = history.now[write.resource]?.written(uid, revision)
    if (version === undefined || version.seq > write.seq) return satisfied
    if (history.able.wasDelayed(kindOfProcess(actor), at_ms - viewLag_ms, at_ms)) return delayed
    const before = repeats.get(actor, uid)
    const isRepeat = before?.revision === revision
    const isRetry = isRepeat && (refused.get(actor) ?? 0) > before.seq
    const count = isRepeat && !isRetry ? before.count + 1 : 1
    repeats.set(actor, uid, { revision, count, seq })
    if (isRetry) return afterRefusal
    if (count <= repeats_max) return satisfied
    if (followsPods(history, uid, count - repeats_max)) return failedSync
    return about([version.object], `${actor} wrote ${write.resource}/${write.key} ${count} times without changing it`)
  }
}

export const noRedundantWrites: Property = always(
  "cluster.no-redundant-writes",
  `the scheduler and the controllers repeat a write that changes nothing at most ${repeats_max} times`,
  [112],
  monitor,
  ["request.", "process.crashed", "process.stopped"]
)
