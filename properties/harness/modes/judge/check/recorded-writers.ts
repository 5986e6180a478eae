/**
 * Says who has made a recorded write, as far as an audit log or the object's managedFields show that.
 * Source: managedFieldsUpdater in k8s.io/apimachinery/pkg/util/managedfields, v1.36. A write that only removes fields
 * does not enter its manager.
 */
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import type { ApiObject } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { isChange } from "#properties/framework/history.ts"
import type { BrokenAt } from "#harness/checks/violation.ts"
import { plural } from "#harness/counts.ts"
import type { Verdict } from "#harness/modes/judge/check/verdict.ts"

type Entry = NonNullable<ApiObject["metadata"]["managedFields"]>[number]
type Fields = Readonly<Record<string, unknown>>

const controllerManager = "kube-controller-manager"
const components: ReadonlySet<string> = new Set([controllerManager, "kube-apiserver", "kube-scheduler", "kubelet"])
/** Node agents, cloud controllers and CSI sidecars write these under names of their own. */
const ofAgents: ReadonlySet<string> = new Set(["leases", "nodes", "persistentvolumes", "volumeattachments"])

const entriesOf = (object: ApiObject | undefined): ReadonlyArray<Entry> => {
  const entries = object?.metadata?.managedFields
  return Array.isArray(entries) ? entries : []
}

/** True if `part` has no field, item or value that `whole` lacks. */
const isWithin = (part: unknown, whole: unknown): boolean => {
  if (typeof part !== "object" || typeof whole !== "object" || part === null || whole === null) return part === whole
  if (Array.isArray(part)) return Array.isArray(whole) && part.every((a) => whole.some((b) => isWithin(a, b)))
  return Object.entries(part).every(([name, value]) => isWithin(value, (whole as Fields)[name]))
}

const statusOf = (object: ApiObject | undefined): unknown => (object as Fields | undefined)?.["status"]

/** The one manager whose entry has a new time or a new field. A time has whole seconds, so it may have neither. */
const managerOf = (object: ApiObject, previous: ApiObject | undefined): string | undefined => {
  const entries = entriesOf(object)
  let candidates = entries.filter((entry) => !entriesOf(previous).some((before) => isWithin(entry, before)))
  const changesOnlyStatus = (): boolean =>
    equal(
      { ...object, metadata: object.metadata.deletionTimestamp, status: 0 },
      { ...previous, metadata: previous?.metadata.deletionTimestamp, status: 0 }
    ) && !isWithin(statusOf(object), statusOf(previous))
  if (candidates.length === 0 && entries.length > 0 && changesOnlyStatus()) {
    candidates = entries.filter(({ subresource }) => subresource === "status")
  }
  return candidates.length === 1 ? candidates[0]!.manager : undefined
}

/** Users edit metadata, and remove parts of a spec. Another controller writes the status of a Job with managedBy. */
const isUsualForOthers = (object: ApiObject, previous: ApiObject): boolean => {
  if (object.kind === "Job" && object.spec.managedBy !== undefined) return true
  if (object.kind === "EndpointSlice" || !equal(statusOf(object), statusOf(previous))) return false
  return isWithin({ ...object, metadata: 0 }, { ...previous, metadata: 0 })
}

export class RecordedWriters {
  /** A distribution in one binary, or another implementation, has other names for its components. */
  #hasUsualNames = false
  readonly #unnamed = new WeakSet<Line["event"]>()
  readonly #ofComponents = new WeakSet<Line["event"]>()
  /** By property. */
  readonly #unattributed = new Map<string, number>()

  /** Returns the line with a `writer`, if that is known to be no component. The properties then treat it as a user. */
  named(line: Line, agents?: ReadonlyMap<number, string>): Line {
    const { event } = line
    if (!isChange(event) || event.resource === "events") return line
    const object = event.object as ApiObject
    this.#hasUsualNames ||= entriesOf(object).some(({ manager }) => manager === controllerManager)
    if (event.type === "object.seen") return line
    const previous = event.type === "object.updated" ? (event.previous as ApiObject) : undefined
    const name =
      agents?.get(event.revision) || (event.type === "object.deleted" ? undefined : managerOf(object, previous))
    if (typeof name !== "string") {
      this.#unnamed.add(event)
      return line
    }
    if (components.has(name)) this.#ofComponents.add(event)
    const isPodStatus =
      event.resource === "pods" && previous !== undefined && !equal(statusOf(object), statusOf(previous))
    // The guarantees about a pod's status hold whichever client writes it.
    if (isPodStatus) return line
    const mayBeComponent = !this.#hasUsualNames || components.has(name) || ofAgents.has(event.resource)
    if (mayBeComponent && !name.startsWith("kubectl")) return line
    return { ...line, event: { ...event, writer: externalWriter + name } }
  }

  isByComponent(event: Line["event"]): boolean {
    return this.#ofComponents.has(event)
  }

  /** True if the violation blames a component for a write that another client may have made. It is then counted. */
  isUnattributed({ id, line: { entity, event }, mismatches = [], objects }: BrokenAt): boolean {
    const blamesWriter = mismatches.some(({ condition }) => condition) && objects.some(({ uid }) => uid === entity)
    if (!blamesWriter || event.type !== "object.updated" || !this.#unnamed.has(event)) return false
    const object = event.object as ApiObject
    const previous = event.previous as ApiObject
    // The properties attribute a deletion by the condition that precedes it.
    if (object.metadata.deletionTimestamp !== previous.metadata.deletionTimestamp) return false
    if (!isUsualForOthers(object, previous)) return false
    this.#unattributed.set(id, (this.#unattributed.get(id) ?? 0) + 1)
    return true
  }

  /** A property that such a write may have violated is not *held*. */
  applyTo(verdict: Verdict): Verdict {
    if (verdict.verdict !== "held" || !this.#unattributed.has(verdict.id)) return verdict
    const reason = "the client of a write that could violate it is unknown"
    return { ...verdict, times: 0, verdict: "not judged", reason }
  }

  get notes(): ReadonlyArray<string> {
    return Array.from(
      this.#unattributed,
      ([id, writes]) =>
        `${plural(writes, "write")} of an unknown client would violate ${id} if the component were that client; ` +
        "an audit log names the clients"
    )
  }
}
