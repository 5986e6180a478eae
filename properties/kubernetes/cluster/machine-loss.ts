/**
 * Every pod that fits on a node, or on a machine that a node group can still add, is eventually scheduled and runs,
 * even while machines fail permanently. Checked for each replica of a ReplicaSet.
 *
 * This needs every component in turn: to detect the lost machine, remove its Node and pods, create replacements, add a
 * machine, and schedule and start the pods. Each has its own properties; this one checks that none waits for another.
 * Other properties cover pods with claims, and machines that exist but are unhealthy.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { priority_min, provision_ms_max } from "#model/limits/controllers/node-group.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isActive } from "#model/pod/phase.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { CloudMachines } from "#properties/framework/obstacles/cloud-machines.ts"
import { changesByItself } from "#properties/kubernetes/cluster/quiescence.ts"
import { recovery_ms, Restrictions } from "#properties/kubernetes/controller/rejections.ts"
import { unsatisfiedExpectations, PendingExpectations } from "#properties/kubernetes/controller/waiting.ts"
import { Places } from "#properties/kubernetes/controllers/node-group/pending-pods.ts"
import { workloadStatus } from "#properties/framework/foreign-writes.ts"
import type { History, Part } from "#properties/framework/history.ts"
import { obstacleTo } from "#properties/framework/obstacles.ts"
import {
  heldUpByContainer, lacksReference, nodeNotReady, nodeStaysFaulty
} from "#properties/framework/obstacles/pods.ts"
import { missingReference } from "#properties/framework/obstacles/references.ts"
import {
  type Context, type Exemption, leadsTo, type Obligation, type Property
} from "#properties/framework/property.ts"
import type { CountExemption } from "#properties/framework/property/kinds.ts"
import { isReady, nodeOf } from "#model/scheduler/fit.ts"
import { clockSkew, podsChangeByThemselves } from "#properties/framework/exemptions.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { hasRefusedContainer } from "#properties/framework/obstacles/refusals.ts"
import { isOnlyDeclaredReady, nodeWithoutKubelet } from "#properties/framework/ready-kubelet.ts"

/** Allows for detecting the loss, removing the Node and its pods, a group's backoff, and a new machine's boot. */
const filled_ms = 600_000 // ASSUMED

/** What some component must provide, or the reason why none must. */
type Shortfall = string | Exemption | undefined

const ownerOf = ({ metadata: { ownerReferences = [] } }: Pod): string =>
  ownerReferences.find(({ controller }) => controller === true)?.uid ?? ""

/** No machine is added for a gated pod or one of very low priority. */
const mayBePlaced = ({ priority = 0, schedulingGates = [] }: PodSpec): boolean =>
  schedulingGates.length === 0 && priority >= priority_min

/** Returns a function that describes what a ReplicaSet is waiting for. `frozen` lists the machines that stay faulty. */
const shortfalls = (history: History, places: Places, frozen: () => ReadonlyArray<string>) => {
  const { now } = history
  const machines = history.part(CloudMachines)
  const describeWait = (pod: Pod): Shortfall => {
    const nodeName = nodeOf(pod)
    const { name } = pod.metadata
    // An adopted pod may differ from the template.
    if (nodeName === "" && !mayBePlaced(pod.spec)) return undefined
    if (nodeName === "") return places.isOnNode(pod) || places.groupFor(pod) !== undefined ? `${name} is pending`
      : undefined
    const node = now.nodes.named(nodeName)
    if (node === undefined
      || machines.goneSince_ms(nodeName) !== undefined) return `${name} is on ${nodeName}, which no longer exists`
    if (pod.status.phase === "Running") return undefined
    if (frozen().includes(nodeName)) return nodeStaysFaulty
    if (!isReady(node)) return nodeNotReady
    if (isOnlyDeclaredReady(history, node)) return nodeWithoutKubelet
    if (changesByItself(history.programs, pod, pod)) return podsChangeByThemselves
    if (missingReference(now, pod) !== undefined) return lacksReference
    const isHeldUp = hasRefusedContainer(pod.spec)
      // The application decides when such an init container ends.
      || pod.spec.initContainers?.some((container) => history.programs.of(pod, container)?.needs !== undefined)
    return isHeldUp ? heldUpByContainer : `${name} does not run on ${nodeName}`
  }
  return (set: ReplicaSet): Shortfall => {
    const pods = now.pods.by("owner", set.metadata.uid).filter(isActive)
    if (pods.some(hasAnyClaims)) return undefined
    if (pods.length < set.spec.replicas) return `has ${pods.length} of ${set.spec.replicas} pods`
    let exemption: Exemption | undefined
    for (const pod of pods) {
      const what = describeWait(pod)
      if (typeof what === "string") return what
      exemption ??= what
    }
    return exemption
  }
}

const replicasRun = (history: History, _?: unknown, exempted?: CountExemption) => {
  const { now } = history
  const places = new Places(history)
  for (const part of [Restrictions, PendingExpectations]) history.part<Part>(part)
  const expectations = unsatisfiedExpectations("replicaset")
  /** By ReplicaSet uid: the event since which it has lacked a running pod. */
  const since = new Map<string, Line>()
  /** The uids of the ReplicaSets that have been counted as exempt. */
  const counted = new Set<string>()
  let frozen: ReadonlyArray<string> = []
  let sampled_ms = -Infinity
  const shortOf = shortfalls(history, places, () => frozen)

  const missingOf = (set: ReplicaSet): Shortfall => {
    const { metadata, spec: { replicas, template } } = set
    if (metadata.deletionTimestamp !== undefined || replicas === 0 || !mayBePlaced(template.spec)) return undefined
    const shortfall = shortOf(set)
    if (typeof shortfall !== "string") return shortfall
    const workload = { metadata, spec: { template } }
    return obstacleTo("creation", workload, history)
      ?? (changesByItself(history.programs, template) ? podsChangeByThemselves : shortfall)
  }

  return {
    line: (line: Line): number => {
      if (!places.hasCloud) return 0
      places.onEvent(line)
      if (line.event.type === "phase.began") frozen = line.event.frozen
      if (places.removesUnregistered(line)) since.clear()
      // The deadline restarts for the ReplicaSets that had pods on that machine.
      if (line.event.type === "machine.vanished") {
        for (const pod of now.pods.by("node", line.entity)) since.delete(ownerOf(pod))
      }
      // Whether a pod fits is costly to decide, so the start of each wait is sampled.
      if (line.at_ms - sampled_ms < sync_ms) return 0
      sampled_ms = line.at_ms
      let opened = 0
      for (const set of now.replicasets.all()) {
        const { uid } = set.metadata
        const missing = missingOf(set)
        if (typeof missing === "object" && !counted.has(uid)) {
          counted.add(uid)
          exempted?.(missing)
          opened++
        }
        if (typeof missing !== "string") since.delete(uid)
        else if (!since.has(uid)) {
          since.set(uid, line)
          opened++
        }
      }
      return opened
    },
    *open(): Generator<Obligation> {
      if (!places.hasCloud) return
      const { at_ms, faultFree } = history
      const longest_ms = filled_ms + (places.hasUnregistered() ? provision_ms_max : 0)
      for (const set of now.replicasets.all()) {
        const detail = missingOf(set)
        if (typeof detail !== "string") continue
        const began = since.get(set.metadata.uid)
        const exempt = [
          { exemption: expectations, until_ms: Number(expectations.when(set, { history, at_ms } as Context)) },
          // The autoscaler ignores very new pods, and to a clock that is behind they always look new.
          ...faultFree.doClocksAgree ? [] : [{ exemption: clockSkew, until_ms: Infinity }]]
        yield { objects: [set], entity: `ReplicaSet ${keyOf(set)}`, detail, since_ms: began?.at_ms ?? at_ms, exempt,
          within_ms: longest_ms + recovery_ms(history, set, "replicaset"), ...began && { seq: began.seq },
          retry: { queue: "replicaset", key: keyOf(set) } }
      }
    }
  }
}

export const properties: ReadonlyArray<Property> = [
  leadsTo("cluster.replicas-survive-machine-loss",
    "a ReplicaSet's pods eventually run if they fit or a machine can be added, even after machines fail permanently",
    [68, 76], replicasRun, ["run.started", "phase.began", "machine.vanished", "instance.", "instanceGroup.", "pods.",
      "nodes.", "replicasets.", "leases."], {
        inCore: true,
        releasedBy: workloadStatus,
        trust: { taken: "that the controller awaits its writes or had a stale cache: compared with its informers "
          + "and its client" },
    within: `${filled_ms} ms from the end of the faults, plus the recovery of its controller, and ${provision_ms_max} ms
          while a machine has not registered` })
]
