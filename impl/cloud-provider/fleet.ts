/** cloud-provider: instances, and the groups that keep them at a target size. */
import { journalOf } from "#impl/journal.ts"
import type { Journal } from "#impl/journal.ts"
import type { Hosts, Instance, InstanceGroup } from "#impl/ports/cloud.ts"
import type { Draws, Process } from "#impl/ports.ts"
import * as limits from "#model/limits/cloud-provider.ts"

export interface GroupConfig extends Omit<InstanceGroup, "size"> {
  /** The machines that exist at the start of the run. */
  readonly members: ReadonlyArray<string>
}
interface Dependencies {
  readonly process: Process["Service"]
  readonly draws: Draws["Service"]
  readonly journal: Journal["Service"]
  readonly hosts: Hosts
}
interface Group extends GroupConfig {
  size: number
  /** The ids of the instances that count towards its size. */
  readonly instanceIds: Set<string>
  /** The number of instances that it has launched. */
  launchedCount: number
}
/** An instance's states over time, newest last, kept to serve stale reads. */
type InstanceHistory = Array<{ readonly since_ms: number; readonly instance: Instance }>

export class Fleet {
  readonly #on: Dependencies
  readonly #groups: ReadonlyMap<string, Group>
  readonly #quota: number
  readonly #instances = new Map<string, InstanceHistory>()

  constructor(on: Dependencies, groups: ReadonlyArray<GroupConfig>, quota: number) {
    this.#on = on
    this.#quota = quota
    this.#groups = new Map(groups.map((config) =>
      [config.name, { ...config, size: config.members.length, instanceIds: new Set<string>(), launchedCount: 0 }]))
    for (const group of this.#groups.values()) {
      for (const name of group.members) {
        const { id } = this.#make(group, name, "running", -Infinity)
        this.#journalFor(id)({ type: "instance.joined", name, group: group.name }, "running")
      }
      this.#groupJournal(group)({ type: "instanceGroup.joined", size: group.size, size_max: group.size_max }, "whole")
    }
  }

  /** The instances as they were `age_ms` ago. */
  instances(age_ms: number): ReadonlyArray<Instance> {
    const readAt_ms = this.#on.process.monotonic_ms() - age_ms
    return [...this.#instances.values()].flatMap((history) => {
      const version = history.findLast(({ since_ms }) => since_ms <= readAt_ms)
      return version === undefined ? [] : [version.instance]
    })
  }
  /** Whether a non-terminated instance has this name. */
  has(name: string): boolean {
    return this.instances(0).some((one) => one.name === name && one.state !== "terminated")
  }
  /** The newest instance with this name. A switched-off machine is reported as stopped without delay. */
  named(name: string, age_ms: number): Instance | undefined {
    const found = this.instances(age_ms).findLast((one) => one.name === name)
    return found?.state === "running" && this.#on.hosts.isOff(name) ? { ...found, state: "stopped" } : found
  }
  groups(): ReadonlyArray<InstanceGroup> {
    return [...this.#groups.values()].map(({ capacity, labels, name, size, size_max, size_min, taints, zone }) =>
      ({ capacity, name, size, size_max, size_min, zone, ...labels && { labels }, ...taints && { taints } }))
  }

  /** Returns false if the group is unknown, or the size is above its maximum or below its current instance count. */
  resize(name: string, size: number): boolean {
    const group = this.#groups.get(name)
    if (group === undefined || size > group.size_max || size < group.instanceIds.size) return false
    if (size === group.size) return true
    group.size = size
    this.#groupJournal(group)({ type: "instanceGroup.resized", size }, stateOf(group))
    this.#refill(group)
    return true
  }

  /** Returns false if the instance does not exist or is already terminated. */
  delete(id: string): boolean {
    const instance = this.#newest(id)
    if (instance === undefined || instance.state === "terminated") return false
    if (instance.state === "stopping") return true
    this.#setState(instance, "stopping")
    this.#journalFor(id)({ type: "instance.stopping" }, "stopping")
    const group = this.#groups.get(instance.group)!
    if (group.instanceIds.delete(id)) {
      group.size--
      this.#groupJournal(group)({ type: "instanceGroup.shrank", instance: id }, stateOf(group))
    }
    this.#on.process.after(1 + this.#on.draws.below("cloud/stop", instance.name, limits.stop_ms_max), () => {
      this.#on.hosts.drop(instance.name)
      this.#ended(id)
    })
    return true
  }

  /** Marks a lost machine's instance as terminated after a detection delay. */
  lost(name: string): void {
    const { draws, process } = this.#on
    const found = [...this.#instances.values()].findLast((history) => history.at(-1)!.instance.name === name)
    if (found === undefined) return
    const { id } = found.at(-1)!.instance
    const detectionDelay_ms =
      limits.loss_ms_min + draws.below("cloud/loss", name, limits.loss_ms_max - limits.loss_ms_min)
    process.after(detectionDelay_ms, () => this.#ended(id))
  }

  #ended(id: string): void {
    const instance = this.#newest(id)!
    if (instance.state === "terminated") return
    this.#setState(instance, "terminated")
    this.#journalFor(id)({ type: "instance.terminated" }, "terminated")
    const group = this.#groups.get(instance.group)!
    if (!group.instanceIds.delete(id)) return
    this.#groupJournal(group)({ type: "instanceGroup.lost", instance: id }, "short")
    this.#refill(group)
  }

  #refill(group: Group): void {
    while (group.instanceIds.size < group.size) this.#launch(group)
  }

  #launch(group: Group): void {
    const { draws, process } = this.#on
    const name = `${group.name}-${++group.launchedCount}`
    const isWithinQuota = [...this.#instances.values()].filter((history) =>
      history.at(-1)!.instance.state !== "terminated").length < this.#quota
    const { id } = this.#make(group, name, "pending")
    this.#journalFor(id)({ type: "instance.requested", name, group: group.name }, "pending")
    this.#groupJournal(group)({ type: "instanceGroup.grew", instance: id }, stateOf(group))
    if (!isWithinQuota) {
      process.after(draws.below("cloud/refusal", name, limits.refusal_ms_max), () => this.#failed(id, "QuotaExceeded"))
      return
    }
    const spread_ms = limits.provision_ms_max - limits.provision_ms_min
    process.after(limits.provision_ms_min + draws.below("cloud/provision", name, spread_ms), () => {
      if (this.#on.hosts.has("soldOut")) return this.#failed(id, "InsufficientCapacity")
      const instance = this.#newest(id)!
      if (instance.state !== "pending") return
      this.#setState(instance, "running")
      this.#journalFor(id)({ type: "instance.started" }, "running")
      this.#on.hosts.carry(name, group)
    })
  }

  #failed(id: string, reason: "QuotaExceeded" | "InsufficientCapacity"): void {
    const instance = this.#newest(id)!
    if (instance.state !== "pending") return
    this.#setState(instance, "failed")
    this.#journalFor(id)({ type: "instance.failed", reason }, "failed")
    this.#on.process.after(limits.failedKept_ms, () => this.#ended(id))
  }

  #newest(id: string): Instance | undefined {
    return this.#instances.get(id)?.at(-1)!.instance
  }
  #make(group: Group, name: string, state: Instance["state"], since_ms = this.#on.process.monotonic_ms()): Instance {
    const id = `i-${this.#instances.size + 1}`
    const { capacity: { cpu, memory }, labels, zone } = group
    const type = labels?.["node.kubernetes.io/instance-type"] ?? `${cpu}x${memory}`
    const instance = { id, name, group: group.name, zone, type, state }
    this.#instances.set(id, [{ since_ms, instance }])
    group.instanceIds.add(id)
    return instance
  }
  #setState(instance: Instance, state: Instance["state"]): void {
    this.#instances.get(instance.id)!.push({
      since_ms: this.#on.process.monotonic_ms(), instance: { ...instance, state }
    })
  }
  #journalFor(id: string) {
    return journalOf(this.#on.journal, "cloud-provider.instance", id)
  }
  #groupJournal({ name }: Group) {
    return journalOf(this.#on.journal, "cloud-provider.group", name)
  }
}

const stateOf = ({ instanceIds, size }: Group) => instanceIds.size === size ? "whole" : "short"
