/** cloud-provider/account: the cloud's actual machines, quota and target sizes, in total and by group. */
import type { EventOf, Line } from "#model/events.ts"
import { ValueHistory } from "#properties/history/value-history.ts"
import type { Moment } from "#properties/history/versioned.ts"

type Started = Extract<EventOf<"run">, { readonly type: "run.started" }>
export type Cloud = NonNullable<Started["cloud"]>
export type Group = Cloud["groups"][number]

export interface Machine {
  readonly name: string
  readonly group: string
  readonly since_ms: number
  readonly state: "coming" | "running" | "leaving"
  readonly hasRun: boolean
}
export interface GroupState {
  readonly size: number
  /** When the size last changed. */
  readonly resized_ms: number
  /** When one of its machines last failed to be created. */
  readonly failed_ms: number
}
interface State {
  /** By id. Terminated machines are removed. */
  readonly machines: ReadonlyMap<string, Machine>
  readonly groups: ReadonlyMap<string, GroupState>
  readonly changed_ms: number
}
const unknownGroup: GroupState = { size: 0, resized_ms: -Infinity, failed_ms: -Infinity }

/** A part of the history. */
export class Account {
  readonly hears = ["run.started", "instance.joined", "instance.requested", "instance.started", "instance.failed",
    "instance.stopping", "instance.terminated", "instanceGroup.joined", "instanceGroup.resized",
    "instanceGroup.shrank"] as const
  readonly #moment: Moment
  readonly #states = new ValueHistory<State>({ machines: new Map(), groups: new Map(), changed_ms: -Infinity })
  /** Undefined if the cluster has no cloud. */
  cloud: Cloud | undefined

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent({ at_ms, entity, event, seq }: Line): void {
    if (event.type === "run.started") return void (this.cloud = event.cloud)
    const [machines, groups] = [new Map(this.#states.newest.machines), new Map(this.#states.newest.groups)]
    const machine = machines.get(entity)!
    const change = (name: string, to: Partial<GroupState>) =>
      groups.set(name, { ...groups.get(name) ?? unknownGroup, ...to })
    if (event.type === "instance.joined" || event.type === "instance.requested") {
      const hasRun = event.type === "instance.joined"
      const { group, name } = event
      machines.set(entity, { name, group, since_ms: at_ms, state: hasRun ? "running" : "coming", hasRun })
    } else if (event.type === "instance.started") machines.set(entity, { ...machine, state: "running", hasRun: true })
    else if (event.type === "instance.terminated") machines.delete(entity)
    else if (event.type === "instance.failed" || event.type === "instance.stopping") {
      machines.set(entity, { ...machine, state: "leaving" })
      if (event.type === "instance.failed") change(machine.group, { failed_ms: at_ms })
    } else if (event.type === "instanceGroup.joined" || event.type === "instanceGroup.resized") {
      change(entity, { size: event.size, resized_ms: at_ms })
    } else change(entity, { size: groups.get(entity)!.size - 1, resized_ms: at_ms })
    this.#states.set(seq, { machines, groups, changed_ms: at_ms })
  }

  /** When a machine or a size last changed. */
  get changed_ms(): number {
    return this.#states.at(this.#moment).changed_ms
  }
  get machines(): ReadonlyArray<Machine> {
    return [...this.#states.at(this.#moment).machines.values()]
  }
  machine(id: string): Machine | undefined {
    return this.#states.at(this.#moment).machines.get(id)
  }
  group(name: string): GroupState {
    return this.#states.at(this.#moment).groups.get(name) ?? unknownGroup
  }
  sizeOf(name: string): number {
    return this.group(name).size
  }
  configOf(name: string): Group {
    return this.cloud!.groups.find((group) => group.name === name)!
  }
  get isFull(): boolean {
    return this.cloud !== undefined && this.machines.length >= this.cloud.quota
  }
}
