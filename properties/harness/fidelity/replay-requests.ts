/**
 * Replays recorded requests at their own times against the simulated API server and etcd, and compares the responses
 * with the recorded ones.
 */
import { Effect } from "effect"
import * as apiServer from "#impl/api-server.ts"
import { type CallResult, Transport } from "#impl/client/transport.ts"
import * as etcd from "#impl/etcd.ts"
import type { Request } from "#impl/ports/api.ts"
import { Network, Process } from "#impl/ports.ts"
import { World } from "#impl/sim/world.ts"
import { epoch_ms, requestTimeout_ms } from "#model/limits.ts"
import { type GivenObject, isResource, type Resource } from "#model/kinds.ts"
import { compare, simulatedResponse, realResponse } from "#properties/harness/fidelity/compare.ts"
import { Names } from "#properties/harness/fidelity/names.ts"
import type { Json, Recorded } from "#properties/harness/fidelity/recorded-requests.ts"
import { translate, type RequestTarget, targetOf } from "#properties/harness/fidelity/request.ts"

export interface Verdict {
  readonly recorded: Recorded
  readonly resource: string
  /** "create", "patch (json)", "update of status" … */
  readonly verb: string
  /** The feature that is not simulated. If it is set, nothing was compared. */
  readonly later: string | undefined
  readonly differs: ReadonlyArray<string>
  /** Whether the error messages are identical too. Undefined if there is none. */
  readonly sameWords: boolean | undefined
}

/** Time for members and caches to come up before the first request. */
const warmUp_ms = 20_000
const machine = "cp-0"

const verbOf = (request: Request): string => {
  const subresource = "subresource" in request && request.subresource !== undefined ? ` of ${request.subresource}` : ""
  return `${request.verb}${subresource}${request.verb === "patch" ? ` (${request.type ?? "merge"})` : ""}`
}
/** True of the real server's own writes. The simulated server makes them too, so the object is only read. */
const isServersOwnWrite = ({ answer: response, by, method, path }: Recorded): boolean => {
  const { resource } = targetOf(path)
  if (by === "system:apiserver" && resource === "poddisruptionbudgets") return true
  if (by !== "system:apiserver" || method !== "POST") return false
  return resource === "namespaces" || resource === "servicecidrs"
    || nameOf(response) === (resource === "services" ? "kubernetes" : "10.96.0.1")
}

/**
 * True of a difference that is ignored: the simulated server creates its system objects before the first request, so
 * they are older and already ready.
 */
const isStartUpDifference = (difference: string, isServerWrite: boolean, resource: Resource): boolean =>
  ((isServerWrite || resource === "servicecidrs") && difference.startsWith("metadata.creationTimestamp"))
    || (resource === "servicecidrs"
      && /^status\.conditions(\[0\]\.lastTransitionTime|: real nothing)/.test(difference))

/** Sends the requests one by one, and records the differences. */
class Player {
  readonly verdicts: Array<Verdict> = []
  readonly #names = new Names()
  /** Objects that were created through a feature that is not simulated. */
  readonly #missingObjects = new Set<string>()
  readonly #transport: Transport
  #id = 0

  constructor(process: Process["Service"], network: Network["Service"]) {
    this.#transport = new Transport(process, network, "api-server", "driver")
  }

  #call(request: Request): Effect.Effect<CallResult> {
    return this.#transport.call(this.#id++, request, request.verb, { timeout_ms: requestTimeout_ms })
  }

  /** Overwrites the simulated object with the real response. */
  #overwrite(resource: Resource, { name, namespace }: RequestTarget, real: unknown): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const found = yield* this.#call({ verb: "get", resource, namespace, name })
      if (found.type !== "object") return
      const translated = this.#names.body(real) as { readonly metadata: Json }
      const { resourceVersion } = found.object.metadata
      const response = yield* this.#call({ verb: "update", resource, namespace, name,
        object: { ...translated, metadata: { ...translated.metadata, resourceVersion } } as GivenObject })
      if (response.type === "object") this.#names.learn(real, response.object)
    })
  }

  /** Approximates the effect of a request that cannot be replayed, so that later requests find their objects. */
  #catchUp(recorded: Recorded): Effect.Effect<void> {
    return Effect.gen({ self: this }, function* () {
      const target = targetOf(this.#names.path(recorded.path))
      const { name, resource, subresource } = target
      if (recorded.code >= 300 || recorded.method === "GET" || name === "" || !isResource(resource)) return
      const kind = (recorded.answer as { readonly kind?: string } | undefined)?.kind
      if (subresource === "" && kind !== undefined && kind !== "Status") {
        yield* this.#overwrite(resource, target, recorded.answer)
      }
    })
  }

  #skipUnsupported(recorded: Recorded, resource: string, feature: string): Effect.Effect<void> {
    const target = targetOf(recorded.path)
    if (recorded.method === "POST" && recorded.code < 300 && target.subresource === "" && isResource(target.resource)) {
      this.#missingObjects.add(keyOf({ ...target, name: target.name === "" ? nameOf(recorded.answer) : target.name }))
    }
    this.verdicts.push({
      recorded, resource, verb: recorded.method, later: feature, differs: [], sameWords: undefined
    })
    return this.#catchUp(recorded)
  }

  #compareResponses(recorded: Recorded, resource: Resource, request: Request, response: CallResult): void {
    const verdict = { recorded, resource, verb: verbOf(request), later: undefined }
    if (response.type !== "object" && response.type !== "list" && response.type !== "status") {
      this.verdicts.push({ ...verdict, differs: [`no answer: ${response.type}`], sameWords: undefined })
      return
    }
    const isServerWrite = isServersOwnWrite(recorded)
    const real = realResponse(isServerWrite ? 200 : recorded.code, recorded.answer)
    const simulated = simulatedResponse(response)
    if (real.code < 300 && response.type === "object") this.#names.learn(recorded.answer, response.object)
    if (response.type === "list") learnItems(this.#names, real.object, simulated.object)
    const differs = compare(real, simulated, this.#names)
    this.verdicts.push({
      ...verdict, sameWords: real.message === "" ? undefined : real.message === simulated.message,
      differs: differs.filter((text) => !isStartUpDifference(text, isServerWrite, resource))
    })
  }

  send(recorded: Recorded): Effect.Effect<void> {
    return Effect.suspend(() => {
      const target = targetOf(recorded.path)
      if (this.#missingObjects.has(keyOf(target))) return this.#skipUnsupported(recorded, target.resource,
        missingObjectFeature)
      const translation = translate({
        ...recorded, path: this.#names.path(recorded.path), body: this.#names.body(recorded.body)
      })
      if (translation.type === "later") return this.#skipUnsupported(recorded, translation.resource,
        translation.feature)
      const { resource } = translation
      const request: Request = isServersOwnWrite(recorded)
        ? { verb: "get", resource, namespace: target.namespace, name: nameOf(recorded.answer) }
        : translation.request
      return Effect.map(this.#call(request), (response) =>
        this.#compareResponses(recorded, resource, request, response))
    })
  }
}

export const play = (recordedList: ReadonlyArray<Recorded>): ReadonlyArray<Verdict> => {
  const start_ms = recordedList[0]!.at_ms
  let verdicts: ReadonlyArray<Verdict> = []
  const driver = Effect.gen(function* () {
    const process = yield* Process
    const player = new Player(process, yield* Network)
    verdicts = player.verdicts
    for (const recorded of recordedList) {
      const wait_ms = recorded.at_ms - start_ms + warmUp_ms - process.monotonic_ms()
      if (wait_ms > 0) yield* Effect.sleep(wait_ms)
      yield* player.send(recorded)
    }
    // The process must not end, or it would be restarted.
    yield* Effect.never
  })
  run(driver, start_ms, recordedList.at(-1)!.at_ms)
  if (verdicts.length !== recordedList.length) {
    throw new Error(`${verdicts.length} of ${recordedList.length} requests were answered`)
  }
  return verdicts
}

const missingObjectFeature = "an object that is not here"
const keyOf = ({ name, namespace, resource }: RequestTarget): string => `${resource}/${namespace}/${name}`

const nameOf = (object: unknown): string =>
  String((object as { readonly metadata?: Json } | undefined)?.metadata?.["name"] ?? "")

const learnItems = (names: Names, real: unknown, simulated: unknown): void => {
  if (!Array.isArray(real) || !Array.isArray(simulated)) return
  real.forEach((one, i) => names.learn(one, simulated[i]))
}

const run = (driver: Effect.Effect<void, never, Process | Network>, start_ms: number, end_ms: number): void => {
  const world = new World({ seed: 1, freeze: true })
  world.addMachine({ name: machine, role: "control-plane", capacity: {}, labels: {} })
  world.machines.get(machine)!.jumpClock(start_ms - warmUp_ms - epoch_ms)
  world.addProcess({ name: "etcd/0", machine, program: etcd.program({ members: ["etcd/0"], id: "etcd/0" }) })
  world.addProcess({ name: "api-server/0", machine, program: apiServer.program(
    { id: 0, etcdEndpoints: ["etcd/0"], serviceRange: "10.96.0.0/16", securePort: 18_010 }) })
  world.addBalancer("api-server", ["api-server/0"])
  world.addProcess({ name: "driver/0", machine, program: driver })
  world.start()
  world.run(warmUp_ms + end_ms - start_ms + 2 * requestTimeout_ms)
  const [panic] = world.panics
  if (panic !== undefined) throw panic.error
}
