/** A client of one etcd member. It journals its reads and writes as an API server does, for linearizability. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { Journal } from "#impl/journal.ts"
import { type Connection, Network } from "#impl/ports.ts"
import type { ClientFrame, KeyValue, Request, Response, ServerFrame } from "#impl/ports/etcd.ts"
import type { OperationOf } from "#model/events/operations.ts"
import type { EtcdStep } from "#model/events/operations/etcd-session.ts"
import { defined, logUniform } from "#harness/generate/numbers.ts"
import { configMap, prefix } from "#harness/generate/operations/etcd-values.ts"
import { type Act, fields, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

type Session = OperationOf<"etcd.session">

interface Call {
  readonly kind: "put" | "delete" | "get" | "overwrite"
  readonly name: string
  readonly value?: object
  readonly isRetry: boolean
}

/** Linearizability is checked for single keys, so no call is journalled for these. */
const pair = ["p", "q"].map((name) => prefix + name)
const lastResponse_ms = 8_000 // ASSUMED: longer than etcd's request timeout.

class EtcdUser {
  connection: Connection | undefined
  readonly #journal: Journal["Service"]
  readonly #session: number
  readonly #calls = new Map<number, Call>()
  readonly #known = new Map<string, Pick<KeyValue, "modRevision" | "value"> | undefined>()
  readonly #watches: Array<number> = []
  #revision = 1
  #lastId = 0

  constructor(journal: Journal["Service"], session: number) {
    this.#journal = journal
    this.#session = session
  }

  connect(connection: Connection): void {
    this.connection = connection
    connection.handle({ frame: (frame: ServerFrame) => this.#receive(frame), closed: () => this.giveUp() })
    this.#request({ type: "range", key: prefix, serializable: true })
  }

  play({ action, behind = 0, name }: EtcdStep): void {
    const revision = Math.max(1, this.#revision - behind)
    switch (action) {
      case "watch":
        this.#watches.push(++this.#lastId)
        return this.#send({ type: "watch", id: this.#lastId, prefix: prefix + (name ?? ""), startRevision: revision })
      case "progress":
        return this.#send({ type: "progress", id: this.#watches.at(-1) ?? 0 })
      case "cancel":
        return this.#send({ type: "watchCancel", id: this.#watches.shift() ?? 0 })
      case "compact":
        return this.#request({ type: "compact", revision })
      case "defragment":
        return this.#send({ type: "defragment", id: ++this.#lastId })
      case "putPair":
      case "deletePair":
        return this.#changePair(action)
      default:
        return this.#invoke({ kind: action, name: name ?? "a", isRetry: false })
    }
  }

  /** The outcome of every open call is unknown. */
  giveUp(): void {
    for (const id of this.#calls.keys()) this.#returned(id, { type: "error", code: "timeout" })
  }

  #send(frame: ClientFrame): void {
    this.connection!.send(frame, frame.type)
  }

  #request(request: Request): void {
    this.#send({ type: "request", id: ++this.#lastId, request })
  }

  #changePair(action: "putPair" | "deletePair"): void {
    const id = `${this.#session}.${this.#lastId + 1}`
    const success = pair.map((key) =>
      action === "putPair"
        ? ({ type: "put", key, value: configMap(key, id) } as const)
        : ({ type: "delete", key } as const)
    )
    this.#request({ type: "txn", compare: [], success, failure: [] })
  }

  /**
   * Writes are conditional, so that an object keeps its uid. A key that is overwritten always has the same one. A key
   * that is absent is created instead of deleted.
   */
  #invoke(call: Call): void {
    const { name } = call
    const key = prefix + name
    const known = this.#known.get(name)
    const isOverwrite = call.kind === "overwrite"
    const kind = isOverwrite || (call.kind === "delete" && known === undefined) ? "put" : call.kind
    const id = `${this.#session}.${this.#lastId + 1}`
    const expected = known?.modRevision ?? 0
    const value = { ...configMap(key, id, isOverwrite ? name : `${name}-${id}`), ...known?.value, data: { id } }
    const condition = kind === "get" || isOverwrite ? {} : { expected }
    this.#calls.set(this.#lastId + 1, { ...call, kind, value })
    this.#journal.wrote(
      "etcd.request",
      id,
      { type: "kv.invoked", id, key, kind, ...condition, linearizable: true },
      "pending"
    )
    if (kind === "get") return this.#request({ type: "range", key })
    this.#request({
      type: "txn",
      compare: isOverwrite ? [] : [{ key, target: "mod", equals: expected }],
      success: [kind === "put" ? { type: kind, key, value } : { type: kind, key }],
      failure: [{ type: "range", key }]
    })
  }

  #receive(frame: ServerFrame): void {
    const content = frame.type === "response" ? frame.response : frame
    if ("revision" in content) this.#revision = Math.max(this.#revision, content.revision)
    if (frame.type === "response") this.#returned(frame.id, frame.response)
  }

  #returned(number: number, response: Response): void {
    const call = this.#calls.get(number)
    if (call === undefined) return
    this.#calls.delete(number)
    const id = `${this.#session}.${number}`
    if (response.type === "error") {
      return this.#journal.wrote(
        "etcd.request",
        id,
        { type: "kv.returned", id, outcome: "unknown", revision: 0 },
        "unknown"
      )
    }
    const { revision } = response
    const result = response.type === "txn" ? response.results[0] : response
    if (result?.type === "put") this.#known.set(call.name, { modRevision: revision, value: call.value! })
    else this.#known.set(call.name, result?.type === "range" ? result.kvs[0] : undefined)
    const modRevision = this.#known.get(call.name)?.modRevision ?? 0
    const outcome = response.type === "txn" && !response.succeeded ? "failed" : "ok"
    this.#journal.wrote("etcd.request", id, { type: "kv.returned", id, outcome, revision, modRevision }, outcome)
    if (outcome === "failed" && !call.isRetry) this.#invoke({ ...call, isRetry: true })
  }
}

/** A step is skipped if the member is unreachable. The watches stay open after the last step. */
const act = ({ id, member, steps }: Session): Act =>
  Effect.gen(function* () {
    const network = yield* Network
    const user = new EtcdUser(yield* Journal, id)
    for (const step of steps) {
      if (user.connection?.isOpen !== true) {
        const dialled = yield* Effect.option(network.dial(`etcd/${member}`))
        if (dialled._tag === "Some") user.connect(dialled.value)
      }
      if (step.after_ms > 0) yield* Effect.sleep(step.after_ms)
      if (user.connection?.isOpen === true) user.play(step)
    }
    yield* Effect.sleep(lastResponse_ms)
    user.giveUp()
  })

const name = fc.constantFrom("a", "a", "b")
const behind = fc.constantFrom(-3, -1, 0, 0, 0, 1, 1, 2, 4, 12)

/** Steps come in bursts, and up to `gap_ms` apart. */
const pause = (gap_ms: number): fc.Arbitrary<number> => fc.oneof(fc.nat(3), logUniform(1, gap_ms), fc.nat(gap_ms))

export const etcdStep = (gap_ms: number): fc.Arbitrary<EtcdStep> => {
  const after_ms = pause(gap_ms)
  return fc
    .oneof(
      {
        weight: 8,
        arbitrary: fc.record({ after_ms, action: fc.constantFrom("put", "put", "delete", "get", "get"), name })
      },
      {
        weight: 2,
        arbitrary: fc.record({
          after_ms,
          action: fc.constant("watch"),
          name: fc.constantFrom(undefined, undefined, "b"),
          behind
        })
      },
      { weight: 2, arbitrary: fc.record({ after_ms, action: fc.constantFrom("progress", "progress", "cancel") }) },
      { weight: 1, arbitrary: fc.record({ after_ms, action: fc.constant("compact"), behind }) }
    )
    .map(defined)
}

/** Adds the steps that matter to a member with a database file, and watches from far in the future. */
export const realEtcdStep = (gap_ms: number): fc.Arbitrary<EtcdStep> => {
  const after_ms = pause(gap_ms)
  const overwritten = { after_ms, action: fc.constantFrom("overwrite", "overwrite", "get"), name: fc.constant("x") }
  const future = { after_ms, action: fc.constant("watch"), behind: logUniform(4, 100).map((ahead) => -ahead) }
  return fc.oneof(
    { weight: 24, arbitrary: etcdStep(gap_ms) },
    { weight: 6, arbitrary: fc.record(overwritten) },
    { weight: 3, arbitrary: fc.record({ after_ms, action: fc.constantFrom("putPair", "deletePair") }) },
    { weight: 1, arbitrary: fc.record(future) },
    { weight: 1, arbitrary: fc.record({ after_ms, action: fc.constant("defragment") }) }
  )
}

/** The later steps keep their times. */
const withoutStep = (steps: Session["steps"], index: number): Session["steps"] => {
  const next = steps[index + 1]
  if (next === undefined) return steps.slice(0, index)
  return steps.toSpliced(index, 2, { ...next, after_ms: next.after_ms + steps[index]!.after_ms })
}

const simpler = (session: Session): ReadonlyArray<Session> => {
  const { steps } = session
  if (steps.length < 2) return []
  const shorter = [steps.slice(0, steps.length >> 1), ...steps.map((_, index) => withoutStep(steps, index))]
  return shorter.map((fewer) => ({ ...session, steps: fewer }))
}

const burst = fc.array(etcdStep(100), { minLength: 1, maxLength: 5, size: "max" })

export const etcdSession: OperationKinds<"etcd.session"> = {
  "etcd.session": {
    weight: 0,
    act,
    simpler,
    generate: ({ topology }) => fields("etcd.session", { member: fc.nat(topology.etcds - 1), steps: burst })
  }
}
