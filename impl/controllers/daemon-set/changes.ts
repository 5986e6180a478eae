/**
 * controllers/daemon-set/changes: decides which of a DaemonSet's pods to create and delete.
 * Source: pkg/controller/daemon/daemon_controller.go podsShouldBeOnNode, update.go rollingUpdate, v1.36.
 */
import type { Eligibility } from "#impl/controllers/daemon-set/nodes.ts"
import type { DaemonSet } from "#model/objects/daemon-set.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver, isReady } from "#model/objects/pod/phase.ts"

/** A node, or the name of a deleted one, with the DaemonSet's pods: bound pods first, then the oldest. */
export interface Slot {
  readonly node: string
  readonly eligibility: Eligibility | "deleted"
  readonly pods: ReadonlyArray<Pod>
}
export interface Census {
  readonly set: DaemonSet
  readonly slots: ReadonlyArray<Slot>
  readonly isUpdated: (pod: Pod) => boolean
  /** podsShouldBeOnNode compares only the hash, without the template's generation. */
  readonly isOfRevision: (pod: Pod) => boolean
  readonly isAvailable: (pod: Pod) => boolean
}
export interface Changes {
  /** Node names. */
  readonly create: ReadonlyArray<string>
  readonly delete: ReadonlyArray<Pod>
}

const undeleted = ({ pods }: Slot): ReadonlyArray<Pod> =>
  pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined)
const limitOf = ({ spec: { updateStrategy } }: DaemonSet, limit: "maxSurge" | "maxUnavailable", nodes: number) =>
  updateStrategy.type === "RollingUpdate" ? scaled(updateStrategy.rollingUpdate?.[limit], nodes, "up") : 0

/** During a surge a node keeps one old and one new pod, until the new one is available or the old one is not ready. */
const surplusOfSurge = ({ isAvailable, isOfRevision }: Census, running: ReadonlyArray<Pod>): ReadonlyArray<Pod> => {
  const [updated, old] = [running.find(isOfRevision), running.find((pod) => !isOfRevision(pod))]
  const isReplaced = updated !== undefined && old !== undefined && (!isReady(old) || isAvailable(updated))
  return running.filter((pod) => pod !== updated && (pod !== old || isReplaced))
}

/** Gives each eligible node one pod. `mayDeleteFailed` applies the node's back-off to a failed pod. */
export const manage = (census: Census, mayDeleteFailed: (node: string) => boolean): Changes => {
  const allowsSurge = limitOf(census.set, "maxSurge", 1) > 0
  const changes = { create: [] as Array<string>, delete: [] as Array<Pod> }
  for (const slot of census.slots) {
    const { eligibility, node } = slot
    const pods = undeleted(slot)
    if (eligibility === "deleted") changes.delete.push(...pods.filter(({ spec }) => !spec.nodeName))
    else if (eligibility === "none") changes.delete.push(...pods)
    else {
      const running = pods.filter((pod) => !isOver(pod))
      if (eligibility === "run" && (allowsSurge ? running : slot.pods).length === 0) changes.create.push(node)
      changes.delete.push(
        ...pods.filter((pod) => isOver(pod) && (pod.status.phase === "Succeeded" || mayDeleteFailed(node))),
        ...allowsSurge ? surplusOfSurge(census, running) : running.slice(1))
    }
  }
  return changes
}

/** The nodes that have or need a pod, with their pods by revision. */
const byRevision = ({ isUpdated, slots }: Census) => slots
  .filter(({ eligibility, pods }) => eligibility === "run" || pods.length > 0).map((slot) =>
    ({ ...slot, updated: undeleted(slot).filter(isUpdated), old: undeleted(slot).filter((pod) => !isUpdated(pod)) }))

/** Deletes the unavailable old pods, and as many available ones as maxUnavailable allows. */
const replace = (census: Census, maxUnavailable: number): Changes => {
  const nodes = byRevision(census)
  const single = nodes.filter(({ old, updated }) => old.length + updated.length === 1)
  const available = single.filter(({ old, updated }) => census.isAvailable(old[0] ?? updated[0]!))
  const allowed = Math.max(0, maxUnavailable - (nodes.length - available.length))
  return { create: [], delete: [...single.flatMap(({ old }) => old).filter((pod) => !census.isAvailable(pod)),
    ...available.flatMap(({ old }) => old).slice(0, allowed)] }
}

/** Starts new pods beside old ones: on up to maxSurge nodes, and on every node whose old pod is unavailable. */
const surge = (census: Census, maxSurge: number, desired: number): Changes => {
  const { isAvailable } = census
  const [create, candidates] = [[] as Array<string>, [] as Array<string>]
  const [deletions, ineligible] = [[] as Array<Pod>, [] as Array<Pod>]
  let [surging, available] = [0, 0]
  for (const { eligibility, node, old: [old, ...moreOld], updated: [updated, ...moreUpdated] } of byRevision(census)) {
    if (moreOld.length + moreUpdated.length > 0) {
      surging++
      continue
    }
    const serving = old ?? updated
    if (serving !== undefined && isAvailable(serving)) available++
    if (old === undefined) continue
    if (updated !== undefined) {
      if (isAvailable(updated)) deletions.push(old)
      else surging++
    } else if (eligibility === "deleted") {
      // The rollout waits until the pod garbage collector has removed this pod.
      return { create: [], delete: [] }
    } else if (eligibility === "run") (isAvailable(old) ? candidates : create).push(node)
    else (isAvailable(old) ? ineligible : deletions).push(old)
  }
  return { create: [...create, ...candidates.slice(0, Math.max(0, maxSurge - surging))],
    delete: [...deletions, ...ineligible.slice(0, Math.max(0, available - desired))] }
}

/** The next step of a rolling update. */
export const roll = (census: Census): Changes => {
  const desired = census.slots.filter(({ eligibility }) => eligibility === "run").length
  const maxSurge = limitOf(census.set, "maxSurge", desired)
  return maxSurge > 0 ? surge(census, maxSurge, desired)
    : replace(census, limitOf(census.set, "maxUnavailable", desired))
}
