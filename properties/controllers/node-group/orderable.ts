/**
 * Every pod that would fit on a machine that a node group can still add is eventually scheduled. Checked on the actual
 * cluster state.
 *
 * Such a pod is pending and fits on no ready Node, but would fit on an empty machine of some group. That machine is
 * pending or can be requested: the group is below its maximum and the account below its quota. The obligation lasts
 * while all of this holds.
 */
import * as limits from "#model/limits/cloud-provider.ts"
import * as hardware from "#model/limits/hardware.ts"
import * as groups from "#model/limits/controllers/node-group.ts"
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { Account, type Group } from "#properties/cloud-provider/account.ts"
import { noticed_ms, relist_ms } from "#properties/history/bounds.ts"
import { committed, type History } from "#properties/history.ts"
import type { Obligation } from "#properties/property.ts"
import { isBlockedByPods } from "#properties/scheduler/inter-pod-constraints.ts"
import { fits, hasDefaultScheduler, nodeOf } from "#properties/scheduler/fit.ts"
import { platformLabels } from "#model/limits/kubelet.ts"
import { Bound } from "#properties/scheduler/free-capacity.ts"

const boot_ms_max = hardware.post_ms_max + hardware.bootLoader_ms_max + hardware.kernel_ms_max + hardware.units_ms_max
/** The time until the leader has observed the pod and the group's backoff has ended. */
const order_ms = noticed_ms + relist_ms + groups.backoff_ms_max + 3 * groups.scanInterval_ms
const come_ms = limits.provision_ms_max + boot_ms_max + noticed_ms + hardware.dialTimeout_ms
/** The same bound as for any pod that fits. */
const schedule_ms = 180_000 // ASSUMED
export const ordered_ms = order_ms + come_ms + schedule_ms

/** The Node that an empty, ready and initialized machine of the group would have. */
export const emptyOf = ({ capacity, name, zone }: Group): Node => ({
  apiVersion: "v1", kind: "Node",
  metadata: {
    name: `a machine of ${name}`, uid: "", resourceVersion: "", creationTimestamp: "",
    labels: { ...platformLabels, "topology.kubernetes.io/zone": zone, "kubernetes.io/hostname": `a machine of ${name}` }
  },
  spec: {}, status: { allocatable: { pods: "110", ...capacity } } as unknown as Node["status"]
})

const isWaiting = (pod: Pod): boolean => nodeOf(pod) === "" && !isOver(pod)
  && pod.metadata.deletionTimestamp === undefined && (pod.spec.schedulingGates?.length ?? 0) === 0
  && (pod.spec.priority ?? 0) >= groups.priority_min && hasDefaultScheduler(pod)

/** Finds where a pod could run: on a ready node, or on a machine that a group can still add. */
export class Places {
  readonly #account = new Account()
  readonly #bound: Bound
  readonly #now: History["now"]

  constructor(history: History) {
    this.#bound = new Bound(history)
    this.#now = history.now
  }

  get hasCloud(): boolean {
    return this.#account.cloud !== undefined
  }

  hear(line: Line): void {
    this.#account.hear(line)
    if (!this.hasCloud) return
    const pod = committed(line, "pods")
    if (pod !== undefined) this.#bound.pod(pod.object, pod.type === "object.deleted")
    else if (committed(line, "nodes") !== undefined) this.#bound.nodeChanged()
  }

  isOnNode(pod: Pod): boolean {
    return this.#now.nodes.all().some(({ metadata }) => this.#bound.takes(metadata.name, pod))
  }
  groupFor(pod: Pod): Group | undefined {
    return this.#account.cloud!.groups.find((group) => this.#canCome(group) && this.#wouldFit(pod, group))
  }
  /**
   * True if a running machine of the group (default: any) has no Node. The autoscaler waits for it as if it were new.
   */
  hasStranger(group?: Group): boolean {
    return [...this.#account.machines.values()].some((one) => (group === undefined || one.group === group.name)
      && one.state === "running" && this.#now.nodes.named(one.name) === undefined)
  }
  /** True if the event removes a machine without a Node. Only then is a replacement requested. */
  givesStrangerBack({ entity, event }: Line): boolean {
    const name = event.type === "instance.stopping" ? this.#account.machines.get(entity)?.name : undefined
    return name !== undefined && this.#now.nodes.named(name) === undefined
  }

  #canCome(group: Group): boolean {
    const { isFull, machines } = this.#account
    return (this.#account.sizeOf(group.name) < group.size_max && !isFull)
      || [...machines.values()].some((one) => one.group === group.name && one.state === "coming")
  }
  #wouldFit(pod: Pod, group: Group): boolean {
    const node = emptyOf(group)
    if (!fits(pod, node, new Map())) return false
    const nodes = this.#now.nodes.all()
    const placed = this.#now.pods.all().flatMap((other) => {
      const on = isOver(other) ? undefined : this.#now.nodes.named(nodeOf(other))
      return on === undefined ? [] : [{ pod: other, node: on }]
    })
    return !isBlockedByPods(pod, { nodes: [...nodes, node], placed })(node)
  }
}

export const orderablePodIsBound = (history: History) => {
  const places = new Places(history)
  const waiting = new Map<string, Pod>()
  const since = new Map<string, { readonly at_ms: number; readonly seq: number }>()
  let last: Line | undefined

  return {
    line: (line: Line): void => {
      places.hear(line)
      if (!places.hasCloud) return
      last = line
      if (places.givesStrangerBack(line)) since.clear()
      const pod = committed(line, "pods")
      if (pod === undefined) return
      const { uid } = pod.object.metadata
      if (pod.type !== "object.deleted" && isWaiting(pod.object)) waiting.set(uid, pod.object)
      else {
        waiting.delete(uid)
        since.delete(uid)
      }
    },
    *open(): Generator<Obligation> {
      // The autoscaler ignores very new pods, and to a clock that is behind they always look new.
      if (!history.calm.doClocksAgree) return
      for (const [uid, pod] of waiting) {
        const group = places.isOnNode(pod) ? undefined : places.groupFor(pod)
        if (group === undefined) {
          since.delete(uid)
          continue
        }
        if (!since.has(uid)) since.set(uid, last!)
        const { at_ms: since_ms, seq } = since.get(uid)!
        const { name, namespace } = pod.metadata
        yield { entity: `${namespace}/${name} (${uid}), which would fit on ${emptyOf(group).metadata.name}`, since_ms,
          seq, within_ms: ordered_ms + (places.hasStranger(group) ? groups.provision_ms_max : 0) }
      }
    }
  }
}
