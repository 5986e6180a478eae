/** The versions of each object of a run, in a form that a real and a simulated run can share. */
import { triggerTime } from "#model/controllers/endpoint-slice/decision.ts"
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isRecord } from "#model/objects/record.ts"
import { isChange } from "#properties/framework/history.ts"
import { isDeviation } from "#harness/external/on-kubernetes/deviating-fields.ts"
import { omittedField, omittedResources } from "#harness/search/real-runs/recording.ts"

/** By a path such as "status.conditions[Ready].status". */
export type Fields = ReadonlyMap<string, string>

export interface Version {
  readonly fields: Fields
  /** Equal for equal fields. */
  readonly text: string
  readonly from_ms: number
  /** The last version lasts until the end of the run. */
  until_ms: number
}

export interface Life {
  readonly resource: string
  readonly uid: string
  /** Such as "pods default/web-*-*". Objects with generated names share it. */
  readonly name: string
  readonly versions: Array<Version>
  /** False if only the cluster's start has written it. */
  hasChanged: boolean
}

/** The path under which a pod's version has its running containers, and that of an object which has been deleted. */
export const containersPath = "containers"
export const deletedPath = "deleted"

const generated: ReadonlyArray<readonly [RegExp, string]> = [
  [/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g, "<time>"],
  [/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g, "<uid>"],
  // The container runtime of a real run is Plimsoll's, so the text of its errors is not Kubernetes'.
  [/rpc error: .*/g, "<error of the runtime>"],
  [/^csi-.*/g, "csi-*"],
  [/\b\d{1,3}([.-]\d{1,3}){3}\b/g, "<address>"],
  // The suffix of a generated name, the hash of a template, or the minute of a CronJob's Job.
  [/(?<=^|-)(?!https)([bcdfghjklmnpqrstvwxz24-9]{5,10}|\d{8})(?![a-zA-Z\d:.])/g, "*"]
]
const plainTexts = new Map<string, string>()
const plain = (text: string): string =>
  plainTexts.getOrInsertComputed(text, () => generated.reduce((rest, [one, name]) => rest.replace(one, name), text))

/** These are generated as a whole. */
const chosenFields = /([nN]odePort|[cC]ontainerID|bootID|machineID|systemUUID|volumeHandle|\.ca\.crt|\.token)$/
/** Kubernetes fills these lists from a map, so they have no order. */
const unorderedLists = /^(endpoints|subsets.*ddresses|status\.(active|volumesAttached|images))$/
/** The trigger time of endpoints is absent if an earlier sync has already seen the timestamp of the change. */
const bookkeeping: ReadonlySet<string> = new Set([omittedField, "resourceVersion", triggerTime])

const keyOf = (item: unknown): unknown => (isRecord(item) ? (item["type"] ?? item["name"]) : undefined)

const fieldsOf = (object: ApiObject): Map<string, string> => {
  const fields = new Map<string, string>()
  const addList = (items: ReadonlyArray<unknown>, path: string): void => {
    const textOf = (item: unknown): string =>
      JSON.stringify(item, (_, one) => (typeof one === "string" ? plain(one) : one))
    const list = unorderedLists.test(path) ? items.toSorted((a, b) => textOf(a).localeCompare(textOf(b))) : items
    const keys = list.map((item) => plain(String(keyOf(item) ?? "")))
    const isKeyed = !keys.includes("") && new Set(keys).size === keys.length
    if (isKeyed && keys.length > 1) fields.set(`${path}.order`, keys.join())
    for (const [index, item] of list.entries()) add(item, `${path}[${isKeyed ? keys[index] : index}]`)
  }
  const add = (value: unknown, path: string): void => {
    if (value === null || value === undefined || isDeviation(object.kind, withoutItems(path), value)) return
    if (Array.isArray(value)) addList(value, path)
    else if (!isRecord(value)) fields.set(path, chosenFields.test(path) ? "<chosen>" : plain(String(value)))
    else for (const key in value) if (!bookkeeping.has(key)) add(value[key], `${path && `${path}.`}${plain(key)}`)
  }
  add(object, "")
  return fields
}

export const withoutItems = (path: string): string => path.replaceAll(/\[[^\]]*\]/g, "")

/** The simulator writes only some Events, as docs/reference/deviations.md says. */
const isCompared = (resource: string): boolean => !omittedResources.has(resource) && resource !== "events"

interface Tracked {
  readonly life: Life
  fields: Fields
  /** The names of a pod's running containers, by their ids. */
  readonly running: Map<string, string>
}

/** The routes are created on a timer, so the start of the cluster's Nodes may last into the first steps. */
const awaitsRoute = ({ resource, versions }: Life): boolean =>
  resource === "nodes" &&
  versions.length === 1 &&
  !versions[0]!.fields.has("status.conditions[NetworkUnavailable].type")

/** The end of the cluster's start, which is step 0. */
export const startOf_ms = (lines: ReadonlyArray<Line>): number =>
  lines.find(({ entity, event }) => event.type === "step.began" && entity === "1")?.at_ms ?? 0

/** The objects of a run. One that the cluster's start creates begins with its version at the end of that start. */
export const livesIn = (lines: ReadonlyArray<Line>, end_ms: number): ReadonlyArray<Life> => {
  const start_ms = startOf_ms(lines)
  const tracked = new Map<string, Tracked>()
  const addVersion = ({ fields: own, life, running }: Tracked, at_ms: number): void => {
    const fields = running.size === 0 ? own : new Map(own).set(containersPath, [...running.values()].sort().join())
    const text = [...fields].sort().join("\n")
    const last = life.versions.at(-1)
    if (last?.text === text) return
    const isOfStart = at_ms < start_ms || (!life.hasChanged && awaitsRoute(life))
    if (isOfStart) life.versions.length = 0
    else if (last !== undefined) last.until_ms = at_ms
    life.hasChanged = !isOfStart
    life.versions.push({ fields, text, from_ms: isOfStart ? start_ms : at_ms, until_ms: end_ms })
  }
  for (const { at_ms, entity, event } of lines) {
    if (isChange(event) && isCompared(event.resource)) {
      const { resource, type } = event
      const object = event.object as ApiObject
      const { name: own, namespace, uid } = object.metadata
      const name = `${resource} ${namespace ? `${namespace}/` : ""}${plain(own)}`
      const life = { resource, uid, name, versions: [], hasChanged: false }
      const one = tracked.getOrInsert(uid, { life, fields: new Map(), running: new Map() })
      one.fields = type === "object.deleted" ? new Map([[deletedPath, "true"]]) : fieldsOf(object)
      addVersion(one, at_ms)
    } else if (event.type === "container.started" || event.type === "container.exited") {
      const pod = tracked.get(event.podUid)
      if (pod === undefined) continue
      if (event.type === "container.started") pod.running.set(entity, event.name)
      else pod.running.delete(entity)
      addVersion(pod, at_ms)
    }
  }
  return Array.from(tracked.values(), ({ life }) => life)
}
