/** Runs a client against the real etcd or the abstract store under faults, and records all that the client sees. */
import { Effect } from "effect"
import * as etcd from "#impl/etcd.ts"
import * as abstractEndpoint from "#impl/etcd/abstract-endpoint.ts"
import { AbstractStore } from "#impl/etcd/abstract-store.ts"
import { type Connection, Network } from "#impl/ports.ts"
import type { ClientFrame, Request, Response, ServerFrame } from "#impl/ports/etcd.ts"
import { World } from "#impl/sim/world.ts"
import type { Fault } from "#model/events/faults.ts"

export const actions = ["put", "swap", "delete", "get", "list", "getPast", "getStale", "compact", "watch",
  "watchPast", "progress"] as const
export interface Step {
  readonly at_ms: number
  readonly action: typeof actions[number]
  readonly member: number
  readonly key: string
}
export interface Scenario {
  readonly seed: number
  readonly members: number
  readonly steps: ReadonlyArray<Step>
  readonly faults: ReadonlyArray<Fault>
  /** When the faults are healed. */
  readonly length_ms: number
}

/** `invoked` and `returned` are positions in the client's sequence of events. */
export interface Call {
  readonly request: Request
  readonly invoked: number
  /** The highest revision that the client had seen when it sent the request. */
  readonly floor: number
  returned: number
  response: Response | undefined
}
export interface Stream {
  readonly request: Extract<ClientFrame, { readonly type: "watch" }>
  readonly frames: Array<ServerFrame>
}
export interface ClientHistory {
  readonly calls: ReadonlyArray<Call>
  readonly streams: ReadonlyArray<Stream>
}

const redial_ms = 200
const recovery_ms = 15_000

class Client {
  readonly connections = new Map<number, Connection>()
  readonly calls = new Map<number, Call>()
  readonly streams = new Map<number, Stream>()
  readonly #modRevisions = new Map<string, number>()
  /** The latest watch on each member. */
  readonly #watchIds = new Map<number, number>()
  /** The revisions that a watch has delivered. A compaction drops no other, so that the last watch sees the rest. */
  readonly #watched = new Set<number>()
  #position = 0
  #revision = 0

  get firstUnwatched(): number {
    let revision = 2
    while (this.#watched.has(revision)) revision++
    return revision
  }

  receive(frame: ServerFrame): void {
    const content = frame.type === "response" ? frame.response : frame
    if ("revision" in content) this.#revision = Math.max(this.#revision, content.revision)
    if (frame.type === "response") {
      Object.assign(this.calls.get(frame.id)!, { response: frame.response, returned: ++this.#position })
    } else this.streams.get(frame.id)!.frames.push(frame)
    if (content.type === "range") for (const kv of content.kvs) this.#modRevisions.set(kv.key, kv.modRevision)
    if (content.type === "watchEvents") for (const { kv } of content.events) this.#watched.add(kv.modRevision)
  }

  watch(member: number, prefix: string, startRevision: number): void {
    const request = { type: "watch", id: ++this.#position, prefix, startRevision } as const
    this.streams.set(request.id, { request, frames: [] })
    this.#watchIds.set(member, request.id)
    this.connections.get(member)?.send(request, "watch")
  }

  play({ action, key, member }: Step): void {
    const connection = this.connections.get(member)
    if (connection?.isOpen !== true) return
    const past = Math.max(1, this.#revision - 4)
    if (action === "watch") return this.watch(member, key, 0)
    if (action === "watchPast") return this.watch(member, "", Math.min(past, this.firstUnwatched))
    if (action === "progress") return connection.send({ type: "progress", id: this.#watchIds.get(member) ?? 0 }, action)
    const id = ++this.#position
    const put = { type: "put", key, value: { id } } as const
    const requests: Readonly<Record<typeof action, Request>> = {
      put: { type: "txn", compare: [], success: [put], failure: [] },
      swap: { type: "txn", compare: [{ key, target: "mod", equals: this.#modRevisions.get(key) ?? 0 }], success: [put],
        failure: [{ type: "range", key }] },
      delete: { type: "txn", compare: [], success: [{ type: "delete", key }], failure: [] },
      get: { type: "range", key },
      list: { type: "range", key: "", prefix: true },
      getPast: { type: "range", key, revision: past },
      getStale: { type: "range", key: "", prefix: true, serializable: true },
      compact: { type: "compact", revision: this.firstUnwatched - 1 }
    }
    const request = requests[action]
    this.calls.set(id, { request, invoked: id, floor: this.#revision, returned: Infinity, response: undefined })
    connection.send({ type: "request", id, request }, action)
  }
}

const connect = (client: Client, member: number): Effect.Effect<never, never, Network> => Effect.gen(function* () {
  const network = yield* Network
  for (;;) {
    if (client.connections.get(member)?.isOpen !== true) {
      const dialled = yield* Effect.option(network.dial(`etcd/${member}`))
      if (dialled._tag === "Some") {
        client.connections.set(member, dialled.value)
        dialled.value.handle({ closed: () => {}, frame: (frame: ServerFrame) => client.receive(frame) })
      }
    }
    yield* Effect.sleep(redial_ms)
  }
})

/** `store`: "abstract", or the real etcd with these parts replaced. */
export const historyOf = (scenario: Scenario, store: "abstract" | Partial<etcd.Parts>): ClientHistory => {
  const world = new World({ seed: scenario.seed })
  const members = Array.from({ length: scenario.members }, (_, i) => `etcd/${i}`)
  const client = new Client()
  const shared = new AbstractStore()
  world.addMachine({ name: "client", role: "worker", capacity: {}, labels: {} })
  for (const [i, id] of members.entries()) {
    world.addMachine({ name: `cp-${i}`, role: "control-plane", capacity: {}, labels: {} })
    world.addProcess({ name: id, machine: `cp-${i}`, program: store === "abstract"
      ? abstractEndpoint.program(shared, world.quorum(members)) : etcd.program({ members, id }, store) })
    world.addProcess({ name: `client/${i}`, machine: "client", program: connect(client, i) })
  }
  for (const fault of scenario.faults) world.inject(fault)
  for (const step of scenario.steps) world.at(step.at_ms, () => client.play(step))
  world.start()
  world.run(scenario.length_ms)
  world.heal()
  world.run(scenario.length_ms + recovery_ms)
  for (const i of members.keys()) client.watch(i, "", client.firstUnwatched)
  world.run(scenario.length_ms + recovery_ms + 1_000)
  if (world.panics.length > 0) throw world.panics[0]!.error
  return { calls: [...client.calls.values()], streams: [...client.streams.values()] }
}
