/**
 * The committed objects of a run in a form that two clusters can share: without generated names, uids, times and
 * addresses, and without the node that a pod got. Objects with generated names are merged into one entry.
 */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isRecord } from "#model/objects/record.ts"
import { isDeviation, isRejectedByChance, withoutDeviations } from "#harness/external/on-kubernetes/deviating-fields.ts"
import { isChange } from "#properties/framework/history.ts"

/** By a path without list indexes: the values there, sorted and joined. */
export type Fields = ReadonlyMap<string, string>

/** Heartbeats, the records of allocations, and what only a real API server has. */
const leftOutResources: ReadonlySet<string> = new Set([
  "apiservices",
  "events",
  "flowschemas",
  "ipaddresses",
  "leases",
  "prioritylevelconfigurations",
  "ranges"
])

/** Deviates: The simulator has neither the ConfigMaps nor the PriorityClasses that a real API server creates. */
const isLeftOut = (resource: string, { metadata }: ApiObject): boolean =>
  leftOutResources.has(resource) ||
  // The simulated controller manager writes Endpoints only on request.
  (resource === "endpoints" && metadata.labels?.["endpoints.kubernetes.io/managed-by"] !== undefined) ||
  (resource === "configmaps" && metadata.namespace === "kube-system" && metadata.name.includes("apiserver")) ||
  (resource === "priorityclasses" && metadata.name.startsWith("system-"))

/** These say who wrote, how often, or in which words. */
const leftOutFields: ReadonlySet<string> = new Set([
  "managedFields",
  "resourceVersion",
  "generation",
  "observedGeneration",
  "generateName",
  "uid",
  "message"
])
/** These follow from a choice or from the time, so only their presence counts. */
const chosenFields =
  /(nodeName|[nN]odePort|containerID|imageID|restartCount|\bhash|selected-node|endpoints\.zone|\.io\/(zone|region))$/
const patterns: ReadonlyArray<readonly [RegExp, string]> = [
  [/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, "<time>"],
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "<uid>"],
  [/\b\d{1,3}(\.\d{1,3}){3}\b/g, "<address>"],
  [/^kube-api-access-\w{5}$/g, "kube-api-access-*"]
]
const hashLabels = ["pod-template-hash", "controller.kubernetes.io/hash", "controller-revision-hash"]

const absent: Fields = new Map([["count", "0"]])

export class ObjectStates {
  /** By entry, and then by uid. The entry that changed last comes last. */
  readonly #objects = new Map<string, Map<string, ApiObject>>()
  /** By uid. An object stays in its entry when it loses its owner. */
  readonly #entries = new Map<string, string>()
  /** What stands for each generated name. */
  readonly #names = new Map<string, string>()

  /** Such as "Pod default/web-*-*", in the order of their last changes. An entry stays when its objects are deleted. */
  get entries(): ReadonlyArray<string> {
    return [...this.#objects.keys()]
  }

  entryOf(uid: string): string | undefined {
    return this.#entries.get(uid)
  }

  /** Returns the entry that the event has changed. */
  onEvent({ event }: Line): string | undefined {
    if (!isChange(event) || isLeftOut(event.resource, event.object as ApiObject)) return undefined
    const object = event.object as ApiObject
    const { namespace, uid } = object.metadata
    const entry = this.#entries.get(uid) ?? `${object.kind} ${namespace ? `${namespace}/` : ""}${this.#nameOf(object)}`
    const objects = this.#objects.get(entry) ?? new Map<string, ApiObject>()
    if (event.type === "object.deleted" || isRejectedByChance(object)) objects.delete(uid)
    else objects.set(uid, object)
    this.#entries.set(uid, entry)
    this.#objects.delete(entry)
    this.#objects.set(entry, objects)
    return entry
  }

  /** The field "count" has the number of objects. */
  fieldsOf(entry: string): Fields {
    const objects = [...(this.#objects.get(entry)?.values() ?? [])]
    const [kind = ""] = entry.split(" ")
    const values = new Map([["count", [String(objects.length)]]])
    const collect = (value: unknown, path: string): void => {
      if (Array.isArray(value)) {
        const keyOf = (item: { readonly type?: string }): string =>
          path.endsWith(".conditions") ? `.${item.type}` : ""
        for (const item of value) collect(item, path + keyOf(item))
      } else if (isRecord(value)) {
        for (const [key, child] of Object.entries(value)) if (!leftOutFields.has(key)) collect(child, `${path}.${key}`)
      } else if (value !== null && value !== undefined) {
        const text = chosenFields.test(path) ? "<chosen>" : this.#plain(String(value))
        if (isDeviation(kind, path.slice(1), value)) return
        values.set(path.slice(1), [...(values.get(path.slice(1)) ?? []), text])
      }
    }
    for (const object of objects) collect(withoutDeviations(object), "")
    return new Map(Array.from(values, ([path, texts]) => [path, texts.toSorted().join(", ")]))
  }

  #plain(text: string): string {
    return patterns.reduce((plain, [pattern, name]) => plain.replace(pattern, name), this.#names.get(text) ?? text)
  }

  #nameOf({ kind, metadata: { generateName, labels = {}, name, ownerReferences = [] } }: ApiObject): string {
    // Deviates: The name of a simulated VolumeAttachment has its volume and node, instead of their hash.
    if (kind === "VolumeAttachment") this.#names.set(name, "csi-*")
    const hasHash = hashLabels.some((label) => name.endsWith(`-${labels[label]}`))
    const isScheduled = ownerReferences.some((owner) => owner.kind === "CronJob")
    // The pods of a StatefulSet have a generateName too.
    const isGenerated = generateName !== undefined && /[bcdfghjklmnpqrstvwxz2456789]{5}$/.test(name)
    if (hasHash || isScheduled || isGenerated) {
      const prefix = isGenerated ? generateName.replace(/-$/, "") : name.slice(0, name.lastIndexOf("-"))
      this.#names.set(name, `${this.#plain(prefix)}-*`)
    }
    return this.#plain(name)
  }
}

export const statesOf = (lines: Iterable<Line>): ObjectStates => {
  const states = new ObjectStates()
  for (const line of lines) states.onEvent(line)
  return states
}

/** By entry: its states from a time on, the latest first. */
export class Versions {
  readonly #states = new ObjectStates()
  readonly #from_ms: number
  /** Undefined before that time. */
  #versions: Map<string, ReadonlyArray<Fields>> | undefined

  constructor(from_ms = 0) {
    this.#from_ms = from_ms
  }

  get entries(): ReadonlyArray<string> {
    return this.#states.entries
  }

  readonly onEvent = (line: Line): void => {
    const states = this.#states
    if (line.at_ms >= this.#from_ms)
      this.#versions ??= new Map(states.entries.map((one) => [one, [states.fieldsOf(one)]]))
    const entry = states.onEvent(line)
    if (entry === undefined || this.#versions === undefined) return
    this.#versions.set(entry, [states.fieldsOf(entry), ...(this.#versions.get(entry) ?? [absent])])
  }

  of(entry: string): ReadonlyArray<Fields> {
    return this.#versions?.get(entry) ?? [this.#states.fieldsOf(entry)]
  }
}
