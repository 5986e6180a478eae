/**
 * What users do in several steps that fit together: it hardly ever comes about by chance.
 *   - rush: urgent pods come at once, mostly into a cluster that is full. Who made them may take them back at once, as
 *     after a wrong file: they wait for each other in the scheduler's queue, so that it is deciding about some while
 *     they go.
 *   - tenancy: a volume's life. It is claimed, written to by a pod, left, given back, and had by somebody else. Each
 *     step answers what came of the one before, so that controllers are still at that.
 * The names are nobody else's, so that the steps come as they are drawn.
 */
import * as fc from "fast-check"
import type { Moment } from "#model/events/moment.ts"
import type { Operation } from "#model/events/operations.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { containerOf } from "#model/objects/programs.ts"
import { id, logUniform } from "#properties/harness/generators/numbers.ts"
import type { Topology } from "#properties/harness/generators/run-input.ts"
import { about } from "#properties/harness/generators/focus-areas.ts"
import { claimOperation } from "#properties/harness/generators/operations/claims.ts"
import type { OperationBody, Scene } from "#properties/harness/generators/operations/operation-kind.ts"

type Story = fc.Arbitrary<ReadonlyArray<Operation>>

export const rushNames = Array.from({ length: 10 }, (_, i) => `rush-${i}`)
const filler = "filler"

const spec = (cpu: string, stop_ms: number, priority: number): GivenPodSpec => ({
  priority,
  containers: [{ name: "main", ...containerOf({ kind: "server", stop_ms }), resources: { requests: { cpu } } }]
})
const urgent = 1_000
/** As much as the smallest node has: one that goes leaves room for one that comes. */
const wholeNode_cpu = 2
const most = 12 // ASSUMED: large clusters are not filled.
const hesitation_ms = 15 // ASSUMED: less than the scheduler needs for all of them.
/** From when the others come until they run. */
const filling_ms = 15_000 // ASSUMED

const rush = ({ workers }: Topology, from_ms: number, to_ms: number): Story => fc.record({
  place: fc.nat(10_000), later_ms: fc.integer({ min: 3_000, max: filling_ms }), stop_ms: logUniform(1, 20_000),
  filled: id, isFull: fc.constantFrom(true, true, true, false), isWrong: fc.constantFrom(true, true, false),
  cpu: fc.constantFrom("1", "1", "2"),
  pods: fc.tuple(...rushNames.map((name) =>
    fc.record({ name: fc.constant(name), made: id, taken: id, delay_ms: fc.nat(hesitation_ms) })))
}).map(({ cpu, filled, isFull, isWrong, later_ms, place, pods, stop_ms }) => {
  const cpus = workers.reduce((sum, { capacity }) => sum + Number(capacity["cpu"]), 0)
  const at_ms = from_ms + Math.round((to_ms - from_ms) * (place / 10_000) ** 2)
  const others: ReadonlyArray<Operation> = !isFull ? [] : [{
    id: filled, at_ms, type: "replicaSet.create", name: filler,
    replicas: Math.min(most, Math.ceil(cpus / wholeNode_cpu)), template: spec(String(wholeNode_cpu), stop_ms, 0)
  }]
  return [...others, ...pods.flatMap(({ delay_ms, made, name, taken }): ReadonlyArray<Operation> => {
    const one: Operation = { id: made, at_ms: at_ms + later_ms, type: "pod.create", name,
      spec: spec(cpu, stop_ms, urgent) }
    return !isWrong ? [one] : [one, { id: taken, at_ms: one.at_ms, type: "pod.delete", name,
      upon: { actor: "etcd", event: "object.created", of: `pods/default/${name}#`, nth: 1, delay_ms } }]
  })]
})

const rushes_max = 2 // ASSUMED: the second finds what the first has left.
const rushes = (topology: Topology, from_ms: number, to_ms: number): Story =>
  fc.array(rush(topology, from_ms, to_ms), { minLength: 1, maxLength: rushes_max, size: "max" })
    .map((all) => all.flat())

export const tenants = ["tenant-0", "tenant-1", "tenant-2"] as const
const soon_ms = 300 // ASSUMED: while a volume is made, mostly.
const stay_ms = 30_000 // ASSUMED: longer than it takes to attach a volume, mostly.

type Upon = Omit<Moment, "nth">
const after = (actor: string, event: string, of: string) => (delay_ms: number): Upon => ({ actor, event, of, delay_ms })

/** One step in five is left out: then those that wait for it do not come. */
const step = (body: fc.Arbitrary<OperationBody>, upon: fc.Arbitrary<Upon>) => fc.record({
  id, body, upon, isDone: fc.constantFrom(true, true, true, true, false)
})

/** The pod has the tenant's name, and so has its claim. */
const tenancy = (name: string, scene: Scene, from_ms: number, to_ms: number): Story => {
  const [claimKey, podKey] = [`persistentvolumeclaims/default/${name}#`, `pods/default/${name}#`]
  const placed = (least_ms: number, most_ms: number) =>
    logUniform(least_ms, most_ms).map(after("scheduler", "podBinding.began", podKey))
  const runs = logUniform(100, stay_ms).map(after("container-runtime", "container.started", `pods/default/${name}/`))
  const gone = logUniform(1, 1_000).map(after("etcd", "object.deleted", podKey))
  const given = logUniform(30, 1_000).map(after("etcd", "object.deleted", claimKey))
  const left = claimOperation["writer.delete"].draw(scene).map((body) => ({ ...body, name }))
  const moved = fc.constant({ type: "writer.move" as const, name, claim: name })
  return fc.record({
    place: fc.nat(10_000), claimed: fc.tuple(id, claimOperation["claim.create"].draw(scene)),
    used: fc.tuple(id, logUniform(1, 3_000)),
    later: fc.tuple(
      fc.oneof({ weight: 2, arbitrary: step(left, runs) }, { weight: 1, arbitrary: step(moved, placed(1, soon_ms)) }),
      step(fc.constant({ type: "claim.delete", name }), fc.oneof(gone, placed(soon_ms, stay_ms))),
      step(fc.constant({ type: "volumes.reuse", claim: name }), given))
  }).map(({ place, claimed: [made, body], used: [pod, after_ms], later }): ReadonlyArray<Operation> => {
    const at_ms = from_ms + Math.round((to_ms - from_ms) * (place / 10_000) ** 2)
    return [
      { ...body, id: made, at_ms, name },
      { type: "writer.create", id: pod, at_ms: at_ms + after_ms, name, claim: name },
      ...later.filter(({ isDone }) => isDone).map(({ body, id, upon }) =>
        ({ ...body, id, at_ms, upon: { ...upon, nth: 1 } }) as Operation)
    ]
  })
}

const tenancies = (scene: Scene, from_ms: number, to_ms: number): Story =>
  fc.tuple(...tenants.map((name) => tenancy(name, scene, from_ms, to_ms))).map((all) => all.flat())

export const stories = ({ on, topology }: Scene, safety_ms: number): Story =>
  on.has(about("room")) ? rushes(topology, elected_ms, Math.min(safety_ms, rushes_ms))
  : on.has(about("volumes")) && topology.hasStorage === true
    ? tenancies({ on, topology }, elected_ms, Math.min(safety_ms, tenancies_ms)) : fc.constant([])
const elected_ms = 5_000 // ASSUMED
const rushes_ms = 60_000 // ASSUMED: before much has gone wrong.
const tenancies_ms = 200_000 // ASSUMED: what comes of them may take minutes.
