/** The pod status that a kubelet reports, checked against the containers that actually run. */
import type { Pod } from "#model/objects/pod.ts"
import { mirrorKey } from "#model/objects/pod/static.ts"
import { isTerminal } from "#model/pod/phase.ts"
import { Marked } from "#properties/kubernetes/controllers/pod-gc/collectable.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { recentChange, recordsLost } from "#properties/kubernetes/kubelet/exemptions.ts"
import { failedByPodGc, podUidOf, statusesOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { Renewed, staticPodRenewed } from "#properties/kubernetes/kubelet/renewed.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { always, satisfied, needing, type Property, type MonitorResult } from "#properties/framework/property.ts"
import { hasBeenOutdated } from "#properties/kubernetes/kubelet/outdated-mirrors.ts"
import { Manifests } from "#properties/kubernetes/kubelet/manifests.ts"

const uidOf = (subject: Pod | { readonly podUid: string }): string =>
  "podUid" in subject ? subject.podUid : subject.metadata.uid

/** Pods that pod GC marked Failed are exempt: their kubelet was not involved and may not know yet. */
const terminalIsStopped = always({
  id: "kubelet.terminal-pod-not-running", invariants: [44], uses: [Marked],
  says: "no container runs in a pod whose phase is terminal",
  each: ["container.started", "pods.updated"],
  while: (subject, { now }) => isTerminal(now.pods.get(uidOf(subject))?.status.phase ?? ""),
  check: (subject, { history, now }) => {
    const uid = uidOf(subject)
    const { spec, status } = now.pods.get(uid)!
    return history.containers.ofUid(uid).length === 0 || (history.part(Marked).has(uid) ? failedByPodGc
      : `finds that pod ${uid} is ${status.phase} but still runs on ${spec.nodeName}`)
  }
})

const readyRuns = always("kubelet.status-not-ahead-of-runtime",
  "a kubelet reports a pod as Running only if it has run, and as Ready only while it runs", [], ({ containers }) => {
    const started = new Set<string>()
    /**
     * Pods with an exited container, and how many status posts may omit the exit after the kubelet observes it: the one
     * in flight, and one more in the same batch (syncBatch, status_manager.go v1.36). A slow runtime reports exits
     * late.
     */
    const ended = new Map<string, number>()
    const exitObserved = new Set<string>()
    /** Pods that have just terminated: an earlier status post may still be in flight. */
    const sentBefore = new Set<string>()
    return ({ entity, event, state }) => {
      if (event.type === "container.started") started.add(event.podUid)
      // A status is computed before it is sent, so it omits exits that happen in transit.
      if (event.type === "container.exited") {
        ended.set(event.podUid, 2)
        exitObserved.delete(event.podUid)
        // The machine failed between recording the start and starting the container, so the runtime assumes it ran.
        if (event.reason === "unknown") started.add(event.podUid)
      }
      if (event.type === "containerStatus.exited" || event.type === "containerStatus.found") {
        exitObserved.add(podUidOf(entity))
      }
      if (event.type === "podWorker.terminated") sentBefore.add(entity)
      if (event.type !== "podStatus.posted") return undefined
      if (event.phase === "Running" && !started.has(entity)) return `pod ${entity} was posted as Running but never ran`
      // The status is not recomputed while the containers are being stopped (SyncTerminatingPod, kubelet.go v1.36).
      const mayHaveEnded = sentBefore.delete(entity) || ended.has(entity) || state === "terminating"
      if (exitObserved.has(entity)) {
        const postsRemaining = (ended.get(entity) ?? 0) - 1
        if (postsRemaining > 0) ended.set(entity, postsRemaining)
        else ended.delete(entity)
      }
      if (!event.ready || containers.ofUid(entity).length > 0) return satisfied
      return mayHaveEnded ? recentChange
        : `pod ${entity} was posted as Ready but has no running container`
    }
  }, ["container.started", "container.exited", "podStatus.posted", "podWorker.terminated", "containerStatus."], {
    trust: { taken: "that it observed an exit and is terminating the pod: at quiescence the API must have every "
      + "container's state" }
  })

/**
 * True if the disk failed while a run of the container was created and counted but not yet started. A power loss may
 * drop its record, and the attempt number is then reused.
 */
const hasUnconfirmedRun = (history: History, uid: string, name: string, restartCount: number): boolean =>
  history.part(Runs).ofPod(uid, name).some(({ attempt, created, machine, started }) => attempt >= restartCount
    && history.part(NodeFaults).disk(machine).some(({ from_ms, state }) =>
      state === "io" && from_ms >= created.at_ms && from_ms <= (started?.at_ms ?? Infinity)))

/**
 * The records of a replaced disk are lost. A restartCount then continues from the pod that the kubelet observes, which
 * may be stale, or from 0 in a static pod, until the API has a run from the new disk.
 */
const restartsGrow = needing(["pods"], always("kubelet.restart-count-monotonic",
  "a container's restartCount never decreases", [52], (history) => {
    const runs = history.part(Runs)
    history.part(NodeFaults)
    history.part(Manifests)
    const renewed = new Renewed()
    /** By pod: the sequence number at which its node's disk was replaced. */
    const replaced = new Map<string, number>()
    return (line) => {
      renewed.onEvent(line)
      if (line.event.type === "machine.diskReplaced") {
        for (const { metadata } of history.now.pods.by("node", line.entity)) replaced.set(metadata.uid, line.seq)
      }
      const change = committed(line, "pods")
      if (change?.type !== "object.updated" || change.object.status === change.previous.status) return undefined
      const { object: pod, previous } = change
      const { annotations, name: podName, uid } = pod.metadata
      let result: MonitorResult = statusesOf(previous).length > 0 ? satisfied : undefined
      for (const { containerID, name, restartCount: before } of statusesOf(previous)) {
        const after = statusesOf(pod).find((one) => one.name === name)?.restartCount ?? before
        if (after >= before) continue
        // The containers of a static pod have its own uid, not that of its mirror pod.
        result = (runs.get(containerID)?.started?.seq ?? -1) < (replaced.get(uid) ?? -1) ? recordsLost
          : hasUnconfirmedRun(history, annotations?.[mirrorKey] ?? uid, name, before) ? recordsLost
          : undefined
        if (result !== undefined) continue
        return renewed.take(pod) || hasBeenOutdated(history, pod) ? staticPodRenewed
          : `the restartCount of ${podName}/${name} decreased from ${before} to ${after}`
      }
      return result
    }
  }, ["pods.updated", ...Renewed.hears], {
    trust: { taken: "that a static pod ended and restarted, which gives one exemption: its reason for terminating "
      + "must be true" }
  }))

/** A restarted kubelet restarts the grace period. */
const graceShrinks = always({
  id: "kubelet.grace-period-only-shrinks", invariants: [47], uses: [Kubelets], needs: ["processes"],
  says: "the grace period with which a kubelet terminates a pod only shrinks",
  trust: { taken: "its reported grace period: the one that it gives the runtime for a deleted pod is compared with "
    + "the committed one" },
  each: "podWorker.terminating",
  check: ({ grace_s }, { actor, entity, history }) => {
    const before_s = history.part(Kubelets).worker(actor, entity)?.terminations.at(-2)?.event.grace_s ?? Infinity
    return grace_s < before_s
      || `changed the grace period of pod ${entity} from ${before_s} s to ${grace_s} s; expected a shorter one`
  }
})

export const status: ReadonlyArray<Property> = [terminalIsStopped, readyRuns, restartsGrow, graceShrinks]
