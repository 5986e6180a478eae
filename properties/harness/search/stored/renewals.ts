/**
 * Supplies the Leases of a run that was stored without them. Properties mostly read a Lease to learn whether its holder
 * works, and the run's other events show that.
 *
 * Deviates: Only the kubelets, the controller manager and the scheduler have a Lease, and none changes its holder.
 */
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import type { ApiObject } from "#model/kinds.ts"
import { epoch_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import type { EventEntry } from "#harness/search/stored/format.ts"

/** The columns that show whether a process works. */
export const columnsOfRenewals: ReadonlyArray<string> = ["process", "fault"]

/** By component: the namespace of its Lease, and the Lease's duration in seconds. */
const holders: Readonly<Record<string, readonly [namespace: string, duration_s: number]>> = {
  kubelet: ["kube-node-lease", 40],
  "controller-manager": ["kube-system", 15],
  scheduler: ["kube-system", 15]
}

const silences = (fault: Fault, process: string, machine: string): boolean =>
  (fault.type === "process.pause" && fault.process === process) ||
  (fault.type === "network.partition" && fault.from.includes(machine))

export class Renewals {
  /** The machine of each running process that has a Lease. */
  readonly #running = new Map<string, string>()
  readonly #faults = new Map<number, Fault>()
  /** By process. */
  readonly #leases = new Map<string, ApiObject>()

  onEvent({ actor, entity, event }: Line): void {
    if (event.type === "fault.injected") this.#faults.set(event.fault.id, event.fault)
    else if (event.type === "fault.ended") this.#faults.delete(event.fault.id)
    else if (event.type === "process.crashed") this.#running.delete(entity)
    else if (event.type === "process.started" && Object.hasOwn(holders, entity.split("/")[0]!)) {
      this.#running.set(entity, actor.slice("machine/".length))
    }
  }

  /** One change for each process that works now. */
  at(at_ms: number, revision: number): ReadonlyArray<EventEntry> {
    return [...this.#running]
      .filter(([process, machine]) => !this.#faults.values().some((fault) => silences(fault, process, machine)))
      .map(([process]) => this.#renewal(process, at_ms, revision))
  }

  #renewal(process: string, at_ms: number, revision: number): EventEntry {
    const [component = "", node] = process.split("/")
    const [namespace, leaseDurationSeconds] = holders[component]!
    const name = component === "kubelet" ? node : `kube-${component}`
    const renewTime = timeOf(epoch_ms + at_ms)
    const previous = this.#leases.get(process)
    const creationTimestamp = previous?.metadata.creationTimestamp ?? renewTime
    const object = {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { name, namespace, uid: process, creationTimestamp, resourceVersion: String(revision) },
      spec: { holderIdentity: component === "kubelet" ? node : process, leaseDurationSeconds, renewTime }
    } as ApiObject
    this.#leases.set(process, object)
    const type = previous === undefined ? "object.created" : "object.updated"
    const key = `/registry/leases/${namespace}/${name}`
    const event = { type, revision, resource: "leases", key, object, previous }
    return { actor: "etcd", chart: "api-server.object", entity: process, event } as EventEntry
  }
}
