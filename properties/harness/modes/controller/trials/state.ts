/** The objects of a trial in a form that two trials can share: without uids, times, addresses and generated names. */
import type { Line } from "#model/events.ts"
import type { ApiObject, Objects } from "#model/kinds.ts"
import { builtInKind, isCustom } from "#model/kinds/catalogue.ts"
import { generateName_max } from "#model/limits/api-server.ts"
import { isRecord } from "#model/objects/record.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"
import { leaderAnnotation } from "#harness/external/server/owned-controller.ts"
import { isChange } from "#properties/framework/history.ts"
import { type ObjectRef, refOfKey } from "#properties/framework/object-ref.ts"

export interface Entry {
  /** "secrets default/db". Objects with generated names share one key, which ends with "*". */
  readonly key: string
  /** With the name as in `key`. */
  readonly ref: ObjectRef
  /** The objects of one resource and namespace. */
  readonly family: string
  /** By path without list indexes: the values there, sorted. */
  readonly fields: ReadonlyMap<string, string>
  /** Of a terminating object: the finalizers that are not Kubernetes' own. */
  readonly blockedBy: ReadonlyArray<string>
  /** The same as `fields`, before the values are joined. */
  readonly values: ReadonlyMap<string, ReadonlyArray<string>>
  readonly resource: string
  readonly uid: string
  /** True if the controller created the object, and if it has written it at all. */
  readonly isCreated: boolean
  readonly isWritten: boolean
  readonly generation: number | undefined
  /** That of the status, or else the newest of its conditions. */
  readonly observedGeneration: number | undefined
  /** A workload's pod template as JSON. The order of its lists counts, and the order of its keys does not. */
  readonly template: string | undefined
}
/** A change of the state. `paths` is absent if the object came or went. */
export interface Change {
  readonly entry: Entry
  readonly paths?: ReadonlyArray<string>
}
export type State = ReadonlyArray<Entry>
/** An item that the controller has stored at a host outside the cluster. Without `content`, it is deleted. */
export interface OutsideResource {
  readonly host: string
  /** Its path, which ends with "*" if the server chose the id. */
  readonly name: string
  readonly uid: string
  readonly content: object | undefined
}
export const outsideKind = "Outside"
type Fields = Readonly<Record<string, unknown>>

/** What is stored here records the past, or where pods happen to run. */
const incidental: ReadonlySet<string> = new Set([
  "events",
  "leases",
  "csinodes",
  "endpoints",
  "endpointslices",
  "controllerrevisions",
  "ipaddresses",
  "ranges",
  "persistentvolumes",
  "volumeattachments"
])
const ofKubernetes = /^(?!app\.)([^/]*\.)?(kubernetes|k8s)\.io\//
const ofKubelet = /^(?:(?:node|beta|topology|volumes?|csi\.volume|node\.alpha|node\.cloudprovider)\.)?kubernetes\.io\//
const incidentalField = /(^|\.)(observedGeneration|generation|resourceVersion|nodePort|healthCheckNodePort)$/
/** The Unix time, in seconds or minutes, in the name of an object that is created on a schedule. */
const scheduledSuffix = /(?<=[a-z0-9])-(1[7-9]\d{8}|(29|3[0-3])\d{6})\b/g
const suffixLength = 5

/** True of what a process writes all the time: Leases, Events, and the objects that old elections use as locks. */
export const isHeartbeat = (resource: string, object?: { readonly metadata?: object }): boolean =>
  resource === "leases" ||
  resource === "events" ||
  (object?.metadata as ApiObject["metadata"] | undefined)?.annotations?.[leaderAnnotation] !== undefined

const isIncidental = (resource: string, object: ApiObject): boolean =>
  incidental.has(resource) ||
  isHeartbeat(resource, object) ||
  (resource === "replicasets" && object.metadata.ownerReferences?.[0]?.kind === "Deployment") ||
  (object.kind === "Pod" && ["Succeeded", "Failed"].includes(object.status.phase))

/** What controllers do to a Node. Their keys are often below k8s.io. */
const nodePart = ({ metadata, spec }: Objects["nodes"]): Fields => {
  const own = (map: object = {}): object =>
    Object.fromEntries(Object.entries(map).filter(([key]) => !ofKubelet.test(key)))
  const { annotations, deletionTimestamp, finalizers, labels } = metadata
  return {
    metadata: {
      terminating: deletionTimestamp && true,
      finalizers,
      labels: own(labels),
      annotations: own(annotations)
    },
    spec: { taints: spec.taints?.filter(({ key }) => !ofKubelet.test(key)), unschedulable: spec.unschedulable }
  }
}

/** A built-in kind's status is its controller's, apart from how it has ended. */
const comparedPart = (resource: string, object: ApiObject): Fields => {
  if (object.kind === "Node") return nodePart(object)
  const {
    metadata: { annotations = {}, deletionTimestamp, finalizers, labels, ownerReferences },
    ...rest
  } = object
  const { apiVersion: _apiVersion, kind: _kind, status = {}, ...content } = rest as Fields & { status?: Fields }
  const { conditions, ...ownStatus } = status ?? {}
  const kept = [conditions ?? []]
    .flat()
    .map((one) => Object(one) as Fields)
    .filter(({ type }) => isCustom(resource) || ["Ready", "Complete", "Failed"].includes(String(type)))
  return {
    metadata: {
      terminating: deletionTimestamp && true,
      finalizers,
      labels: object.kind === "Pod" ? undefined : labels,
      annotations: Object.fromEntries(Object.entries(annotations).filter(([key]) => !ofKubernetes.test(key))),
      owners: ownerReferences?.map(({ kind, name }) => `${kind} ${name}`)
    },
    ...(object.kind === "Pod" ? { images: object.spec.containers.map(({ image }) => image) } : content),
    status: {
      ...(isCustom(resource) ? ownStatus : { phase: ownStatus["phase"] }),
      conditions: Object.fromEntries(kept.map((one) => [one["type"], one["status"]]))
    }
  }
}

const observedGenerationOf = (object: ApiObject): number | undefined => {
  const numbersAt = (path: string): ReadonlyArray<number> => valuesAt(object, path).map(({ value }) => Number(value))
  const ofConditions = numbersAt("status.conditions.observedGeneration")
  return numbersAt("status.observedGeneration")[0] ?? (ofConditions.length > 0 ? Math.max(...ofConditions) : undefined)
}

const withSortedKeys = (_key: string, value: unknown): unknown =>
  isRecord(value) ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1))) : value

export const differingPaths = (a: Entry["fields"], b: Entry["fields"]): ReadonlyArray<string> =>
  [...new Set([...a.keys(), ...b.keys()])].filter((path) => a.get(path) !== b.get(path))

export class StateTracker {
  /** Counts the changes of the state. */
  version = 0
  readonly #entries = new Map<string, Entry>()
  /** The generated names, and what stands for each. */
  readonly #generated = new Map<string, string>()
  /** By resource. */
  readonly #kinds = new Map<string, string>()
  readonly #nodes: ReadonlySet<string>
  /** A node of the cluster belongs to the state once the controller has written it. */
  readonly #writtenNodes = new Set<string>()

  constructor(nodes: ReadonlyArray<string>) {
    this.#nodes = new Set(nodes)
  }

  get state(): State {
    return [...this.#entries.values()]
  }

  /** "secrets default/db", with "*" in place of a generated suffix. */
  keyFor(resource: string, namespace: string | undefined, name: string): string {
    return `${resource} ${this.pathFor(namespace, name)}`
  }

  pathFor(namespace: string | undefined, name: string): string {
    return `${namespace ? `${namespace}/` : ""}${this.plain(name)}`
  }

  /** The resource stands for the kind of a custom resource that never had an object. */
  refFor(resource: string, path: string): ObjectRef {
    return refOfKey(this.#kinds.get(resource) ?? builtInKind(resource)?.kind ?? resource, path)
  }

  /** The controller is about to write the node. */
  followNode(name: string): void {
    this.#writtenNodes.add(name)
  }

  /** The controller has written the object. */
  onWritten(uid: string, isCreation: boolean): void {
    const entry = this.#entries.get(uid)
    if (entry === undefined || (entry.isWritten && !isCreation)) return
    this.#entries.set(uid, { ...entry, isWritten: true, isCreated: entry.isCreated || isCreation })
  }

  onEvent({ event }: Line): Change | undefined {
    if (!isChange(event)) return undefined
    const [object, { resource }] = [event.object as ApiObject, event]
    const { generateName, name, uid } = object.metadata
    this.#kinds.set(resource, object.kind)
    const prefix = generateName?.slice(0, generateName_max)
    if (prefix !== undefined && name.length === prefix.length + suffixLength) this.#generated.set(name, `${prefix}*`)
    const isUnwrittenNode = resource === "nodes" && this.#nodes.has(name) && !this.#writtenNodes.has(name)
    const isLeftOut = event.type === "object.deleted" || isIncidental(resource, object) || isUnwrittenNode
    return this.#set(uid, isLeftOut ? undefined : this.#entryOf(resource, object, this.#entries.get(uid)))
  }

  onOutside({ content, host, name, uid }: OutsideResource): Change | undefined {
    if (content === undefined) return this.#set(uid, undefined)
    const metadata = { name, namespace: host, uid }
    const entry = this.#entryOf(
      "outside",
      { kind: outsideKind, metadata, body: content } as unknown as ApiObject,
      undefined
    )
    return this.#set(uid, { ...entry, ref: { ...entry.ref, kind: outsideKind }, isCreated: true, isWritten: true })
  }

  #set(uid: string, entry: Entry | undefined): Change | undefined {
    const before = this.#entries.get(uid)
    if (entry === undefined) {
      if (this.#entries.delete(uid)) this.version++
      return before && { entry: before }
    }
    this.#entries.set(uid, entry)
    const paths = before && differingPaths(before.fields, entry.fields)
    if (paths?.length === 0) return undefined
    this.version++
    return paths === undefined ? { entry } : { entry, paths }
  }

  /** The text without uids, times, addresses, nodes and generated suffixes. */
  plain(text: string): string {
    // Everything that is replaced has a digit or a dash, unless a node's name has none.
    return text.length > 10_000 || (!/[\d-]/.test(text) && !this.#nodes.has(text))
      ? text
      : text
          .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "<uid>")
          .replace(/\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d[\d.]*(Z|[+-]\d\d:?\d\d)?/g, "<time>")
          .replace(/\b10(\.\d{1,3}){3}\b/g, "<address>")
          .replace(/[a-z0-9][a-z0-9-]*/g, (word) =>
            this.#nodes.has(word) ? "<node>" : (this.#generated.get(word) ?? word)
          )
          .replace(scheduledSuffix, "-<time>")
  }

  #entryOf(resource: string, object: ApiObject, before: Entry | undefined): Entry {
    const values = new Map<string, Array<string>>()
    const visit = (value: unknown, path: string): void => {
      if (value === undefined || value === null || incidentalField.test(path)) return
      if (Array.isArray(value)) for (const item of value) visit(item, `${path}[]`)
      else if (typeof value === "object") {
        for (const [key, item] of Object.entries(value)) visit(item, path === "" ? key : `${path}.${this.plain(key)}`)
      } else values.set(path, [...(values.get(path) ?? []), this.plain(String(value))])
    }
    // The schemas of a definition are large, and no controller changes them.
    if (resource !== "customresourcedefinitions") visit(comparedPart(resource, object), "")
    const { deletionTimestamp, finalizers = [], generation, name, namespace, uid } = object.metadata
    const template = isCustom(resource) ? undefined : valuesAt(object, "spec.template.spec")[0]?.value
    return {
      resource,
      uid,
      generation,
      values,
      observedGeneration: observedGenerationOf(object),
      isCreated: before?.isCreated ?? false,
      isWritten: before?.isWritten ?? false,
      template: template === undefined ? undefined : JSON.stringify(template, withSortedKeys),
      key: this.keyFor(resource, namespace, name),
      family: this.keyFor(resource, namespace, "*"),
      ref: this.refFor(resource, this.pathFor(namespace, name)),
      fields: new Map([...values].map(([path, all]) => [path, all.sort().join(", ")])),
      blockedBy:
        deletionTimestamp === undefined
          ? []
          : finalizers.filter((one) => !ofKubernetes.test(one) && one !== "orphan" && one !== "foregroundDeletion")
    }
  }
}
