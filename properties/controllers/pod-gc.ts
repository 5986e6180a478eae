/** Properties of the pod garbage collector. Which pods it may collect is derived from committed pods and nodes. */
import type { Line } from "#model/events.ts"
import { becomesMarked, Collectable } from "#properties/controllers/pod-gc/collectable.ts"
import { committed, type History } from "#properties/history.ts"
import { onceShown } from "#properties/history/informed.ts"
import {
  always, kept, leadsTo, needing, type Obligation, type Property, type Said, sometimes
} from "#properties/property.ts"

const prefix = "/registry/pods/"

/** The exception in invariant 40 covers pods whose Node has been absent for the whole quarantine. */
const marksCollectable = (history: History): (line: Line) => Said => {
  const collectable = new Collectable(history)
  return (line) => {
    const pod = becomesMarked(line)
    const why = pod === undefined ? undefined : collectable.whyNot(pod, line.at_ms)
    return pod === undefined ? undefined : why === undefined ? kept : `${pod.metadata.name} was collected: ${why}`
  }
}

/** Invariant 111, by user agent. Of the controller manager's controllers, only the pod garbage collector may. */
const onlyTheyForce = (history: History): (line: Line) => Said => {
  const collectable = new Collectable(history)
  return ({ at_ms, event }) => {
    if (event.type !== "write.requested" || event.verb !== "delete" || event.resource !== "pods") return undefined
    if (event.grace !== 0) return undefined
    const { agent, key } = event
    // Kubelets, including stand-ins, and users (kubectl) have other user agents.
    if (!agent.startsWith("kube-")) return kept
    const why = agent === "kube-controller-manager" ? collectable.whyNotNamed(key.slice(prefix.length), at_ms)
      : "that component may never force-delete"
    return why === undefined ? kept : `${agent} force deleted ${key}: ${why}`
  }
}

/** The collector marks an unbound, terminating pod with a finalizer as Failed, so that nothing waits for it. */
const mark_ms = 120_000 // ASSUMED: a new leader, its informers, a round of 20 s, and once more after a conflict.

const marksUnscheduled = (): { line: (line: Line) => number; open: () => Iterable<Obligation> } => {
  const waiting = new Map<string, { readonly key: string; readonly since_ms: number; readonly seq: number }>()
  return {
    line: (line) => {
      const { key, object: { metadata, spec, status }, type } = committed(line, "pods")!
      const waits = type !== "object.deleted" && metadata.deletionTimestamp !== undefined &&
        (spec.nodeName ?? "") === "" && status.phase !== "Failed" && status.phase !== "Succeeded"
      if (!waits) waiting.delete(line.entity)
      if (!waits || waiting.has(line.entity)) return 0
      waiting.set(line.entity, { key, since_ms: line.at_ms, seq: line.seq })
      return 1
    },
    open: function*() {
      for (const { key, seq, since_ms } of waiting.values()) yield { entity: key, since_ms, seq, within_ms: mark_ms }
    }
  }
}

/** Allows for the quarantine, the GC periods and the GET, under a new leader, and once more after a failure. */
const collect_ms = 400_000 // ASSUMED

/** The collector removes every pod whose Node does not exist, unless a finalizer holds the pod. */
const collectsOrphans = (history: History): { line: (line: Line) => number; open: () => Iterable<Obligation> } => {
  /** When each node was deleted. `bound` has when each pod was bound. */
  const gone = new Map<string, Line>()
  const bound = new Map<string, Line>()
  return {
    line: (line) => {
      const node = committed(line, "nodes")
      if (node !== undefined) {
        if (node.type === "object.deleted") gone.set(node.object.metadata.name, line)
        else gone.delete(node.object.metadata.name)
        return 0
      }
      const pod = committed(line, "pods")!
      if (pod.type === "object.deleted") bound.delete(line.entity)
      else if ((pod.object.spec.nodeName ?? "") !== "" && !bound.has(line.entity)) bound.set(line.entity, line)
      return pod.type === "object.deleted" && gone.has(pod.object.spec.nodeName ?? "") ? 1 : 0
    },
    open: function*() {
      const { nodes, pods } = history.now
      for (const { metadata, spec: { nodeName = "" } } of pods.all()) {
        const since = bound.get(metadata.uid)
        const isHeld = (metadata.finalizers ?? []).length > 0
        if (since === undefined || isHeld || nodes.named(nodeName) !== undefined) continue
        const { at_ms: since_ms, seq } = [since, gone.get(nodeName) ?? since].toSorted((a, b) => b.seq - a.seq)[0]!
        yield { entity: `${metadata.name} on ${nodeName}`, since_ms, seq, within_ms: collect_ms }
      }
    }
  }
}

export const properties: ReadonlyArray<Property> = [
  needing(["pods", "nodes", "times"],
    leadsTo("pod-gc.orphaned-pod-removed", "a pod whose Node was deleted is eventually removed",
      [], collectsOrphans, ["pods.", "nodes."])),
  needing(["pods", "nodes", "times"], always(
    "pod-gc.marks-only-orphaned-pods",
    "the pod garbage collector marks only pods that are unscheduled or whose Node was deleted", [40], marksCollectable,
    ["pods.updated"])),
  needing(["requests", "pods", "nodes", "times"], always(
    "pod-gc.force-deletion-authorized", "only kubelets, users and the pod garbage collector force-delete a pod",
    [111], onlyTheyForce, ["write.requested"])),
  leadsTo("pod-gc.unscheduled-terminating-pod-failed",
    "a terminating pod that was never bound eventually reaches a terminal phase",
    [], onceShown(["pods"], marksUnscheduled), ["pods."]),
  sometimes("pod-gc.unscheduled-pod-collected", "the pod garbage collector collects an unscheduled terminating pod",
    () => ({ event }) =>
      event.type === "podGc.chosen" && event.reason === "unscheduledTerminating", ["podGc.chosen"])
]
