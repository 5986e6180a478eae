/** Finds the refused attempt that explains a liveness violation. It is for display: no verdict depends on it. */
import type { Line } from "#model/events.ts"
import type { NamedObject } from "#traces/mentions.ts"

/** The outcome of one try at some work, such as a pod's eviction. */
interface Attempt {
  /** The same for every try at that work. */
  readonly work: string
  readonly subject: NamedObject
  readonly isRefused: boolean
  readonly line: Line
}

type Request = Extract<Line["event"], { readonly type: "request.sent" }>

/** NotFound and Conflict say that the client's view was stale, and not that the server refuses the work. */
export const isRefusal = (code: number): boolean => code >= 400 && code !== 404 && code !== 409

/** The objects and their dependents, at any depth, without those that the trace deletes. */
const liveSubjects = (
  named: ReadonlyArray<NamedObject>,
  all: ReadonlyArray<NamedObject>,
  lines: ReadonlyArray<Line>
): ReadonlyArray<NamedObject> => {
  const uids = new Set(named.map(({ uid }) => uid))
  // An owner is created before its dependents.
  for (const { owners, uid } of all) if (owners.some((owner) => uids.has(owner))) uids.add(uid)
  for (const { entity, event } of lines) if (event.type === "object.deleted") uids.delete(entity)
  return all.filter(({ uid }) => uids.has(uid))
}

/** The requests, scheduling cycles and probes that concern the subjects. */
function* attemptsAt(subjects: ReadonlyArray<NamedObject>, lines: ReadonlyArray<Line>): Generator<Attempt> {
  const byUid = new Map(subjects.map((subject) => [subject.uid, subject]))
  const byKey = new Map(subjects.map((subject) => [`${subject.resource}/${subject.key}`, subject]))
  // A creation names no object, so it concerns the object whose sync sent it.
  const bySync = new Map(subjects.map((subject) => [`${subject.kind?.toLowerCase()}:${subject.key}`, subject]))
  const requests = new Map<string, Request>()
  for (const line of lines) {
    const { actor, entity, event } = line
    if (event.type === "request.sent") {
      requests.set(`${actor} ${entity}`, event)
    } else if (event.type === "request.answered") {
      const request = requests.get(`${actor} ${entity}`)
      if (request === undefined) continue
      const { key, resource, subresource = "", sync, verb } = request
      const subject = byKey.get(`${resource}/${key}`) ?? bySync.get(sync?.key ?? "")
      const work = `${verb} ${resource}/${subresource}`
      if (subject !== undefined) yield { work, subject, isRefused: isRefusal(event.code), line }
    } else if (event.type === "scheduling.failed" || event.type === "scheduling.placed") {
      const subject = byUid.get(event.uid)
      const isRefused = event.type === "scheduling.failed"
      if (subject !== undefined) yield { work: "scheduling", subject, isRefused, line }
    } else if (event.type === "probe.failed" || event.type === "probe.succeeded") {
      const subject = byUid.get(entity.split("/")[0]!)
      if (subject !== undefined) yield { work: entity, subject, isRefused: event.type === "probe.failed", line }
    }
  }
}

/**
 * Returns the first of a series of refusals that lasts until the end of `lines`. Of several series, one about a named
 * object comes before one about a dependent, and then the one that began last.
 */
export const refusedAttempt = (
  named: ReadonlyArray<NamedObject>,
  all: ReadonlyArray<NamedObject>,
  lines: ReadonlyArray<Line>
): Line | undefined => {
  const firstRefusals = new Map<string, Attempt>()
  for (const attempt of attemptsAt(liveSubjects(named, all, lines), lines)) {
    const series = `${attempt.subject.uid} ${attempt.work}`
    if (!attempt.isRefused) firstRefusals.delete(series)
    else if (!firstRefusals.has(series)) firstRefusals.set(series, attempt)
  }
  const lasting = [...firstRefusals.values()]
  return (lasting.findLast(({ subject }) => named.includes(subject)) ?? lasting.at(-1))?.line
}
