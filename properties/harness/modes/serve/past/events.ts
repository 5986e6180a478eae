/**
 * The Events that Kubernetes' components would have recorded for what a trace shows.
 * Source: pkg/kubelet/events/event.go, pkg/scheduler/schedule_one.go, pkg/controller/controller_utils.go, v1.36.
 * Deviates: Events never expire and have no rate limit. Those of volumes, images and nodes' conditions are missing.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, isKind, keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { timeOf } from "#model/objects/time.ts"
import { addressOf } from "#properties/framework/event-objects.ts"
import { isChange } from "#properties/framework/history.ts"
import type { Versions } from "#harness/modes/serve/past/versions.ts"

interface Occurrence {
  /** The uid of its object, or "resource/key". */
  readonly about: string
  readonly reason: string
  readonly message: string
  /** Default: the controller of the object's kind. */
  readonly component?: string
}

const warnings: ReadonlySet<string> = new Set(["FailedScheduling", "FailedCreate", "Unhealthy", "BackOff", "Failed"])

const schedulingFailure = (pod: Pod | undefined): string | undefined =>
  pod?.status?.conditions?.find(({ reason, type }) => type === "PodScheduled" && reason === "Unschedulable")?.message

const ofScheduler = (pod: Pod, previous: Pod | undefined): Occurrence | undefined => {
  const common = { about: pod.metadata.uid, component: "default-scheduler" }
  if (previous !== undefined && !previous.spec?.nodeName && pod.spec?.nodeName) {
    return { ...common, reason: "Scheduled", message: `Successfully assigned ${keyOf(pod)} to ${pod.spec.nodeName}` }
  }
  const message = schedulingFailure(pod)
  if (message === undefined || message === schedulingFailure(previous)) return undefined
  return { ...common, reason: "FailedScheduling", message }
}

const ofCommit = (type: string, object: ApiObject, previous: ApiObject | undefined): Occurrence | undefined => {
  const { name } = object.metadata
  const about = controllerOf(object)?.uid ?? ""
  if (type === "object.deleted") return undefined
  if (isKind(object, "ReplicaSet") && type !== "object.seen") {
    const from = (previous as typeof object | undefined)?.spec?.replicas ?? 0
    const to = object.spec?.replicas ?? 0
    const message = `Scaled ${to > from ? "up" : "down"} replica set ${name} from ${from} to ${to}`
    return from === to ? undefined : { about, reason: "ScalingReplicaSet", message }
  }
  if (type !== "object.created") return isKind(object, "Pod") ? ofScheduler(object, previous as Pod) : undefined
  if (isKind(object, "Pod")) return { about, reason: "SuccessfulCreate", message: `Created pod: ${name}` }
  return isKind(object, "Job") ? { about, reason: "SuccessfulCreate", message: `Created job ${name}` } : undefined
}

const ofKubelet = ({ entity, event }: Line): Omit<Occurrence, "component"> | undefined => {
  const [about = "", container, probe = ""] = entity.split("/")
  switch (event.type) {
    case "container.started":
      return { about: event.podUid, reason: "Started", message: `Started container ${event.name}` }
    case "podWorker.terminating":
      if (event.reason === "finished") return undefined
      return { about, reason: "Killing", message: `Stopping the containers (${event.reason})` }
    case "probe.failed":
      return {
        about,
        reason: "Unhealthy",
        message: `${probe.replace(/^./, (first) => first.toUpperCase())} probe failed: ${event.why}`
      }
    case "containerStatus.backedOff":
      return { about, reason: "BackOff", message: `Back-off restarting failed container ${container}` }
    case "containerStatus.pullFailed":
      return { about, reason: "Failed", message: `Failed to pull image "${event.image}"` }
    default:
      return undefined
  }
}

const occurrenceAt = (line: Line): Occurrence | undefined => {
  const { entity, event } = line
  if (isChange(event)) {
    return ofCommit(
      event.type,
      event.object as ApiObject,
      "previous" in event ? (event.previous as ApiObject) : undefined
    )
  }
  if (event.type === "sync.failed" && event.verb === "create") {
    const address = addressOf(line)
    const about = "uid" in address ? address.uid : `${address.resource}/${address.key}`
    return { about, reason: "FailedCreate", message: `Error creating: ${event.message ?? event.reason}` }
  }
  if (event.type === "taintEviction.started") {
    const message = `Marking for deletion Pod ${event.pod}`
    return { about: entity, reason: "TaintManagerEviction", message, component: "taint-eviction-controller" }
  }
  const occurrence = ofKubelet(line)
  return occurrence && { ...occurrence, component: "kubelet" }
}

interface Series {
  readonly first: Line
  readonly count: number
}

const eventOf = (
  subject: ApiObject,
  occurrence: Occurrence,
  series: Series,
  line: Line,
  epoch_ms: number
): ApiObject => {
  const { apiVersion, kind, metadata } = subject
  const { name, namespace, uid } = metadata
  const { component = `${kind.toLowerCase()}-controller`, message, reason } = occurrence
  const firstTimestamp = timeOf(epoch_ms + series.first.at_ms)
  return {
    apiVersion: "v1",
    kind: "Event",
    metadata: {
      name: `${name}.${String(series.first.seq).padStart(8, "0")}`,
      namespace: namespace ?? "default",
      uid: `event-${series.first.seq}`,
      resourceVersion: metadata.resourceVersion,
      creationTimestamp: firstTimestamp
    },
    involvedObject: { apiVersion, kind, name, namespace, uid },
    type: warnings.has(reason) ? "Warning" : "Normal",
    reason,
    message,
    source: { component },
    count: series.count,
    firstTimestamp,
    lastTimestamp: timeOf(epoch_ms + line.at_ms)
  } as unknown as ApiObject
}

/** Adds the Events, except those for whose object and reason the file has real ones. */
export const addEvents = (versions: Versions, lines: ReadonlyArray<Line>, epoch_ms: number): void => {
  const real = versions.lastOfEach("events").map((event) => {
    const { involvedObject, reason } = Object(event)
    return `${involvedObject?.uid} ${reason}`
  })
  const recorded = new Set(real)
  const subjects = new Map<string, ApiObject>()
  const seriesByContent = new Map<string, Series>()
  for (const line of lines) {
    const { entity, event, seq } = line
    if (isChange(event)) {
      const object = event.object as ApiObject | undefined
      if (typeof object?.metadata?.name !== "string" || typeof object.kind !== "string") continue
      subjects.set(entity, object).set(`${event.resource}/${keyOf(object)}`, object)
    }
    const occurrence = occurrenceAt(line)
    const subject = occurrence && subjects.get(occurrence.about)
    if (occurrence === undefined || subject === undefined) continue
    const topic = `${subject.metadata.uid} ${occurrence.reason}`
    if (recorded.has(topic)) continue
    // Each refusal has another generated name.
    const content = occurrence.reason === "FailedCreate" ? topic : `${topic} ${occurrence.message}`
    const before = seriesByContent.get(content)
    const series = { first: before?.first ?? line, count: (before?.count ?? 0) + 1 }
    seriesByContent.set(content, series)
    const object = eventOf(subject, occurrence, series, line, epoch_ms)
    versions.add("events", object, { seq, revision: 0, object })
  }
}
