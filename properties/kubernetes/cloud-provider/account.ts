/** cloud-provider/account: the cloud's actual machines, quota and target sizes, in total and by group. */
import type { EventOf, Line } from "#model/events.ts"
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

type Started = Extract<EventOf<"run">, { readonly type: "run.started" }>
export type Cloud = NonNullable<Started["cloud"]>
export type Group = Cloud["groups"][number]

export interface Machine {
  readonly name: string
  readonly group: string
  readonly since_ms: number
  readonly state: "coming" | "running" | "failed" | "leaving"
}
interface State {
  /** By id. Terminated machines are removed. */
  readonly machines: ReadonlyMap<string, Machine>
  /** By the name of each group. */
  readonly sizes: ReadonlyMap<string, number>
}

/** A part of the history. */
export class Account {
  readonly hears = ["run.started", "instance.joined", "instance.requested", "instance.started", "instance.failed",
    "instance.stopping", "instance.terminated", "instanceGroup.joined", "instanceGroup.resized",
    "instanceGroup.shrank"] as const
  readonly #moment: Moment
  readonly #states = new ValueHistory<State>({ machines: new Map(), sizes: new Map() })
  /** Undefined if the cluster has no cloud. */
  cloud: Cloud | undefined

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent({ at_ms, entity, event, seq }: Line): void {
    if (event.type === "run.started") return void (this.cloud = event.cloud)
    const [machines, sizes] = [new Map(this.#states.newest.machines), new Map(this.#states.newest.sizes)]
    const machine = machines.get(entity)!
    if (event.type === "instance.joined" || event.type === "instance.requested") {
      const state = event.type === "instance.joined" ? "running" : "coming"
      machines.set(entity, { name: event.name, group: event.group, since_ms: at_ms, state })
    } else if (event.type === "instance.started") machines.set(entity, { ...machine, state: "running" })
    else if (event.type === "instance.terminated") machines.delete(entity)
    else if (event.type === "instance.failed" || event.type === "instance.stopping") {
      machines.set(entity, { ...machine, state: event.type === "instance.failed" ? "failed" : "leaving" })
    } else if (event.type === "instanceGroup.joined" || event.type === "instanceGroup.resized") {
      sizes.set(entity, event.size)
    } else sizes.set(entity, sizes.get(entity)! - 1)
    this.#states.set(seq, { machines, sizes })
  }

  get machines(): ReadonlyArray<Machine> {
    return [...this.#states.at(this.#moment).machines.values()]
  }
  machine(id: string): Machine | undefined {
    return this.#states.at(this.#moment).machines.get(id)
  }
  sizeOf(name: string): number {
    return this.#states.at(this.#moment).sizes.get(name) ?? 0
  }
  configOf(name: string): Group {
    return this.cloud!.groups.find((group) => group.name === name)!
  }
  get isFull(): boolean {
    return this.cloud !== undefined && this.machines.length >= this.cloud.quota
  }
}
