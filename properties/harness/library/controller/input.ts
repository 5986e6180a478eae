/** Generates runs for users' controllers: their steps, and faults that are aimed at the work which the steps cause. */
import * as fc from "fast-check"
import { type Controller, namesOf, processOf, unknownResource, watchedBy } from "#impl/controller/custom/definition.ts"
import { copied, type Key } from "#impl/controller/custom/requests.ts"
import type { PropagationPolicy } from "#impl/ports/api.ts"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { builtInResources, type OpenObject } from "#model/kinds/catalogue.ts"
import * as option from "#harness/library/options.ts"
import { RunInputs, withOwnForms } from "#harness/search/campaign/arbitrary.ts"
import { healed_ms } from "#harness/generate.ts"
import { validFaults } from "#harness/generate/fault-constraints.ts"
import { defined, id, logUniform } from "#harness/generate/numbers.ts"
import type { RunInput, Topology } from "#harness/generate/run-input.ts"

/** What a user of the cluster does. The namespace of a namespaced object defaults to "default". */
export type Step =
  | { readonly verb: "create"; readonly resource: string; readonly object: object }
  /** `patch` is a JSON merge patch. */
  | { readonly verb: "patch"; readonly resource: string; readonly patch: object } & Key
  | { readonly verb: "delete"; readonly resource: string; readonly propagationPolicy?: PropagationPolicy } & Key

export interface InputOptions {
  readonly step: fc.Arbitrary<Step>
  /** The most steps in a run (default: 8). They are 2 ms to 30 s apart. */
  readonly steps?: number
  /** The most faults in a run (default: 6). They happen near the steps. */
  readonly faults?: number
}

const firstStep_ms = 10_000 // ASSUMED: the definitions are established, and the caches are filled.
const afterLastStep_ms = 90_000 // ASSUMED: longer than a request's timeout, so that faults also hit its retry.
const ownForms_max = 100 // ASSUMED: a step's shrinker may have no end.

const bodyOf = (step: Step, definitions: ReadonlyArray<object>): object => {
  const { resource, verb } = step
  if (!["create", "patch", "delete"].includes(verb)) {
    throw new TypeError(`the verb of a step must be "create", "patch" or "delete", found ${fc.stringify(step)}`)
  }
  const names = namesOf(resource, definitions)
  if (names === undefined) throw new TypeError(`in a step, ${unknownResource(resource)}`)
  if (step.verb === "create") {
    const object = step.object as Partial<OpenObject> | undefined
    if (typeof object?.metadata !== "object") throw new TypeError(`the step ${fc.stringify(step)} has no metadata`)
    const namespace = object.metadata.namespace ?? (names.namespaced ? "default" : undefined)
    return { type: "any.create", resource, object: { ...object, metadata: { ...object.metadata, namespace } } }
  }
  if (typeof step.name !== "string") throw new TypeError(`the step ${fc.stringify(step)} has no name`)
  const target = { resource, namespace: step.namespace ?? (names.namespaced ? "default" : ""), name: step.name }
  return step.verb === "patch" ? { type: "any.patch", ...target, patch: step.patch }
    : { type: "any.delete", ...target, policy: step.propagationPolicy }
}

const weighted = <A>(...all: ReadonlyArray<readonly [number, fc.Arbitrary<A>]>): fc.Arbitrary<A> =>
  fc.oneof(...all.map(([weight, arbitrary]) => ({ weight, arbitrary })))
const of = (type: Fault["type"], process: fc.Arbitrary<string>, fields: Record<string, fc.Arbitrary<unknown>>) =>
  fc.record({ id, type: fc.constant(type), process, ...fields }).map(defined) as fc.Arbitrary<Fault>

/** A fault without its time. All weights and ranges are ASSUMED. */
const faultOf = (controller: Controller): fc.Arbitrary<Fault> => {
  const own = fc.constant(processOf(controller.name))
  const [restart_ms, duration_ms, nth] = [logUniform(10, 20_000), logUniform(50, 60_000), logUniform(1, 5)]
  const server = fc.constantFrom("api-server/0", "api-server/1")
  // A response and the next request share one instant, so a crash between two writes must come before the response.
  const afterWrite = fc.record({ actor: own, event: fc.constant("request.sent"), nth, delay_ms: fc.constant(0) })
  const briefly = weighted([3, fc.constant(0)], [1, logUniform(20, 10_000)])
  return weighted(
    [4, of("process.crash", own, { restart_ms, upon: afterWrite })],
    [2, of("process.crash", own, { restart_ms })],
    [1, of("process.pause", own, { duration_ms })],
    [6, of("watch.hold", own, { duration_ms, resource: fc.constantFrom(...watchedBy(controller)) })],
    [1, of("watch.hold", own, { duration_ms })],
    [4, of("request.fail", own, { nth, duration_ms: fc.constant(0), outcome: fc.constantFrom("lost", "timeout"),
      verb: fc.constantFrom("create", undefined) })],
    [3, of("request.fail", own, { nth, duration_ms: briefly,
      outcome: fc.constantFrom("error", "refused", "throttled", "conflict") })],
    [1, of("request.fail", own, { nth, duration_ms, outcome: fc.constant("stall") })],
    [1, of("process.crash", server, { restart_ms })],
    [1, of("process.restart", server, { restart_ms })],
    [1, of("watch.hold", server, { duration_ms })],
    [1, of("process.crash", fc.constant("controller-manager/0"), { restart_ms })])
}

const topologyOf = (controllers: ReadonlyArray<Controller>): Topology => ({
  etcds: 1, apiServers: 2, schedulers: 1, controllerManagers: 1, store: "abstract", leaderElect: false,
  workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "64", memory: "256Gi", pods: "110" } }],
  nodeHeartbeat_s: 60, hasStorage: true, programs: [],
  // A webhook would be outside the simulation.
  resources: builtInResources.filter((resource) => !resource.endsWith("webhookconfigurations")),
  customControllers: controllers.map(({ name }) => name)
})

const contentOf = ({ at_ms: _, ...content }: Operation): string => JSON.stringify(content)

/** Generates whole runs, and remembers each step's value, with which its own arbitrary shrinks it. */
class Runs extends fc.Arbitrary<RunInput> {
  readonly #step: fc.Arbitrary<Step>
  readonly #topology: Topology
  readonly #definitions: ReadonlyArray<object>
  readonly #frame

  constructor(controllers: ReadonlyArray<Controller>, { faults = 6, step, steps = 8 }: InputOptions) {
    super()
    this.#step = step
    this.#topology = topologyOf(controllers)
    this.#definitions = controllers.flatMap(({ definitions = [] }) => definitions)
    const apart_ms = logUniform(1, 5_000)
    const placed = fc.record({ fault: fc.oneof(...controllers.map(faultOf)), near: id,
      after_ms: weighted([3, fc.constant(-1)], [1, apart_ms.map((ms) => -ms)], [1, apart_ms]) })
    this.#frame = fc.record({ seed: id,
      gaps_ms: fc.array(logUniform(2, 30_000), { minLength: 1, maxLength: steps, size: "max" }),
      faults: fc.array(placed, { maxLength: faults, size: "max" }) })
  }

  override generate(random: fc.Random): fc.Value<RunInput> {
    const { faults, gaps_ms, seed } = this.#frame.generate(random, undefined).value
    const values = new Map<string, fc.Value<Step>>()
    const operationOf = (value: fc.Value<Step>, place: Pick<Operation, "at_ms" | "id">): Operation => {
      const operation = copied({ ...place, ...bodyOf(value.value, this.#definitions) }) as Operation
      values.set(contentOf(operation), value)
      return operation
    }
    let last_ms = firstStep_ms
    const operations = gaps_ms.map((gap_ms, i) =>
      operationOf(this.#step.generate(random, undefined), { id: i + 1, at_ms: last_ms += gap_ms }))
    // A creation causes the most work.
    const causes_ms = operations.flatMap(({ at_ms, type }) => type === "any.create" ? [at_ms, at_ms, at_ms] : [at_ms])
    const timed = faults.map(({ after_ms, fault, near }) =>
      ({ ...fault, at_ms: causes_ms[near % causes_ms.length]! + after_ms }))
    const input: RunInput = { seed, topology: this.#topology, swarm: [], operations, choices: [],
      faults: validFaults(timed, this.#topology), safety_ms: last_ms + afterLastStep_ms, core_ms: 0, healed_ms }
    return new fc.Value(withOwnForms(input, (operation) => {
      const value = values.get(contentOf(operation))
      return value === undefined ? [] : [...this.#step.shrink(value.value_, value.context).take(ownForms_max)]
        .map((simpler) => operationOf(simpler, { id: operation.id, at_ms: operation.at_ms }))
    }), undefined)
  }

  override canShrinkWithoutContext(_: unknown): _ is RunInput {
    return false
  }

  override shrink(): IteratorObject<fc.Value<RunInput>> {
    return Iterator.from([])
  }
}

export const inputFor = (controllers: ReadonlyArray<Controller>, options: InputOptions): fc.Arbitrary<RunInput> => {
  const types = { step: option.anything, steps: option.integerFrom(1), faults: option.integerFrom(0) }
  option.validateOptions("controllerInput()", options, types)
  if (!option.arbitrary.hasType(options.step)) throw new TypeError('"step" must be a fast-check arbitrary of steps')
  return new RunInputs(new Runs(controllers, options))
}
