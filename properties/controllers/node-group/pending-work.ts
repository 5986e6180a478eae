/**
 * In a fault-free, unchanging cluster the autoscaler leaves nothing undone after three iterations.
 *
 * No group stays backed off beyond its backoff. No scale-up stays pending after its machines arrive, or forever. No
 * Node stays tainted without a drain, drains forever, or stays unneeded for too long. No pod stays pending if a machine
 * could be added for it.
 * Source: cluster-autoscaler core/static_autoscaler.go RunOnce, each --scan-interval; clusterstate/clusterstate.go.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import * as cloud from "#model/limits/cloud-provider.ts"
import * as limits from "#model/limits/controllers/node-group.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { isOver } from "#model/pod/phase.ts"
import { exponentialBackoff_ms } from "#properties/backoff.ts"
import { Account, type Group } from "#properties/cloud-provider/account.ts"
import { isToBeDeleted, drain_ms } from "#properties/controllers/node-group/drain.ts"
import { isDaemon, Places, usedOn } from "#properties/controllers/node-group/pending-pods.ts"
import { blocks, isComplete, isPlain, isWaiting, utilizationOf } from "#properties/controllers/node-group/decisions.ts"
import { caughtUp_ms, request_ms } from "#properties/history/bounds.ts"
import { committed, type History } from "#properties/history.ts"
import { refOfKey } from "#properties/object-ref.ts"
import { about, always, type MonitorResult, satisfied, type Violation } from "#properties/property.ts"
import { add, fits, isReady } from "#model/scheduler/fit.ts"
import { hasInterPodConstraints } from "#model/scheduler/inter-pod-constraints.ts"
import { clockSkew, recentFault } from "#properties/exemptions.ts"
import type { Leader } from "#properties/history/processes.ts"

/** Three iterations, each with up to five cloud calls. */
const rounds_ms = 3 * (limits.scanInterval_ms + 5 * cloud.answer_ms_max) + request_ms
/** The time from requesting a machine until the autoscaler stops waiting for its Node. */
const late_ms = cloud.provision_ms_max + limits.provision_ms_max + rounds_ms
/** The server may postpone the last eviction for one request timeout, and its response may take another. */
const lastEviction_ms = 2 * requestTimeout_ms

/** The leader's last report about a group or a Node. */
interface Report {
  readonly state: Line["state"]
  readonly at_ms: number
  /** The number of consecutive failures. */
  readonly failures: number
}
/** A DaemonSet's pod has a node affinity, which does not matter here because the pod never moves. */
const needsOnlyResources = (pod: Pod): boolean => isDaemon(pod) ? !hasInterPodConstraints(pod) : isPlain(pod)
const nothing: Report = { state: "needed", at_ms: Infinity, failures: 0 }

class Rounds {
  readonly #history: History
  readonly #account: Account
  readonly #places: Places
  readonly #reports = new Map<string, Report>()
  #leader: Leader | undefined
  #scaledUp_ms = -Infinity
  #changed_ms = 0
  #checked_ms = 0

  constructor(history: History) {
    this.#history = history
    this.#account = history.part(Account)
    this.#places = new Places(history)
  }

  readonly line = (line: Line): MonitorResult => {
    if (this.#account.cloud === undefined) return undefined
    const { at_ms } = line
    const { faultFree, processes } = this.#history
    const leader = processes.leaderOf("cloud-controller-manager")
    if (leader !== this.#leader) {
      this.#leader = leader
      this.#changed_ms = at_ms
      this.#reports.clear()
    }
    this.#places.onEvent(line)
    if (committed(line, "leases") === undefined) return void this.#note(line)
    const draining = [...this.#reports].find(([, { state }]) => state === "draining")
    const quietSince_ms = Math.max(draining === undefined ? this.#changed_ms : 0, this.#checked_ms)
    if (leader === undefined || at_ms - quietSince_ms < rounds_ms) return undefined
    this.#checked_ms = at_ms
    if (!faultFree.doClocksAgree) return clockSkew
    if (!faultFree.isSinceStart && !faultFree.hadLasted(caughtUp_ms + rounds_ms, at_ms)) return recentFault
    const { groups } = this.#account.cloud
    const undone = draining !== undefined ? this.#ofDrain(draining[0], draining[1].at_ms, at_ms)
      : groups.flatMap((group) => this.#ofGroup(group, at_ms) ?? this.#ofNodes(group, at_ms) ?? [])[0]
        ?? (groups.every((group) => this.#isComplete(group)) ? this.#ofPods() : undefined)
    return undone === undefined ? satisfied : about(undone.objects ?? [],
      `${leader.actor} left work undone after three iterations: ${undone.found}`)
  }

  #note({ actor, at_ms, entity, event, state }: Line): void {
    // Marking a Node as needed or unneeded does not change the cluster.
    if (event.type !== "idleNode.seen" && event.type !== "idleNode.needed") this.#changed_ms = at_ms
    if (event.type === "nodeGroup.asked") this.#scaledUp_ms = at_ms
    if (actor !== this.#leader?.actor || !/^(nodeGroup|idleNode)\./.test(event.type)) return
    const failures = event.type === "nodeGroup.completed" ? 0
      : (this.#reports.get(entity)?.failures ?? 0) + Number(event.type === "nodeGroup.failed")
    this.#reports.set(entity, { state, at_ms, failures })
  }

  /** The latest time by which the autoscaler must have marked a removable Node as unneeded. */
  get #known_ms(): number {
    const { isSinceStart, since_ms: healed_ms = 0 } = this.#history.faultFree
    return rounds_ms + Math.max(this.#changed_ms, this.#scaledUp_ms + limits.delayAfterAdd_ms,
      isSinceStart ? 0 : healed_ms + caughtUp_ms)
  }
  #machinesOf({ name }: Group) {
    return this.#account.machines.filter(({ group }) => group === name)
  }
  #isComplete(group: Group): boolean {
    return isComplete(this.#account, group.name, this.#history.now.nodes.all())
      && this.#machinesOf(group).every(({ state }) => state === "running")
  }
  #hasSpare({ name, size_min }: Group): boolean {
    return this.#account.sizeOf(name) > size_min
  }

  /** Nothing else is checked during a drain. It outlasts the eviction timeout only while pods are terminating. */
  #ofDrain(name: string, since_ms: number, at_ms: number): Violation | undefined {
    const { faultFree: { isSinceStart, since_ms: healed_ms = 0 }, now } = this.#history
    const past_ms = at_ms - Math.max(since_ms, isSinceStart ? 0 : healed_ms + caughtUp_ms)
    const mayWait = at_ms - this.#changed_ms < rounds_ms
      || now.pods.by("node", name).some((pod) => !isOver(pod) && pod.metadata.deletionTimestamp !== undefined)
    return past_ms <= drain_ms - (mayWait ? 0 : limits.grace_ms_max) + lastEviction_ms + rounds_ms ? undefined
      : about([refOfKey("Node", name)], `${name} has been draining since ${since_ms} ms without finishing`)
  }

  #ofGroup(group: Group, at_ms: number): Violation | undefined {
    const { faultFree, now } = this.#history
    const { at_ms: since_ms, failures, state } = this.#reports.get(group.name) ?? nothing
    const longest_ms = exponentialBackoff_ms(limits.backoff_ms, limits.backoff_ms_max, failures - 1)
    if (state === "backedOff" && at_ms - since_ms > longest_ms + rounds_ms) {
      return about([], `${group.name} has been backed off since ${since_ms} ms, after ${failures} failures`)
    }
    if (state === "growing" && (this.#isComplete(group) ||
      at_ms - since_ms > limits.provision_ms_max + rounds_ms)) {
      return about([], `${group.name} is still considered to be scaling up since ${since_ms} ms`)
    }
    const lost = !this.#hasSpare(group) ? undefined : this.#machinesOf(group).find((one) => {
      const [last] = now.nodes.history(one.name)
      return one.state === "running" && now.nodes.named(one.name) === undefined
        && at_ms - Math.max(one.since_ms, last?.at_ms ?? 0, this.#leader!.since_ms, faultFree.since_ms ?? 0)
          > late_ms
    })
    return lost === undefined ? undefined : about([], `${lost.name} has had no Node for too long but was not removed`)
  }

  #ofNodes(group: Group, at_ms: number): Violation | undefined {
    for (const { name, state: machineState } of this.#machinesOf(group)) {
      const node = machineState === "running" ? this.#history.now.nodes.named(name) : undefined
      if (node === undefined) continue
      if (isToBeDeleted(node)) return about([refOfKey("Node", name)],
        `${name} has the to-be-deleted taint but is not being drained`)
      const { at_ms: since_ms, state } = this.#reports.get(name) ?? nothing
      const own = this.#podsOn(node)
      if (state === "idle" && own.some((pod) => controllerOf(pod) === undefined)) {
        return about([refOfKey("Node", name)], `${name} is considered unneeded, but has a pod without a controller`)
      }
      if (!this.#hasSpare(group) || at_ms - this.#scaledUp_ms < limits.delayAfterAdd_ms + rounds_ms
        || !this.#couldGo(node, own)) continue
      const past_ms = at_ms - Math.min(since_ms, this.#known_ms)
      if (state !== "idle" || past_ms > limits.unneeded_ms + rounds_ms) {
        return about([refOfKey("Node", name)], `${name} could be removed, but its state is ${JSON.stringify(state)}`)
      }
    }
    return undefined
  }
  /** The pods that would have to move. */
  #podsOn({ metadata: { name } }: Node): ReadonlyArray<Pod> {
    return this.#history.now.pods.by("node", name).filter((pod) => !isOver(pod) && !isDaemon(pod))
  }
  /** True if the Node is empty, or its pods need only resources, no budget blocks them, and one Node fits them all. */
  #couldGo(node: Node, own: ReadonlyArray<Pod>): boolean {
    const { now } = this.#history
    const pods = now.pods.all()
    const isKept = (pod: Pod): boolean => now.poddisruptionbudgets.all().some((budget) => blocks(budget, pod))
    const takesAll = (other: Node): boolean => {
      const used = usedOn(other, pods)
      return other !== node && isReady(other) && own.every((pod) => {
        const isTaken = fits(pod, other, used)
        add(used, requestsOf(pod.spec), 1)
        return isTaken
      })
    }
    return isReady(node) && utilizationOf(node, pods) < limits.utilization_max
      && (own.length === 0 || (pods.every(needsOnlyResources) && now.nodes.all().some(takesAll)
        && own.every((pod) => controllerOf(pod) !== undefined && !isKept(pod))))
  }

  #ofPods(): Violation | undefined {
    const pods = this.#history.now.pods.all()
    // A pod with a nominated node needs no new machine.
    if (!pods.every((pod) => needsOnlyResources(pod) && pod.status.nominatedNodeName === undefined)) return undefined
    const waiting = pods.filter(isWaiting).find((pod) => {
      const group = this.#places.isOnNode(pod) ? undefined : this.#places.groupFor(pod)
      return group !== undefined && this.#reports.get(group.name)?.state !== "backedOff"
    })
    return waiting === undefined ? undefined : about([waiting],
      `${waiting.metadata.name} is pending, but no machine was requested`)
  }
}

/** Lease renewals serve as clock ticks. */
export const noPendingWork = always("node-group.no-pending-work",
  "while the cluster is unchanged, the autoscaler leaves no scale-up or scale-down undone", [],
  (history) => new Rounds(history).line, ["instance.", "instanceGroup.", "nodes.", "pods.", "poddisruptionbudgets.",
    "leases.updated", "nodeGroup.", "idleNode."], {
      trust: { taken: "that a group failed, or that it is draining a Node: both end in bounded time, and a pod that "
        + "fits a new machine must be bound" }
    })
