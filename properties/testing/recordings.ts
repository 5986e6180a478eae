/**
 * For tests: converts recorded watches of a real cluster into committed changes, in revision order, starting at each
 * kind's initial list. After a relist, changes missed in the gap become `object.seen` and `object.deleted` events.
 */
import type { Event, Line } from "#model/events.ts"
import { chartOf } from "#model/observed.ts"
import { realRecords } from "#traces/fixtures/real.ts"

interface Stored {
  readonly apiVersion?: string
  readonly kind?: string
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly uid: string
    readonly resourceVersion: string }
  readonly items?: ReadonlyArray<Stored>
}
interface Recorded {
  readonly at: string
  readonly type: string
  readonly resource: string
  readonly object: Stored
}
type Told = Pick<Line, "at_ms" | "entity"> & { readonly event: Event & { readonly revision: number }
  readonly chart: string }

const types: Readonly<Record<string, string>> =
  { ADDED: "object.created", MODIFIED: "object.updated", DELETED: "object.deleted" }

class Reader {
  readonly #present = new Map<string, Map<string, Stored>>()
  readonly told: Array<Told> = []

  line({ at, object, resource, type }: Recorded): void {
    if (type === "LIST") this.#list(Date.parse(at), resource, object)
    const told = types[type]
    if (told === undefined) return
    this.#change(Date.parse(at), told, resource, object, Number(object.metadata.resourceVersion))
  }

  #list(at_ms: number, resource: string, list: Stored): void {
    const revision = Number(list.metadata.resourceVersion)
    const before = this.#present.get(resource) ?? new Map<string, Stored>()
    const kind = list.kind?.replace(/List$/, "")
    const items = (list.items ?? []).map((item) => ({ apiVersion: list.apiVersion, kind, ...item }) as Stored)
    const uids = new Set(items.map(({ metadata }) => metadata.uid))
    for (const [uid, object] of before) {
      if (!uids.has(uid)) this.#change(at_ms, "object.deleted", resource, object, revision, "")
    }
    for (const item of items) {
      const known = before.get(item.metadata.uid)
      if (known?.metadata.resourceVersion === item.metadata.resourceVersion) continue
      this.#change(at_ms, "object.seen", resource, item, revision, known === undefined ? chartOf(resource) : "")
    }
  }

  #change(
    at_ms: number, type: string, resource: string, object: Stored, revision: number, chart = chartOf(resource)
  ): void {
    const { name, namespace, uid } = object.metadata
    const present = this.#present.get(resource) ?? new Map<string, Stored>()
    this.#present.set(resource, present)
    const previous = present.get(uid)
    if (type === "object.deleted") present.delete(uid)
    else present.set(uid, object)
    const key = `/registry/${resource}/${namespace === undefined ? "" : `${namespace}/`}${name}`
    const event = { type, resource, key, revision, object, ...(type === "object.updated" ? { previous } : {}) }
    this.told.push({ at_ms, chart, entity: uid, event: event as unknown as Told["event"] })
  }
}

/** An action on the recorded cluster, or a condition that the recording waited for. */
export interface Step {
  readonly at_ms: number
  readonly type: "USER" | "FAULT" | "REACHED" | "BEGINS" | "ENDS"
  /** "POST /api/v1/nodes", "kubectl drain w1", "kill9 kcm0", "3 pods run" */
  readonly what: string
  readonly code?: number
  /** JSON. */
  readonly body?: string
}
const steps: ReadonlySet<string> = new Set(["USER", "FAULT", "REACHED", "BEGINS", "ENDS"])
type Marked = Omit<Step, "at_ms" | "what"> & { readonly at: string; readonly did?: string; readonly what?: string }
/** The recorder truncated long bodies. Those are rebuilt from the object that the server created. */
const isWhole = (body: string): boolean => !body.startsWith("{") || body.endsWith("}")
export const recordedSteps = (file: string): ReadonlyArray<Step> => {
  const lines = realRecords<Marked>(file)
  const made = (cut: string): string => {
    const name = /"name":"([^"]+)"/.exec(cut)?.[1]
    const kind = /"kind":"([^"]+)"/.exec(cut)?.[1]
    const { apiVersion, spec } = realRecords<Recorded>(file).find(({ object, type }) => type === "ADDED"
      && object.kind === kind && object.metadata.name === name)!.object as Stored & { readonly spec: unknown }
    return JSON.stringify({ apiVersion, kind, metadata: { name }, spec })
  }
  return lines.filter(({ type }) => steps.has(type)).map(({ at, body, code, did, type, what = did ?? "" }) => ({
    type, what, at_ms: Date.parse(at), ...(code === undefined ? {} : { code }),
    ...(body === undefined ? {} : { body: isWhole(body) ? body : made(body) })
  }))
}

/** In revision order, with monotonic time. `chart` is empty for an event after a gap, which no chart can check. */
export const recordedLines = (file: string): ReadonlyArray<Line> => {
  const reader = new Reader()
  for (const line of realRecords<Recorded>(file)) reader.line(line)
  let now_ms = 0
  return reader.told.toSorted((a, b) => a.event.revision - b.event.revision).map(({ at_ms, ...told }, seq) => {
    now_ms = Math.max(now_ms, at_ms)
    return { seq, at_ms: now_ms, clock_ms: now_ms, actor: "etcd", state: "", ...told }
  })
}
