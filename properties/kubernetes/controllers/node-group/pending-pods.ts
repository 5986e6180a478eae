/**
 * Every pod that would fit on a machine that a node group can still add is eventually scheduled. Checked on the actual
 * cluster state.
 *
 * Such a pod is pending and fits on no ready Node, but would fit on an empty machine of some group. That machine is
 * pending or can be requested: the group is below its maximum and the account below its quota. The obligation lasts
 * while all of this holds.
 */
import { emptyOf, isDaemon, usedOn } from "#model/controllers/node-group/placement.ts"
import * as limits from "#model/limits/cloud-provider.ts"
import * as hardware from "#model/limits/hardware.ts"
import * as groups from "#model/limits/controllers/node-group.ts"
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { namespacesIn } from "#model/scheduler/namespaces.ts"
import { Account, type Group } from "#properties/kubernetes/cloud-provider/account.ts"
import { elected_ms, noticed_ms, relist_ms } from "#properties/framework/history/bounds.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { leadsTo, type Obligation } from "#properties/framework/property.ts"
import { isBlockedByPods } from "#model/scheduler/inter-pod-constraints.ts"
import { fits, hasDefaultScheduler, nodeOf } from "#model/scheduler/fit.ts"
import { Bound } from "#properties/kubernetes/scheduler/free-capacity.ts"
import { keyOf } from "#model/kinds.ts"
import { clockSkew } from "#properties/framework/exemptions.ts"
import { claimUnusable } from "#properties/framework/obstacles/pods.ts"
import { claimsOf, classNameOf, isForeignClaim } from "#model/objects/volume-constants.ts"

const boot_ms_max = hardware.post_ms_max + hardware.bootLoader_ms_max + hardware.kernel_ms_max + hardware.units_ms_max
/** The time until the leader has observed the pod and the group's backoff has ended. */
const request_ms = noticed_ms + relist_ms + groups.backoff_ms_max + 3 * groups.scanInterval_ms
const join_ms = limits.provision_ms_max + boot_ms_max + noticed_ms + hardware.dialTimeout_ms
/** The time until a scheduler leads and has observed the new Node. */
const schedule_ms = elected_ms
const scheduled_ms = request_ms + join_ms + schedule_ms

const isWaiting = (pod: Pod): boolean => nodeOf(pod) === "" && !isOver(pod)
  && pod.metadata.deletionTimestamp === undefined && (pod.spec.schedulingGates?.length ?? 0) === 0
  && (pod.spec.priority ?? 0) >= groups.priority_min && hasDefaultScheduler(pod)

/** Finds where a pod could run: on a ready node, or on a machine that a group can still add. */
export class Places {
  readonly #account: Account
  readonly #bound: Bound
  readonly #now: History["now"]

  constructor(history: History) {
    this.#account = history.part(Account)
    this.#bound = new Bound(history)
    this.#now = history.now
  }

  get hasCloud(): boolean {
    return this.#account.cloud !== undefined
  }

  onEvent(line: Line): void {
    if (!this.hasCloud) return
    const pod = committed(line, "pods")
    if (pod !== undefined) this.#bound.pod(pod.object, pod.type === "object.deleted")
    else if (committed(line, "nodes") ?? committed(line, "namespaces")) this.#bound.nodeChanged()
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
  hasUnregistered(group?: Group): boolean {
    return this.#account.machines.some((one) => (group === undefined || one.group === group.name)
      && one.state === "running" && this.#now.nodes.named(one.name) === undefined)
  }
  /** True if the event removes a machine without a Node. Only then is a replacement requested. */
  removesUnregistered({ entity, event }: Line): boolean {
    const name = event.type === "instance.stopping" ? this.#account.machine(entity)?.name : undefined
    return name !== undefined && this.#now.nodes.named(name) === undefined
  }

  #canCome(group: Group): boolean {
    const { isFull, machines } = this.#account
    return (this.#account.sizeOf(group.name) < group.size_max && !isFull)
      || machines.some((one) => one.group === group.name && one.state === "coming")
  }
  #wouldFit(pod: Pod, group: Group): boolean {
    const node = emptyOf(group)
    if (!fits(pod, node, new Map())) return false
    const nodes = this.#now.nodes.all()
    // A new machine is expected to get the DaemonSet pods of an existing one.
    const daemons = this.#now.pods.all().filter(isDaemon)
    if (daemons.length > 0 && !nodes.every((other) => fits(pod, node, usedOn(other, daemons)))) return false
    const placed = this.#now.pods.all().flatMap((other) => {
      const on = isOver(other) ? undefined : this.#now.nodes.named(nodeOf(other))
      return on === undefined ? [] : [{ pod: other, node: on }]
    })
    const namespaces = namespacesIn(this.#now.namespaces)
    return !isBlockedByPods(pod, { namespaces, nodes: [...nodes, node], placed })(node)
  }
}

/** The volume plugins reject such a pod on every node, in the autoscaler's simulation too (VolumeBinding PreFilter). */
const unusableClaim = { until_ms: Infinity, exemption: claimUnusable }
const hasUnusableClaim = ({ now }: History, pod: Pod): boolean =>
  claimsOf(pod).some((key) => {
    const claim = now.persistentvolumeclaims.named(key)
    if (claim === undefined || isForeignClaim(pod, claim)) return true
    const mode = now.storageclasses.named(classNameOf(claim) ?? "")?.volumeBindingMode
    const isUsable = claim.status.phase === "Bound"
      || (claim.status.phase === "Pending" && mode === "WaitForFirstConsumer")
    return !isUsable || claim.metadata.deletionTimestamp !== undefined
  })

/** Whether a pod fits is costly to decide, so the start of each wait is sampled once per scan interval. */
const getsMachine = (history: History) => {
  const places = new Places(history)
  const waiting = new Map<string, { pod: Pod; since: Line | undefined }>()
  const groupFor = (pod: Pod): Group | undefined => places.isOnNode(pod) ? undefined : places.groupFor(pod)
  let last: Line | undefined
  let sampled_ms = -Infinity
  return {
    line: (line: Line): number => {
      if (!places.hasCloud) return 0
      places.onEvent(last = line)
      const change = committed(line, "pods")
      if (change !== undefined && (change.type === "object.deleted" || !isWaiting(change.object))) {
        waiting.delete(line.entity)
      } else if (change !== undefined) {
        waiting.set(line.entity, { pod: change.object, since: waiting.get(line.entity)?.since })
      }
      if (places.removesUnregistered(line)) for (const one of waiting.values()) one.since &&= line
      if (waiting.size === 0 || line.at_ms - sampled_ms < groups.scanInterval_ms) return 0
      sampled_ms = line.at_ms
      let opened = 0
      for (const one of waiting.values()) {
        const since = groupFor(one.pod) && (one.since ?? line)
        if (since !== undefined && one.since === undefined) opened++
        one.since = since
      }
      return opened
    },
    *open(): Generator<Obligation> {
      // The autoscaler ignores very new pods, and to a clock that is behind they always look new.
      const ofClocks = history.faultFree.doClocksAgree ? [] : [{ exemption: clockSkew, until_ms: Infinity }]
      for (const { pod, since = last! } of waiting.values()) {
        const group = groupFor(pod)
        if (group === undefined) continue
        const exempt = [...ofClocks, ...hasUnusableClaim(history, pod) ? [unusableClaim] : []]
        yield {
          objects: [pod],
          entity: `Pod ${keyOf(pod)}`, detail: `is pending, but would fit on ${emptyOf(group).metadata.name}`,
          since_ms: since.at_ms, seq: since.seq, exempt,
          within_ms: scheduled_ms + (places.hasUnregistered(group) ? groups.provision_ms_max : 0)
        }
      }
    }
  }
}

export const pendingPodGetsMachine = leadsTo("node-group.pending-pod-gets-machine",
  "every pod that would fit on a machine that a node group can still add is eventually scheduled", [68], getsMachine,
  ["instance.", "instanceGroup.", "pods.", "nodes.", "namespaces."], { inCore: true, afterRecovery: true,
  within: `${scheduled_ms} ms, and ${groups.provision_ms_max} ms more while a machine has
      not registered` })
