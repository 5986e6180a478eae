/** Collects the versions of every object, and how each part of the cluster changed, for the viewer's time travel. */
import type { Line, StateValue } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { leavesOf } from "#harness/report/pages/trace/encode.ts"
import { objectPart } from "#harness/report/pages/trace/object-parts.ts"
import { isTrackedSet, setsOf } from "#properties/framework/history/committed-sets.ts"
import type { Part, PartHistory, StoredObject, Version } from "#traces/page-data/trace.ts"

type Commit = Extract<Line["event"], { readonly type: `object.${string}` }>
const isCommit = (event: Line["event"]): event is Commit => event.type.startsWith("object.")

/** The states in which a part of a machine works as it should. */
const isNormal = (leaf: string): boolean => /\.(ok|up|redundant|steady)$/.test(leaf)

const machinePart = (name: string, state: StateValue): Part => {
  const [power = "", ...others] = leavesOf(state)
  const faults = others.filter((leaf) => !isNormal(leaf)).map((leaf) => leaf.replace(".", " "))
  const status = power === "power.serving" ? "up" : power.replace(".", " ")
  return { kind: "machine", name, status: [status, ...faults].join(", "),
    health: power !== "power.serving" ? "bad" : faults.length > 0 ? "warn" : "good" }
}

const selectingSets = ({ object, resource, type }: Commit): ReadonlyArray<string> => {
  try {
    return type === "object.deleted" ? [] : setsOf(resource, object as ApiObject)
  } catch {
    // An object of an external trace may lack the fields that selectors read.
    return [resource]
  }
}

export class ClusterHistory {
  readonly objects: Array<StoredObject & { readonly versions: Array<Version> }> = []
  /** Indexes of `objects`, by uid. */
  readonly objectByUid = new Map<string, number>()
  /** The machine of each actor. */
  readonly machines = new Map<string, string>()
  readonly #parts = new Map<string, Array<[number, Part | null]>>()
  /** The ids of the parts that end with a process. */
  readonly #ofProcess = new Map<string, Set<string>>()

  get parts(): ReadonlyArray<PartHistory> {
    return [...this.#parts.values()].filter((history) => history.some(([, value]) => value !== null))
  }

  /** `row` is the event's row or, if the page leaves the event out (`isHeld` is false), the row of the next one. */
  onEvent(line: Line, state: StateValue | undefined, row: number, isHeld: boolean): void {
    const { actor, chart, entity, event } = line
    const place = /^(?:machine|network)\/(.*)/.exec(actor)?.[1]
    if (place !== undefined) this.machines.set(actor, place)
    if (isCommit(event)) return this.#onCommit(entity, event, row, isHeld)
    if (chart === "informer.reflector") return this.#onReflector(line, row)
    if (state === undefined) return
    const status = leavesOf(state).join(", ")
    if (chart === "hardware.machine") this.#set(`machine ${entity}`, row, machinePart(entity, state))
    else if (chart === "hardware.process" && place !== undefined) {
      this.machines.set(entity, place)
      this.#set(`process ${entity}`, row, { kind: "process", name: entity, machine: place, status,
        health: status === "running" ? "good" : status === "stopped" ? "bad" : "warn" })
      if (status === "stopped") for (const id of this.#ofProcess.get(entity) ?? []) this.#set(id, row, null)
    } else if (chart === "etcd.raft" && event.type.startsWith("raft.") && "term" in event) {
      this.#set(this.#idIn(actor, "member"), row, { kind: "member", name: actor,
        status: `${status}, term ${event.term}`, health: /^(leader|follower)/.test(status) ? "good" : "warn" })
    } else if (chart === "leader-election.elector") {
      this.#set(this.#idIn(actor, `leader ${entity}`), row, !/leading|renewing|releasing/.test(status) ? null
        : { kind: "leader", name: entity, actor, status, health: status === "leading" ? "good" : "warn" })
    }
  }

  #onCommit(uid: string, event: Commit, row: number, isHeld: boolean): void {
    const { key, object, resource, revision, type } = event
    if (isHeld && !this.objectByUid.has(uid)) {
      this.objectByUid.set(uid, this.objects.length)
      this.objects.push({ resource, key: key.replace("/registry/", "").slice(resource.length + 1), versions: [] })
    }
    const index = this.objectByUid.get(uid)
    if (isHeld) this.objects[index!]!.versions.push({ row, revision, sets: selectingSets(event) })
    const part = type === "object.deleted" ? undefined : objectPart(resource, object)
    this.#set(uid, row, part === undefined ? null : { ...part, ...index === undefined ? {} : { object: index } })
  }

  #onReflector({ actor, entity, event }: Line, row: number): void {
    if (!isTrackedSet(entity)) return
    const id = this.#idIn(actor, `cache ${entity}`)
    const before = this.#parts.get(id)?.at(-1)?.[1]
    if (event.type === "reflector.listed" || event.type === "reflector.reported") {
      const isWatching = event.type === "reflector.listed" ? event.isStreamed
        : before?.kind !== "cache" || before.isWatching
      this.#set(id, row, { kind: "cache", actor, reflector: entity, resource: event.resource,
        revision: event.resourceVersion, reported: row, isWatching })
    } else if (before?.kind === "cache") {
      this.#set(id, row, { ...before, isWatching: event.type === "reflector.watched" })
    }
  }

  #idIn(process: string, name: string): string {
    const id = `${process} ${name}`
    this.#ofProcess.set(process, (this.#ofProcess.get(process) ?? new Set<string>()).add(id))
    return id
  }

  #set(id: string, row: number, value: Part | null): void {
    let history = this.#parts.get(id)
    if (history === undefined) this.#parts.set(id, history = [])
    if (history.at(-1)?.[0] === row) history.pop()
    if (JSON.stringify(history.at(-1)?.[1] ?? null) !== JSON.stringify(value)) history.push([row, value])
  }
}
