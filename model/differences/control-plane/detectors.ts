/** Detects the situations of the control plane's differences. */
import type { Detector } from "#model/differences/difference.ts"
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf, zonedTimeOf } from "#model/objects/time.ts"

/** The object that the event creates or updates, if it is of one of these resources. */
const writtenAt = <Shape>({ event }: Line, ...resources: ReadonlyArray<string>): (ApiObject & Shape) | undefined =>
  (event.type === "object.created" || event.type === "object.updated") && resources.includes(event.resource)
    ? (event.object as ApiObject & Shape)
    : undefined

/** Makes a detector that is true of each written version which passes the test. */
export const onWrite =
  <Shape>(resources: ReadonlyArray<string>, test: (object: ApiObject & Shape) => boolean) =>
  (): Detector =>
  (line) => {
    const object = writtenAt<Shape>(line, ...resources)
    return object !== undefined && test(object)
  }

export const isOwnService = ({ metadata }: ApiObject): boolean =>
  metadata.namespace === "default" && metadata.name === "kubernetes"

export const admissionInputDuringFault = (): Detector => {
  let faults = 0
  return (line) => {
    const { event } = line
    const isFault = event.type === "fault.injected" || event.type === "fault.ended"
    if (isFault && /^(?:network|nic)\.|^process\.pause/.test(event.fault.type)) {
      faults += event.type === "fault.injected" ? 1 : -1
    }
    if (faults <= 0) return false
    const labels = writtenAt(line, "namespaces")?.metadata.labels
    return writtenAt(line, "limitranges") !== undefined || labels?.["resource.kubernetes.io/admin-access"] !== undefined
  }
}

export const unchargedUsage = (): Detector => (line) => {
  const { event } = line
  const quota = writtenAt<{ spec?: { hard?: object } }>(line, "resourcequotas")
  if (quota !== undefined) return Object.keys(quota.spec?.hard ?? {}).some((name) => name.includes("deviceclass."))
  if (event.type !== "object.updated" || event.resource !== "pods") return false
  const hasDeadline = (pod: unknown): boolean => (pod as Pod).spec.activeDeadlineSeconds !== undefined
  return hasDeadline(event.object) && !hasDeadline(event.previous)
}

export const stoppedServer = (): Detector => {
  const endpoints = new Set<string>()
  return (line) => {
    const object = writtenAt(line, "endpoints", "endpointslices")
    if (object !== undefined && isOwnService(object)) endpoints.add(object.metadata.uid)
    const { event } = line
    const hasEnded = event.type === "process.crashed" || event.type === "process.stopped"
    return hasEnded && event.process.startsWith("api-server/") && endpoints.size > 0 && [...endpoints]
  }
}

/** Makes a detector that is true of each update or deletion of an object which passed the test before it. */
export const changeOf =
  (resources: ReadonlyArray<string>, test: (previous: ApiObject) => boolean) =>
  (): Detector =>
  ({ event }) =>
    (event.type === "object.updated" || event.type === "object.deleted") &&
    resources.includes(event.resource) &&
    test((event.type === "object.updated" ? event.previous : event.object) as ApiObject)

export const conflictAfterChange = (): Detector => {
  let hasChange = false
  return ({ event }) => {
    hasChange ||= event.type === "change.applied"
    return hasChange && event.type === "request.answered" && event.reason === "Conflict"
  }
}

/** A token bucket delays a retry only after a burst of 100, and gains one token in 100 ms. */
export const retriesBeyondBurst = (): Detector => {
  const full_ms = new Map<string, number>()
  return ({ at_ms, entity, event }) => {
    const queue = event.type === "retry.postponed" && /^(?:job|horizontalpodautoscaler|service_lb):/.exec(entity)?.[0]
    if (!queue) return false
    full_ms.set(queue, Math.max(at_ms, full_ms.get(queue) ?? 0) + 100)
    return full_ms.get(queue)! - at_ms > 100 * 100
  }
}

const day_ms = 86_400_000

export interface Scheduled {
  readonly spec: { readonly timeZone?: string }
  readonly status?: { readonly lastScheduleTime?: string }
}

export const isNearClockChange = ({ metadata, spec: { timeZone }, status }: ApiObject & Scheduled): boolean => {
  if (timeZone === undefined) return false
  const last_ms = millisOf(status?.lastScheduleTime ?? metadata.creationTimestamp)
  const offsetAt = (at_ms: number): string => zonedTimeOf(at_ms, timeZone).replace(/^.*T[\d:]+/, "")
  return offsetAt(last_ms - day_ms) !== offsetAt(last_ms + day_ms)
}
