/**
 * Scenarios in which all components are healthy but a watch is delayed. They need no extra time and combine with every
 * other scenario.
 * - newcomers: pods are bound, and for a while the scheduler and the controllers do not observe what happens to them.
 * - heirs: claims are deleted, and the CSI driver, which deletes their volumes, does not observe the next binding.
 * - deafNodes: kubelets do not observe pod deletions, for long enough that other components' timeouts expire.
 */
import * as fc from "fast-check"
import type { Moment } from "#model/events/moment.ts"
import type { Targets } from "#properties/harness/generators/faults/kind.ts"
import { defined, logUniform } from "#properties/harness/generators/numbers.ts"
import type { Placed } from "#properties/harness/generators/fault-timing.ts"
import { rushNames, tenants } from "#properties/harness/generators/operation-sequences.ts"
import { about } from "#properties/harness/generators/focus-areas.ts"
import type { Swarm } from "#properties/harness/generators/run-input.ts"

type Group = fc.Arbitrary<ReadonlyArray<Placed>>
const hold = (process: string, resource: string, duration_ms: number | undefined, upon: Moment): Placed =>
  ({ ...defined({ type: "watch.hold", process, resource, duration_ms, upon }), after_ms: 0 })
const instancesOf = ({ processes }: Targets, component: string): ReadonlyArray<string> =>
  processes.filter((name) => name.startsWith(`${component}/`))

interface Newcomers {
  /** The names of the pods; absent means any pod. */
  readonly names?: ReadonlyArray<string>
  readonly upon: Pick<Moment, "actor" | "event" | "delay_ms">
  /** The delay of the scheduler's watch: about as long as the scheduler works on those pods. */
  readonly busy_ms: fc.Arbitrary<number>
}
const newcomersOf = (on: Swarm): Newcomers =>
  on.has(about("preemption")) ? { names: rushNames.slice(0, 1), busy_ms: logUniform(8, 35),
    upon: { actor: "etcd", event: "object.created", delay_ms: 12 } }
  : { upon: { actor: "scheduler", event: "podBinding.began", delay_ms: 0 }, busy_ms: logUniform(50, 5_000),
    ...on.has(about("volumes")) ? { names: tenants } : {} }
/** Too short to count as an outage. */
const delay = logUniform(1_000, 45_000)
const newcomers = (on: Swarm, targets: Targets): Group => {
  const { busy_ms, names, upon } = newcomersOf(on)
  const moments = names?.map((name): Moment => ({ ...upon, of: `pods/default/${name}#`, nth: 1 }))
    ?? defaultOccurrences.map((nth): Moment => ({ ...upon, nth }))
  return fc.tuple(...moments.map((moment) => fc.record({ busy_ms, lasts: delay }).map(({ busy_ms, lasts }) => [
    ...instancesOf(targets, "scheduler").map((process) => hold(process, "pods", busy_ms, moment)),
    ...instancesOf(targets, "controller-manager").map((process) => hold(process, "pods", lasts, moment))
  ]))).map((drawn) => drawn.flat())
}
/** The occurrences that serve as triggers if no pod is named. */
const defaultOccurrences = [1, 3, 6] as const // ASSUMED

const claims = [1, 2, 3, 4] as const // ASSUMED: few runs delete more.
/** Longer than it takes to detach a volume, after which it may be deleted. */
const detaching_ms = logUniform(2_000, 30_000)
const heirs = (targets: Targets): Group => fc.tuple(...claims.map((nth) =>
  fc.record({ delay_ms: logUniform(10, 100), lasts: detaching_ms }).map(({ delay_ms, lasts }) =>
    instancesOf(targets, "csi-driver").map((process) => hold(process, "persistentvolumes", lasts,
      { actor: "etcd", event: "object.deleted", of: "persistentvolumeclaims/", nth, delay_ms })))
)).map((drawn) => drawn.flat())

export const watchDelays = (on: Swarm, targets: Targets): Group =>
  fc.tuple(newcomers(on, targets), ...targets.topology.hasStorage === true ? [heirs(targets)] : [])
    .map((all) => all.flat())

/** Stalls the pod watch of most kubelets that have a volume in use, until the faults are healed. */
export const deafNodes: Group = fc.tuple(...tenants.map((tenant) => fc.record({
  tenant: fc.constant(tenant), delay_ms: logUniform(100, 1_000), isDeaf: fc.constantFrom(true, true, true, false)
}))).map((drawn) => drawn.filter(({ isDeaf }) => isDeaf).map(({ delay_ms, tenant }) => hold("kubelet", "pods",
  undefined, { actor: "kubelet", event: "podWorker.started", of: `pods/default/${tenant}#`, nth: 1, delay_ms })))
