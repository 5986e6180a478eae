/** What an object's own fields and events say about its state, and the writes that have led to it. */
import { objectText } from "#model/difference.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { isChange } from "#properties/framework/history.ts"
import { plural } from "#properties/harness/engine/counts.ts"
import { lackOf, problemConditions } from "#properties/harness/engine/explain/goals.ts"
import { type Reason, secondsText, whenText } from "#properties/harness/engine/explain/link.ts"
import type { Past } from "#properties/harness/engine/explain/past.ts"
import { rootOfCommit } from "#properties/harness/engine/explain/roots.ts"
import { changesText } from "#traces/changes.ts"

/** The client, with the sync that has sent the request if the trace shows it. */
const writerText = (commit: Line, lines: ReadonlyArray<Line>): string => {
  const writer = ("writer" in commit.event && commit.event.writer) || "A client"
  let line = commit
  while (line.event.type !== "request.sent" && (line.cause ?? Infinity) < line.seq) line = lines[line.cause!]!
  const { event } = line
  const isSame = event.type === "request.sent" && isChange(commit.event) && commit.event.key.endsWith(`/${event.key}`)
  return isSame && event.sync !== undefined ? `${writer} (${event.sync.key.split(":")[0]})` : writer
}

const commitReasons = (commit: Line | undefined, action: string, { lines }: Past, more = ""): ReadonlyArray<Reason> => {
  // A recording does not show what came before it.
  if (commit === undefined || commit.event.type === "object.seen") return []
  const says = `${writerText(commit, lines)} ${action} at ${whenText(commit)}${more}.`
  return [{ basis: "event", name: commit.event.type, seq: commit.seq, says, roots: rootOfCommit(commit, lines) }]
}

const deletionOf = (object: ApiObject, past: Past): Line | undefined =>
  past.since(object, ({ metadata }) => metadata.deletionTimestamp !== undefined) ?? past.commitsOf(object).at(-1)

const terminationReasons = (object: ApiObject, past: Past): ReadonlyArray<Reason> => {
  const { deletionTimestamp, finalizers = [] } = object.metadata
  if (deletionTimestamp === undefined) return []
  const deleted = commitReasons(deletionOf(object, past), "deleted it", past)
  if (finalizers.length === 0) return deleted
  return [...deleted, { basis: "obstacle", name: "finalizer", says: `It has the finalizers ${finalizers.join(", ")}.` }]
}

/** The probes of a container whose last result is a failure. */
const probeReasons = (pod: Pod, container: string, { lines }: Past): ReadonlyArray<Reason> => {
  const own = lines.filter(({ entity }) => entity.startsWith(`${pod.metadata.uid}/${container}/`))
  return [...new Set(own.map(({ entity }) => entity))].flatMap((probe): ReadonlyArray<Reason> => {
    const events = own.filter(({ entity }) => entity === probe)
    const result = events.findLast(({ event }) => event.type === "probe.failed" || event.type === "probe.succeeded")
    const settings = events.findLast(({ event }) => event.type === "probe.began")?.event
    if (result?.event.type !== "probe.failed" || settings?.type !== "probe.began") return []
    const { delay_ms, failureThreshold, kind, period_ms } = settings
    const timing = `delay ${secondsText(delay_ms)}, period ${secondsText(period_ms)}`
    const subject = `Its ${kind} probe (${timing}, failureThreshold ${failureThreshold})`
    const says = `${subject} failed at ${whenText(result)}: ${result.event.why}.`
    return [{ basis: "event", name: result.event.type, seq: result.seq, says }]
  })
}

const containerText = ({ lastState, name, restartCount, state }: ContainerStatus): string => {
  const { terminated, waiting } = state
  const facts = [state.running === undefined ? "does not run" : "runs, but is not ready"]
  if (waiting !== undefined) facts[0] = `waits (${[waiting.reason, waiting.message].filter(Boolean).join(": ")})`
  if (restartCount > 0) facts.push(`has had ${plural(restartCount, "restart")}`)
  const exit = terminated ?? lastState?.terminated
  if (exit !== undefined) facts.push(`last exited with ${exit.exitCode} (${exit.reason})`)
  return `Container ${name} ${facts.join("; it ")}.`
}

/** These only say that something else comes first. */
const ordinaryWaits: ReadonlySet<string | undefined> = new Set(["ContainerCreating", "PodInitializing"])

const containerReasons = (pod: Pod, past: Past): ReadonlyArray<Reason> => {
  const { containerStatuses = [], initContainerStatuses = [], message, reason } = pod.status
  if (reason) return [{ basis: "status", name: reason, says: `Its status has the reason ${reason}: ${message ?? ""}` }]
  if (pod.metadata.deletionTimestamp !== undefined) return []
  const blocking = [...initContainerStatuses, ...containerStatuses].find(
    ({ ready, state }) => !ready && state.terminated?.exitCode !== 0 && !ordinaryWaits.has(state.waiting?.reason)
  )
  if (blocking === undefined) return []
  return [
    { basis: "status", name: "container", says: containerText(blocking) },
    ...probeReasons(pod, blocking.name, past)
  ]
}

const conditionReasons = (object: ApiObject): ReadonlyArray<Reason> =>
  problemConditions(object)
    .filter(({ reason }) => reason !== undefined && reason !== "ContainersNotReady" && reason !== "PodFailed")
    .map(({ message, reason, status, type }) => {
      const says = `Its condition ${type} is ${status} (${[reason, message].filter(Boolean).join(": ")}).`
      return { basis: "status", name: type, says }
    })

/** A status follows the removal of a pod within this time. */
const statusLag_ms = 1_000

/** The last pod that a workload has lost since it was at its goal. */
const lostPodReasons = (owner: ApiObject, past: Past): ReadonlyArray<Reason> => {
  const lacking = past.since(owner, (version) => lackOf(version, past) !== undefined)
  const pod = past.removedPodsOf(owner, (lacking?.at_ms ?? past.history.at_ms) - statusLag_ms).at(-1)
  if (pod === undefined) return []
  const disruption = problemConditions(pod).find(({ type }) => type === "DisruptionTarget")
  const reason = disruption === undefined ? "" : `: ${disruption.reason}`
  return commitReasons(deletionOf(pod, past), `deleted its pod ${pod.metadata.name}`, past, reason)
}

const isCordoned = ({ spec }: Node): boolean => spec.unschedulable === true

export const ownReasons = (object: ApiObject, past: Past): ReadonlyArray<Reason> => [
  ...terminationReasons(object, past),
  ...conditionReasons(object),
  ...(isKind(object, "Pod") ? containerReasons(object, past) : lostPodReasons(object, past)),
  ...(isKind(object, "Node") ? commitReasons(past.since(object, isCordoned), "cordoned it", past) : [])
]

const changesLength_max = 200

/** The write that gave the object its spec. */
export const lastSpecChange = (object: ApiObject, past: Past): ReadonlyArray<Reason> => {
  const commit = past.since(object, ({ metadata }) => metadata.generation === object.metadata.generation)
  if (commit?.event.type !== "object.updated") return commitReasons(commit, `created ${objectText(object)}`, past)
  const specOf = (version: unknown): object => ({ spec: Object(version).spec })
  const changes = changesText(specOf(commit.event.previous), specOf(commit.event.object))
  if (changes === "") return []
  const short = changes.length > changesLength_max ? `${changes.slice(0, changesLength_max)}…` : changes
  return commitReasons(commit, `changed ${objectText(object)}`, past, `: ${short}`)
}

/** The deletion of an object that no longer exists. */
export const removal = (object: ApiObject, past: Past): ReadonlyArray<Reason> =>
  commitReasons(deletionOf(object, past), "deleted it", past)
