/** What the user of a simulated scope does: it creates the objects of the first state, and makes changes. */
import { Effect, Result } from "effect"
import { Client } from "#impl/client.ts"
import { messageOf } from "#impl/client/errors.ts"
import { apiErrorOf, type Call, clientOf } from "#impl/controller/custom/requests.ts"
import type { World } from "#impl/sim/world.ts"
import type { Request, Stored } from "#model/composition/requests.ts"
import type { Change, RuleScope } from "#model/composition/scope.ts"
import { type GivenObject, keyOf } from "#model/kinds.ts"
import { definitions } from "#model/kinds/catalogue.ts"
import { asDefinition, isEstablished } from "#model/objects/custom-resource-definition.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/scheduler/fit.ts"
import type { FaultBody } from "#harness/run/script/faults.ts"
import { until } from "#harness/run/script/stage.ts"
import type { Committed } from "#harness/modes/model-check/simulation/committed.ts"
import { type Response, send, type Sender, type SentRequest } from "#harness/modes/model-check/simulation/requests.ts"
import { nodesOf } from "#harness/modes/model-check/simulation/topology.ts"

export const userProcess = "user/scope"
export const userAgent = "kubectl"

/** The parts of a run that its user works with. */
export interface Setting extends Omit<Sender, "client"> {
  readonly scope: RuleScope
  readonly definitions: ReadonlyArray<object>
  readonly committed: Committed
  readonly world: World
  inject(fault: FaultBody): void
  reject(what: string, message: string): void
}

type Action<Value = void> = Effect.Effect<Value, never, Client>

const retry_ms = 200
const attempts_max = 50
const startup_ms = 120_000 // ASSUMED: a bound on the time until the nodes of a new cluster are ready.
/** Long enough for a process to start its informers, and for a commit to reach every cache. */
const caches_ms = 2_000

/** Repeats the request while it fails, for about 10 s. */
export const request = Effect.fnUntraced(function* (setting: Setting, sent: SentRequest) {
  const { hasBegun, needs, uidOf } = setting
  const api = yield* Client
  for (let attempt = 1; ; attempt++) {
    const calls = send({ client: clientOf(userAgent, new Set()), hasBegun, needs, uidOf }, sent)
    let call = calls.next()
    while (call.done !== true) {
      const result = yield* Effect.result(api.send((call.value as Call).request))
      call = Result.isSuccess(result) ? calls.next(result.success) : calls.throw(apiErrorOf(result.failure))
    }
    const response: Response = call.value
    if (response.type !== "failed" || attempt === attempts_max) return response
    yield* Effect.sleep(retry_ms)
  }
})

const define = Effect.fnUntraced(function* (setting: Setting, definition: object) {
  const api = yield* Client
  const { name } = asDefinition(definition).metadata
  for (;;) {
    const creation = api.create(definitions, definition as GivenObject)
    const result = yield* Effect.result(Effect.catchTag(api.get(definitions, "", name), "NotFound", () => creation))
    if (Result.isSuccess(result) && isEstablished(asDefinition(result.success))) return
    if (Result.isFailure(result) && result.failure._tag === "Invalid") {
      return setting.reject(`the CRD ${name}`, messageOf(result.failure))
    }
    yield* Effect.sleep(retry_ms)
  }
})

const demand = (setting: Setting, sent: SentRequest, what: string): Action =>
  Effect.map(request(setting, sent), (response) => {
    if ("message" in response) setting.reject(what, response.message)
  })

const create = (setting: Setting, target: Stored): Action =>
  demand(setting, { type: "create", target }, `the ${target.kind} ${keyOf(target)}`)

/** A kubelet registers its Node with the labels and taints. */
const completeNode = (setting: Setting, { metadata, spec }: Node): Action => {
  const target = setting.committed.named("Node", metadata.name) as Node | undefined
  if (target === undefined || (spec?.unschedulable ?? metadata.annotations ?? metadata.finalizers) === undefined) {
    return Effect.void
  }
  const annotations = { ...target.metadata.annotations, ...metadata.annotations }
  const parts = {
    metadata: { annotations, finalizers: metadata.finalizers },
    spec: { unschedulable: spec?.unschedulable }
  }
  return demand(setting, { type: "patch", target, parts }, `the Node ${metadata.name}`)
}

/** Kubernetes acts on these at once, so they come last. */
const startsWork = (object: Stored): boolean =>
  ["DaemonSet", "Deployment", "Job", "Pod", "ReplicaSet", "StatefulSet"].includes(object.kind)

/** A dependent needs the uid of its owner, or the garbage collector deletes it. The order is otherwise kept. */
const ownersFirst = (objects: ReadonlyArray<Stored>): ReadonlyArray<Stored> => {
  const hasOwnerAmongThem = (object: Stored): boolean =>
    ((object as Pod).metadata.ownerReferences ?? []).some(({ kind, name }) =>
      objects.some((owner) => owner.kind === kind && owner.metadata.name === name)
    )
  const dependents = objects.filter(hasOwnerAmongThem)
  if (dependents.length === objects.length) return objects
  const [first] = objects.filter((object) => !dependents.includes(object))
  return [first!, ...ownersFirst(objects.filter((object) => object !== first))]
}

/** The scope's objects, other than its Nodes, in the order in which the user creates them. */
export const installationOrder = ({ objects }: RuleScope): ReadonlyArray<Stored> => {
  const created = objects.filter(({ kind }) => kind !== "Node" && kind !== "Machine")
  return ownersFirst([...created.filter((one) => !startsWork(one)), ...created.filter(startsWork)])
}

export const install = Effect.fnUntraced(function* (setting: Setting) {
  const { committed, scope } = setting
  const nodes = nodesOf(scope)
  const isSchedulable = ({ metadata, spec }: Node): boolean => {
    const node = committed.named("Node", metadata.name) as Node | undefined
    return node !== undefined && isReady(node) && (node.spec.taints ?? []).length <= (spec?.taints ?? []).length
  }
  for (const definition of setting.definitions) yield* define(setting, definition)
  yield* until(() => nodes.every(isSchedulable), startup_ms)
  for (const node of nodes) yield* completeNode(setting, node)
  const ordered = installationOrder(scope)
  for (const name of new Set(ordered.map((object) => (object as Pod).metadata.namespace ?? "default"))) {
    yield* create(setting, { apiVersion: "v1", kind: "Namespace", metadata: { name } } as Stored)
  }
  const firstWork = ordered.some(startsWork) ? ordered.findIndex(startsWork) : ordered.length
  for (const object of ordered.slice(0, firstWork)) yield* create(setting, object)
  // A pod needs the ServiceAccount of its namespace.
  yield* Effect.sleep(caches_ms)
  for (const object of ordered.slice(firstWork)) yield* create(setting, object)
})

/** The search has an object for a machine that is not serving. */
const switchPower = (setting: Setting, { target, verb }: Request): void => {
  const machine = target.metadata.name
  setting.committed.set(target, verb === "create" ? target : undefined)
  if (verb === "create") setting.inject({ type: "machine.powerLoss", machine })
  else setting.world.at(setting.world.now_ms, () => setting.world.heal([machine]))
}

/** Returns false if the API server refuses the first request. */
export const makeChange = Effect.fnUntraced(function* (setting: Setting, { requests, says }: Change) {
  for (const [index, given] of requests.entries()) {
    if (given.target.kind === "Machine") {
      switchPower(setting, given)
      continue
    }
    const { verb, ...fields } = given
    const response = yield* request(setting, { ...fields, type: verb } as SentRequest)
    if (response.type === "invalid" || response.type === "failed")
      setting.reject(`the change "${says}"`, response.message)
    if (response.type !== "accepted" && index === 0) return false
  }
  return requests.length > 0
})
