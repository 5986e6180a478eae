/** Liveness properties of a healthy node. */
import { terminationGracePeriod_s } from "#model/limits.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Pod } from "#model/objects/pod.ts"
import { sidecarsOf } from "#model/objects/pod/roles.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { isReady } from "#model/pod/phase.ts"
import { CloudMachines } from "#properties/cloud-provider/machines.ts"
import { readyOf } from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import { committed } from "#properties/history.ts"
import { machineOf, statusesOf } from "#properties/kubelet/facts.ts"
import { isHookedForEver } from "#properties/kubelet/programs.ts"
import { Statics } from "#properties/kubelet/static-pods.ts"
import { eventually, leadsTo, needing, type Obligation, type Property, sometimes } from "#properties/property.ts"
import { canMountAgain } from "#properties/storage/attachments.ts"

/** A keep-alive (45 s), a reflector backoff (30 s) and a request (60 s) in sequence, plus two status manager tries. */
const stop_ms = 240_000 // ASSUMED

interface Terminating {
  readonly pod: Pod
  readonly since_ms: number
  readonly seq: number
}

const terminatingPodIsRemoved = leadsTo("kubelet.terminating-pod-removed",
  "a terminating pod on a live node is eventually removed", [], (history) => {
    const machines = history.part(CloudMachines)
    const open = new Map<string, Terminating>()
    return {
      line: (line) => {
        const { object: pod, type } = committed(line, "pods")!
        const { deletionTimestamp, finalizers, uid } = pod.metadata
        // A finalizer keeps the object for as long as its owner wants.
        const mustBeRemoved = type !== "object.deleted" && deletionTimestamp !== undefined
          && (finalizers?.length ?? 0) === 0 && pod.spec.nodeName !== undefined
        if (!mustBeRemoved) open.delete(uid)
        if (!mustBeRemoved || open.has(uid)) return 0
        open.set(uid, { pod, since_ms: line.at_ms, seq: line.seq })
        return 1
      },
      open: function*(): Generator<Obligation> {
        for (const { pod, seq, since_ms } of open.values()) {
          // No kubelet is left to confirm the termination. Pod GC removes the pod once its Node is gone.
          if (machines.goneSince_ms(pod.spec.nodeName ?? "") !== undefined) continue
          // A run heals every machine that is not destroyed; a recording may end with a node that is still down.
          const node = history.end_ms === undefined ? undefined : history.now.nodes.named(pod.spec.nodeName ?? "")
          if (node !== undefined && readyOf(node) !== "True") continue
          const grace_s = pod.metadata.deletionGracePeriodSeconds ?? terminationGracePeriod_s
          const { name, uid } = pod.metadata
          const { nodeName } = pod.spec
          yield { entity: `${name} (${uid}) on ${nodeName}`, since_ms, within_ms: grace_s * 1000 + stop_ms, seq,
            by: `kubelet/${nodeName}` }
        }
      }
    }
  }, ["pods."])

const nothingElseRuns = eventually("kubelet.no-orphaned-containers",
  "at quiescence every running container belongs to a pod that is bound to its node", [38, 40], (history) => {
    const statics = history.part(Statics)
    return {
      holds: () => {
        for (const { node, pod: name, uid } of history.containers.all()) {
          if (statics.has(uid)) continue
          const pod = history.now.pods.get(uid)
          if (pod === undefined) return `pod ${name} (${uid}) runs on ${node} but does not exist in the API`
          if (pod.spec.nodeName !== node) {
            return `pod ${name} (${uid}) runs on ${node} but is bound to ${pod.spec.nodeName}`
          }
        }
        return undefined
      }
    }
  })

const phaseReflects = eventually("kubelet.running-status-converges",
  "at quiescence a running pod has phase Running, and a Ready pod's containers are running", [],
  ({ containers, now }) => ({
    holds: () => {
      for (const pod of now.pods.all()) {
        const { deletionTimestamp, name, uid } = pod.metadata
        if (pod.spec.nodeName === undefined || deletionTimestamp !== undefined || isMirror(pod)) continue
        const { phase } = pod.status
        const running = containers.ofUid(uid).filter((run) =>
          pod.spec.containers.some(({ name: regular }) => regular === run.name)).length
        if (running === pod.spec.containers.length && phase !== "Running" && !isHookedForEver(pod)) {
          return `pod ${name} (${uid}) runs on ${pod.spec.nodeName} but has phase ${phase}; expected Running`
        }
        // A pod that pod GC marked Failed keeps stale conditions if no kubelet that knew it is left.
        if (isReady(pod) && running < pod.spec.containers.length && phase !== "Failed") {
          return `pod ${name} (${uid}) is Ready, ` +
            `but only ${running} of its ${pod.spec.containers.length} containers run`
        }
      }
      return undefined
    }
  }))

/** Other components influence readiness only through the pod's conditions. */
const readyTogether = eventually("kubelet.ready-condition-converges",
  "at quiescence a pod is Ready if its containers are ready and its readiness gates are True", [], ({ now }) => ({
    holds: () => {
      let count = 0
      for (const pod of now.pods.all()) {
        const { metadata: { deletionTimestamp, name, uid }, spec: { nodeName = "", readinessGates = [] } } = pod
        const node = now.nodes.named(nodeName)
        if (pod.status.phase !== "Running" || deletionTimestamp !== undefined || node === undefined) continue
        const those = [...pod.spec.containers, ...sidecarsOf(pod.spec)]
        const all = [...pod.status.containerStatuses ?? [], ...pod.status.initContainerStatuses ?? []]
        const isAsked = readyOf(node) === "True" && those.every((container) =>
          all.find((one) => one.name === container.name)?.ready === true)
        if (!isAsked || !readinessGates.every(({ conditionType }) => hasCondition(pod.status, conditionType))) continue
        if (!isReady(pod)) return `pod ${name} (${uid}) is not Ready, though its containers and readiness gates are`
        count++
      }
      return count
    }
  }))

/** Time to report a status, decide on a restart and report the backoff. */
const restarts_ms = 60_000 // ASSUMED
const runsAgain = eventually("kubelet.running-pod-runs-or-waits",
  "at quiescence a pod in phase Running has a running container or reports why its containers wait", [],
  ({ containers, now }) => {
    const endedAt = new Map<string, number>()
    let now_ms = 0
    return {
      line: ({ at_ms, event }) => {
        now_ms = at_ms
        if (event.type === "container.exited") endedAt.set(event.podUid, at_ms)
      },
      holds: () => {
        for (const pod of now.pods.all()) {
          const { deletionTimestamp, name, uid } = pod.metadata
          const node = now.nodes.named(pod.spec.nodeName ?? "")
          const endedAt_ms = endedAt.get(uid)
          if (pod.status.phase !== "Running" || deletionTimestamp !== undefined || node === undefined) continue
          if (endedAt_ms === undefined || now_ms - endedAt_ms < restarts_ms || readyOf(node) !== "True") continue
          const isWaiting = statusesOf(pod).some(({ state }) => state.waiting !== undefined)
          if (!isWaiting && containers.ofUid(uid).length === 0 && canMountAgain({ now }, pod)) {
            return `pod ${name} (${uid}) is Running on ${pod.spec.nodeName} but has no running or waiting container`
          }
        }
        return undefined
      }
    }
  }, ["container.exited", "pods.", "nodes.", "leases."])

/** An ephemeral container that was created but failed to start is not retried (EphemeralContainersToStart, v1.36). */
const ephemeralContainersStart = eventually("kubelet.ephemeral-container-started",
  "at quiescence every ephemeral container of a running pod has started or reports why not", [], ({ now }) => {
    const made = new Set<string>()
    return {
      line: ({ event }) => {
        if (event.type === "container.created") made.add(`${event.podUid}/${event.name}`)
      },
      holds: () => {
        for (const { metadata, spec, status } of now.pods.all()) {
          const node = now.nodes.named(spec.nodeName ?? "")
          if (status.phase !== "Running" || metadata.deletionTimestamp !== undefined || node === undefined) continue
          if (readyOf(node) !== "True") continue
          const left = spec.ephemeralContainers?.find(({ name }) => {
            const state = status.ephemeralContainerStatuses?.find((one) => one.name === name)?.state
            return !made.has(`${metadata.uid}/${name}`) && (state === undefined
              || /^(ContainerCreating|PodInitializing)$/.test(state.waiting?.reason ?? ""))
          })
          if (left !== undefined) {
            return `pod ${metadata.name} (${metadata.uid}) never started ephemeral container ${left.name}`
          }
        }
        return undefined
      }
    }
  }, ["container.created", "pods.", "nodes.", "leases."])

/** Counts the workers of the current kubelet process, including those for rejected and finished pods. */
const knowsItsPods = eventually("kubelet.pod-workers-converge",
  "at quiescence a kubelet has pod workers for exactly the pods that are bound to its node", [109], (history) => {
    const { now, processes } = history
    const statics = history.part(Statics)
    const known = new Map<string, Set<string>>()
    return {
      line: ({ actor, entity, event }) => {
        if (event.type === "process.started") {
          if (event.process.startsWith("kubelet/")) known.set(event.process, new Set())
        } else if (event.type === "podWorker.forgotten") known.get(actor)?.delete(entity)
        else known.get(actor)?.add(entity)
      },
      holds: () => {
        for (const [kubelet, uids] of known) {
          if (processes.get(kubelet)?.state !== "running") continue
          const bound = now.pods.by("node", machineOf(kubelet)).filter((pod) => !isMirror(pod))
            .map(({ metadata }) => metadata.uid)
          const unknown = bound.find((uid) => !uids.has(uid))
          if (unknown !== undefined) return `${kubelet} has no worker for pod ${unknown}, which is bound to its node`
          const unbound = [...uids].find((uid) => !bound.includes(uid) && !statics.has(uid))
          if (unbound !== undefined) return `${kubelet} has a worker for ${unbound}, which is not bound to its node`
        }
        return undefined
      }
    }
  }, ["process.started", "podWorker."])

/** These show that the properties above are not vacuous. */
const reached: ReadonlyArray<Property> = [
  sometimes("kubelet.killed-after-grace-period", "a container that ignores SIGTERM is killed after its grace period",
    () => ({ event }) =>
      event.type === "container.killed", ["container.killed"]),
  sometimes("kubelet.long-crash-loop-backoff", "a restart waits for a crash loop backoff of at least 40 s",
    () => ({ event }) =>
      event.type === "containerStatus.backedOff" && event.delay_ms >= 40_000, ["containerStatus.backedOff"]),
  sometimes("kubelet.restarted-with-running-containers", "a kubelet restarts and finds its containers still running",
    () => ({ event }) =>
      event.type === "containerStatus.found" && event.running, ["containerStatus.found"]),
  sometimes("kubelet.ephemeral-container-ran", "an ephemeral container runs", ({ now }) => ({ event }) =>
    event.type === "container.started"
      && now.pods.known(event.podUid)?.spec.ephemeralContainers?.some(({ name }) => name === event.name) === true,
  ["container.started"]),
  sometimes("kubelet.image-pull-failed", "an image pull fails", () => ({ event }) =>
    event.type === "containerStatus.pullFailed", ["containerStatus.pullFailed"]),
  sometimes("kubelet.rejected-for-capacity", "a kubelet rejects a pod for lack of resources", () => ({ event }) =>
    event.type === "podWorker.rejected" && event.reason.startsWith("OutOf"), ["podWorker.rejected"]),
  sometimes("kubelet.orphaned-pod-stopped", "a kubelet stops an orphaned pod that only the runtime knows",
    () => ({ event }) =>
      event.type === "podWorker.terminating" && event.reason === "orphan", ["podWorker.terminating"]),
  sometimes("kubelet.grace-period-shortened", "a grace period is shortened while the pod terminates", () => {
    const running = new Set<string>()
    return ({ actor, entity, event }) => {
      const key = `${actor} ${entity}`
      if (event.type === "podWorker.terminated") running.delete(key)
      if (event.type !== "podWorker.terminating") return false
      const isShorter = running.has(key)
      running.add(key)
      return isShorter
    }
  }, ["podWorker."]),
  sometimes("kubelet.sandbox-recreated-after-reboot", "a pod gets a new sandbox after its node reboots",
    () => ({ event }) =>
      event.type === "sandbox.created" && event.attempt > 0, ["sandbox.created"]),
  sometimes("kubelet.pod-succeeded", "a kubelet reports that a pod succeeded", () => ({ event }) =>
    event.type === "podStatus.posted" && event.phase === "Succeeded", ["podStatus.posted"]),
  sometimes("kubelet.node-not-ready", "a node reports that it is not ready", () => ({ event }) =>
    event.type === "nodeStatus.posted" && !event.ready, ["nodeStatus.posted"])
]

export const liveness: ReadonlyArray<Property> =
  [needing(["pods", "nodes"], terminatingPodIsRemoved), nothingElseRuns, phaseReflects, readyTogether, runsAgain,
    ephemeralContainersStart, knowsItsPods, ...reached]
