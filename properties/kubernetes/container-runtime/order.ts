/** The order of events on a machine: pod admission, sandbox creation, image pulls and container runs. */
import type { Line } from "#model/events.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import { machineOf, memoryLost } from "#properties/kubernetes/kubelet/facts.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { after, keyed } from "#properties/framework/order.ts"
import { nodeOf } from "#properties/framework/order/keys.ts"
import { always, satisfied, type Property } from "#properties/framework/property.ts"

/** A kubelet removes a container's last record for a new sandbox (purgeInitContainers), or once its pod has ended. */
const isPurged = (history: History, id: string, attempts: Attempts | undefined): boolean => {
  const run = history.part(Runs).get(id)
  if (run === undefined || run.attempt !== attempts?.last) return false
  const pod = history.now.pods.known(run.podUid)
  return pod === undefined || !isActive(pod) || !pod.spec.containers.some(({ name }) => name === run.name)
}

interface Attempts {
  last: number
  /** The highest attempt whose record certainly still exists. */
  least: number
  /** The highest attempt certainly on disk: a sandbox in which a container was created, or a started container. */
  durable: number
}
/**
 * Attempt numbers of a pod's sandboxes, and of each container name, count from 0 and never fill an earlier gap. The
 * kubelet continues from the newest record (kuberuntime_manager.go computePodActions), so the number of a record that
 * was lost with the machine's memory is reused.
 */
const attemptsRise = always("container-runtime.attempts-increase",
  "the attempt numbers of a pod's sandboxes and containers on a machine increase", [], (history) => {
    history.part(Runs)
    const byKey = new Map<string, Attempts>()
    const ofSandbox = new Map<string, string>()
    const ofContainer = new Map<string, string>()
    /** Sandboxes whose records the disk may not have confirmed. The runtime lists them anyway. */
    const doubtful = new Set<string>()
    /** Machines under disk pressure, whose kubelets remove the containers of terminated pods. */
    const shortOfDisk = new Set<string>()
    const ofMachine = (name: string) => [...byKey].filter(([key]) => key.startsWith(`container-runtime/${name} `))
    const attemptsOf = (key: string): Attempts => {
      let attempts = byKey.get(key)
      if (attempts === undefined) byKey.set(key, attempts = { last: -1, least: -1, durable: -1 })
      return attempts
    }
    return ({ actor, entity, event }) => {
      switch (event.type) {
        case "machine.diskReplaced":
          for (const [key] of ofMachine(entity)) byKey.delete(key)
          return undefined
        // A static pod whose manifest returns after its termination may start over with the same uid.
        case "podWorker.started":
          if (event.isStatic === true) {
            for (const [key, attempts] of byKey) if (key.includes(` ${entity}`)) attempts.least = attempts.durable = -1
          }
          return undefined
        case "machine.powerLost":
        case "machine.panicked":
        case "machine.reset":
        case "machine.poweredOff":
          for (const [, attempts] of ofMachine(entity)) attempts.least = attempts.durable
          return undefined
        case "machine.diskChanged":
          for (const [sandbox, key] of event.disk === "io" ? ofSandbox : []) {
            const { durable, last } = attemptsOf(key)
            if (durable < last && key.startsWith(`container-runtime/${entity} `)) doubtful.add(sandbox)
          }
          return undefined
        case "container.started":
          attemptsOf(`${actor} ${event.podUid}/${event.name}`).durable = event.attempt
          return undefined
        case "sandbox.created":
        case "container.created": {
          const isSandbox = event.type === "sandbox.created"
          const key = `${actor} ${event.podUid}${isSandbox ? "" : `/${event.name}`}`
          const attempts = attemptsOf(key)
          const { last, least } = attempts
          attempts.last = attempts.least = event.attempt
          if (isSandbox) ofSandbox.set(entity, key)
          else {
            ofContainer.set(entity, key)
            const sandbox = attemptsOf(ofSandbox.get(event.sandbox) ?? "")
            if (!doubtful.has(event.sandbox)) sandbox.durable = sandbox.last
          }
          if (event.attempt <= least) return `${key} created attempt ${event.attempt} after attempt ${least}`
          return isSandbox && event.attempt > last + 1
            ? `${key} created sandbox attempt ${event.attempt}; expected at most ${last + 1}` : satisfied
        }
        // With no record left, an evicted pod starts over if a restarted kubelet does not know of the eviction.
        case "container.removed": {
          const attempts = byKey.get(ofContainer.get(entity) ?? "")
          const startsOver = shortOfDisk.has(machineOf(actor)) || isPurged(history, entity, attempts)
          if (attempts !== undefined && startsOver) attempts.least = attempts.durable = -1
          return undefined
        }
        case "shortage.observed":
        case "shortage.over":
          if (entity.endsWith("/disk")) shortOfDisk[event.type === "shortage.over" ? "delete" : "add"](machineOf(actor))
          return undefined
        default:
          return undefined
      }
    }
  }, ["sandbox.created", "container.created", "container.started", "container.removed", "shortage.observed",
    "shortage.over", "podWorker.started", "machine.diskChanged", "machine.diskReplaced", ...memoryLost], {
      trust: { taken: "that it starts a static pod, whose attempt count restarts: its chart allows that once until "
        + "the pod ends; that it is under resource pressure: it may begin to report that only while its machine is" }
    })

const sandboxIsEmpty = always("container-runtime.sandbox-removed-after-containers",
  "a sandbox is removed only after its containers", [], () => {
    const inside = new Map<string, Set<string>>()
    const homeOf = new Map<string, { readonly sandbox: string; readonly actor: string }>()
    const running = new Set<string>()
    const put = (container: string): void => {
      const home = homeOf.get(container)
      if (home !== undefined) inside.set(home.sandbox, (inside.get(home.sandbox) ?? new Set()).add(container))
    }
    /**
     * After a crash, a removal in flight may have completed without an event, and a reboot may also lose a creation.
     * The remaining containers are tracked again at their next event. A started container is on disk and is not removed
     * before its exit is reported.
     */
    const forget = (actor: string): void => {
      for (const [container, home] of homeOf) {
        if (home.actor === actor && !running.has(container)) inside.get(home.sandbox)?.delete(container)
      }
    }
    return ({ actor, entity, event }) => {
      if (memoryLost.includes(event.type)) {
        forget(`container-runtime/${entity}`)
        return undefined
      }
      switch (event.type) {
        case "process.crashed":
        case "process.stopped":
          if (event.process.startsWith("container-runtime/")) forget(event.process)
          return undefined
        case "container.created":
          homeOf.set(entity, { sandbox: event.sandbox, actor })
          put(entity)
          return undefined
        case "container.started":
          running.add(entity)
          put(entity)
          return undefined
        case "container.exited":
          running.delete(entity)
          put(entity)
          return undefined
        case "container.removed":
          inside.get(homeOf.get(entity)?.sandbox ?? "")?.delete(entity)
          homeOf.delete(entity)
          return undefined
        case "sandbox.removed": {
          const [left] = inside.get(entity) ?? []
          return left === undefined ? satisfied : `sandbox ${entity} was removed before its container ${left}`
        }
        default:
          return undefined
      }
    }
  }, ["container.created", "container.started", "container.exited", "container.removed", "sandbox.removed",
    "process.crashed", "process.stopped", ...memoryLost])

/**
 * A pull that a runtime crash interrupted may have been recorded without an event. So may a pull that the disk did not
 * confirm: the runtime reports a failure, and the next runtime finds the image.
 */
const imagesArePulled = always("container-runtime.image-pulled-before-create",
  "a container is created only from an image that has been pulled", [], () => {
    const pulls = new Map<string, { readonly done: Set<string>; readonly inFlight: Set<string> }>()
    return ({ actor, entity, event }) => {
      if (event.type === "machine.diskReplaced") {
        pulls.delete(`container-runtime/${entity}`)
        return undefined
      }
      if (event.type === "process.crashed" || event.type === "process.stopped") {
        const cutOff = pulls.get(event.process)
        for (const image of cutOff?.inFlight ?? []) cutOff!.done.add(image)
        cutOff?.inFlight.clear()
        return undefined
      }
      let runtimePulls = pulls.get(actor)
      if (runtimePulls === undefined) pulls.set(actor, runtimePulls = { done: new Set(), inFlight: new Set() })
      if (event.type === "image.pullBegan") runtimePulls.inFlight.add(entity)
      else if (event.type === "image.pullFailed") {
        if (!event.reason.startsWith("disk: ")) runtimePulls.inFlight.delete(entity)
      } else if (event.type === "image.removed") runtimePulls.done.delete(entity)
      else if (event.type === "image.pulled") {
        runtimePulls.inFlight.delete(entity)
        runtimePulls.done.add(entity)
      } else if (event.type === "container.created") {
        return runtimePulls.done.has(event.image) ? satisfied
          : `${actor} created container ${entity} from image ${event.image}, which it has not pulled`
      }
      return undefined
    }
  }, ["image.", "container.created", "process.crashed", "process.stopped", "machine.diskReplaced"])

const ofPod = ({ podUid }: { readonly podUid: string }, { entity }: Line): string => `${entity} of ${podUid}`

export const order: ReadonlyArray<Property> = [
  attemptsRise, sandboxIsEmpty, imagesArePulled,
  after({ id: "container-runtime.sandbox-needs-admission",
    says: "a sandbox is created only for a pod that the node's kubelet has admitted", home: nodeOf, stays: true,
    trust: { taken: "that it admitted the pod: the pod must be bound to its node and fit there" },
    first: keyed("podWorker.started"), second: keyed("sandbox.created", ({ podUid }) => podUid) }),
  after({ id: "container-runtime.sandbox-pod-unchanged",
    says: "a sandbox is stopped and removed for the same pod for which it was created", stays: true,
    first: keyed("sandbox.created", ofPod),
    second: { ...keyed("sandbox.stopped", ofPod), ...keyed("sandbox.removed", ofPod) } }),
  after({ id: "container-runtime.container-identity-unchanged",
    says: "every event of a container names the pod for which the container was created", stays: true,
    first: keyed("container.created", ofPod),
    second: { ...keyed("container.started", ofPod), ...keyed("container.stopping", ofPod),
      ...keyed("container.killed", ofPod), ...keyed("container.exited", ofPod),
      ...keyed("container.removed", ofPod) } }),
  after({ id: "container-runtime.container-needs-ready-sandbox",
    says: "a container is created only in a ready sandbox of its pod", stays: true,
    first: keyed("sandbox.created", ofPod),
    until: keyed("sandbox.stopped", ofPod),
    second: keyed("container.created", ({ podUid, sandbox }) => `${sandbox} of ${podUid}`) }),
  after({ id: "container-runtime.created-before-start",
    says: "a container starts only after it was created with the same name and attempt number",
    stays: true, spends: true,
    first: keyed("container.created", ({ attempt, name }, { entity }) => `${entity} ${name} ${attempt}`),
    second: keyed("container.started", ({ attempt, name }, { entity }) => `${entity} ${name} ${attempt}`) })
]
