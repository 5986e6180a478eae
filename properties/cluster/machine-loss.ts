/**
 * Every pod that fits on a node, or on a machine that a node group can still add, is eventually scheduled and runs,
 * even while machines fail permanently. Checked for each replica of a ReplicaSet.
 *
 * This needs every component in turn: to detect the lost machine, remove its Node and pods, create replacements, add a
 * machine, and schedule and start the pods. Each has its own properties; this one checks that none waits for another.
 * Exemptions: pods that exit or fail by themselves, may be rejected or lack a ConfigMap or Secret, and machines that
 * exist but are unhealthy, which other properties cover.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { priority_min, provision_ms_max } from "#model/limits/controllers/node-group.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isActive } from "#model/pod/phase.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { CloudMachines } from "#properties/framework/obstacles/cloud-machines.ts"
import { changesByItself } from "#properties/cluster/quiescence.ts"
import { mayBeRejected, recovery_ms, Restrictions } from "#properties/controller/rejections.ts"
import { unsatisfiedExpectations, PendingExpectations } from "#properties/controller/waiting.ts"
import { Places } from "#properties/controllers/node-group/pending-pods.ts"
import { workloadStatus } from "#properties/framework/foreign-writes.ts"
import type { History, Part } from "#properties/framework/history.ts"
import { missingReference } from "#properties/framework/obstacles/references.ts"
import { type Context, leadsTo, type Obligation, type Property } from "#properties/framework/property.ts"
import { isReady, nodeOf } from "#model/scheduler/fit.ts"
import { clockSkew } from "#properties/framework/exemptions.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { hasRefusedContainer } from "#properties/framework/obstacles/refusals.ts"

/** Allows for detecting the loss, removing the Node and its pods, a group's backoff, and a new machine's boot. */
const filled_ms = 600_000 // ASSUMED

const ownerOf = ({ metadata: { ownerReferences = [] } }: Pod): string =>
  ownerReferences.find(({ controller }) => controller === true)?.uid ?? ""

/** No machine is added for a gated pod or one of very low priority. */
const mayBePlaced = ({ priority = 0, schedulingGates = [] }: PodSpec): boolean =>
  schedulingGates.length === 0 && priority >= priority_min

/** Returns a function that describes what a ReplicaSet is waiting for. `frozen` lists the machines that stay faulty. */
const shortfalls = (history: History, places: Places, frozen: () => ReadonlyArray<string>) => {
  const { now } = history
  const machines = history.part(CloudMachines)
  /** Describes what the pod is waiting for, if some component must provide it. */
  const describeWait = (pod: Pod): string | undefined => {
    const nodeName = nodeOf(pod)
    const { name } = pod.metadata
    // An adopted pod may differ from the template.
    if (nodeName === "" && !mayBePlaced(pod.spec)) return undefined
    if (nodeName === "") return places.isOnNode(pod) || places.groupFor(pod) !== undefined ? `${name} is pending`
      : undefined
    const node = now.nodes.named(nodeName)
    if (node === undefined
      || machines.goneSince_ms(nodeName) !== undefined) return `${name} is on ${nodeName}, which no longer exists`
    return pod.status.phase === "Running" || frozen().includes(nodeName) || !isReady(node)
      || changesByItself(history.programs, pod, pod) || missingReference(now, pod) !== undefined
      || hasRefusedContainer(pod.spec)
      // The application decides when such an init container ends.
      || pod.spec.initContainers?.some((container) => history.programs.of(pod, container)?.needs !== undefined)
      ? undefined : `${name} does not run on ${nodeName}`
  }
  return (set: ReplicaSet): string | undefined => {
    const pods = now.pods.by("owner", set.metadata.uid).filter(isActive)
    if (pods.some(hasAnyClaims)) return undefined
    if (pods.length < set.spec.replicas) return `has ${pods.length} of ${set.spec.replicas} pods`
    for (const pod of pods) {
      const what = describeWait(pod)
      if (what !== undefined) return what
    }
    return undefined
  }
}

const replicasRun = (history: History) => {
  const { now } = history
  const places = new Places(history)
  for (const part of [Restrictions, PendingExpectations]) history.part<Part>(part)
  const expectations = unsatisfiedExpectations("replicaset")
  /** By ReplicaSet uid: the event since which it has lacked a running pod. */
  const since = new Map<string, Line>()
  let frozen: ReadonlyArray<string> = []
  let sampled_ms = -Infinity
  const shortOf = shortfalls(history, places, () => frozen)

  const isChecked = ({ metadata, spec: { replicas, template } }: ReplicaSet): boolean =>
    metadata.deletionTimestamp === undefined && replicas > 0
    && !mayBeRejected(history, { metadata, spec: { template } })
    && !changesByItself(history.programs, template) && mayBePlaced(template.spec)
  const missingOf = (set: ReplicaSet): string | undefined => isChecked(set) ? shortOf(set) : undefined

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
        if (missingOf(set) === undefined) since.delete(uid)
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
        if (detail === undefined) continue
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
