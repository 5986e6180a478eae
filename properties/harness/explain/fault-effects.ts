/** What each fault did to the components, and to the objects of a violation. */
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import { machineOf, machinesOf } from "#properties/framework/faults.ts"
import { committed } from "#properties/framework/history.ts"
import { cachesOf, commitText, isMissingFrom } from "#harness/explain/caches.ts"
import { type FaultPeriod, faultPeriodsIn } from "#harness/explain/fault-periods.ts"
import { type Reason, secondsText } from "#harness/explain/link.ts"
import type { Past } from "#harness/explain/past.ts"
import { timeText } from "#harness/run/script/narration.ts"

type FaultOf<Type extends Fault["type"]> = Extract<Fault, { readonly type: Type }>

/** The objects that a violation concerns, and their nodes. */
export interface Concerned {
  /** The commits that gave them the values that the property read. */
  readonly commits: ReadonlyArray<Line>
  readonly nodes: ReadonlySet<string>
}

const periodText = ({ from_ms, to_ms }: FaultPeriod): string =>
  to_ms === undefined ? `since ${secondsText(from_ms)}` : `from ${secondsText(from_ms)} to ${secondsText(to_ms)}`

/** The first of the commits that the process had not observed when the fault ended. */
const missedText = (process: string, period: FaultPeriod, commits: ReadonlyArray<Line>, past: Past): string => {
  const { seq, to_ms = Infinity } = period
  const caches = cachesOf(
    process,
    past.lines.filter(({ at_ms }) => at_ms < to_ms)
  )
  const missed = commits.find(
    (commit) => commit.seq > seq && commit.at_ms < to_ms && caches.some((cache) => isMissingFrom(cache, commit))
  )
  return missed === undefined ? "" : ` In that time ${process} did not observe ${commitText(missed)}.`
}

const aloneKubelets = "Kubelets keep the pods that they know, and still restart and evict them."

/** Source: NewSourceApiserver in pkg/kubelet/config/apiserver.go, v1.36. */
const withoutPodList = (machine: string, { from_ms }: FaultPeriod, { lines }: Past): string => {
  const kubelet = `kubelet/${machine}`
  const start = lines.findLast(({ entity, event }) => event.type === "process.started" && entity === kubelet)
  if (start === undefined || start.at_ms < from_ms) return ""
  const hasListed = cachesOf(kubelet, lines).some(
    ({ report, resource }) => resource === "pods" && report.seq > start.seq
  )
  return hasListed
    ? ""
    : " A kubelet stores no list of its pods. This one has not reached an API server, so it starts none of them."
}

/** What the start of a process means. */
const restartText = (process: string, { seq }: FaultPeriod, { history, lines }: Past): string => {
  if (process.startsWith("kubelet/"))
    return (
      "Its containers kept running. After a start it admits its pods again. " +
      "It has forgotten its probes, its timers and any earlier pressure."
    )
  if (process.startsWith("api-server/") && [...history.processes.of("api-server")].length === 1)
    return `Without an API server, no object changes. ${aloneKubelets}`
  const component = process.slice(0, process.indexOf("/") + 1)
  const election = lines.find(
    (line) => line.seq > seq && line.event.type === "elector.acquired" && line.actor.startsWith(component)
  )
  const leader =
    election === undefined ? "" : ` ${election.actor} got the leader's Lease at ${secondsText(election.at_ms)}.`
  return `It did no work then, and lost its caches, timers and other memory.${leader}`
}

const isAlone = (machines: ReadonlyArray<string>): boolean => machines.length === 1

const requestOutcomes: Readonly<Record<FaultOf<"request.fail">["outcome"], string>> = {
  error: "failed without effect",
  refused: "were refused",
  throttled: "were throttled",
  conflict: "met a conflict",
  timeout: "took effect, but the client got a timeout and took them for failed",
  lost: "took effect, but the client got no response",
  stall: "were delayed, while later ones passed"
}

const effectText = (period: FaultPeriod, { commits }: Concerned, past: Past): string | undefined => {
  const { fault } = period
  const during = periodText(period)
  switch (fault.type) {
    case "process.crash":
    case "process.restart": {
      const unlisted = fault.process.startsWith("kubelet/")
        ? withoutPodList(machineOf(fault.process), period, past)
        : ""
      return `${fault.process} was down ${during}. ${restartText(fault.process, period, past)}${unlisted}`
    }
    case "process.pause": {
      const containers = fault.process.startsWith("kubelet/") ? " Its containers kept running." : ""
      return `${fault.process} was paused ${during}.${containers}${missedText(fault.process, period, commits, past)}`
    }
    case "watch.hold": {
      const caches = fault.resource === undefined ? "The caches" : `The cache of ${fault.resource}`
      const held = commits.filter(({ event }) => [undefined, Reflect.get(event, "resource")].includes(fault.resource))
      return `${caches} in ${fault.process} got no update ${during}.${missedText(fault.process, period, held, past)}`
    }
    case "request.fail": {
      const requests = `The requests of ${fault.process} to ${fault.verb ?? "use"} ${fault.resource ?? "any resource"}`
      return `${requests} ${during} ${requestOutcomes[fault.outcome]}.`
    }
    case "clock.jump": {
      const offset = `${timeText(Math.abs(fault.by_ms))} ${fault.by_ms > 0 ? "ahead" : "back"}`
      const use = "The components there write timestamps by that clock, and compare those of objects with it"
      return `The clock of ${fault.machine} jumped ${offset} at ${secondsText(period.from_ms)}. ${use}.`
    }
    case "network.partition":
    case "nic.fail": {
      const [node] = fault.type === "nic.fail" ? [fault.machine] : ([fault.from, fault.to].find(isAlone) ?? [])
      if (node === undefined) return undefined
      if (node.startsWith("cp-"))
        return `${node} was cut off ${during}. Its controllers got no heartbeats. ${aloneKubelets}`
      const state =
        "The node and its containers went on working, but the control plane cannot tell that from a dead node"
      const ofPods = commits.filter((commit) => committed(commit, "pods") !== undefined)
      return `${node} was cut off ${during}. ${state}.${missedText(`kubelet/${node}`, period, ofPods, past)}`
    }
    case "machine.powerLoss":
    case "machine.lose":
    case "host.fail":
    case "kernel.hang": {
      if (fault.machine.startsWith("cp-")) return undefined
      const grace = timeText(past.history.limits.nodeMonitorGracePeriod_ms)
      const notice = `the control plane notices that only after ${grace} without a heartbeat`
      return `${fault.machine} was down ${during}. Its kubelet could report nothing, and ${notice}.`
    }
    case "machine.reboot":
    case "machine.kernelPanic":
      if (fault.machine.startsWith("cp-")) return undefined
      return (
        `${fault.machine} was down ${during}, which ended its containers.` +
        (withoutPodList(fault.machine, period, past) || " Its pods stay bound, and start again in new sandboxes.")
      )
    case "machine.pressure": {
      const eviction = "A kubelet then evicts pods itself, whatever their PodDisruptionBudgets and grace periods are"
      return `${fault.machine} was under ${fault.resource} pressure ${during}. ${eviction}.`
    }
    case "registry.fail":
      return `No image could be pulled ${during}.`
    case "machine.switchOff":
      return fault.heeds
        ? `${fault.machine} shut down gracefully at ${secondsText(period.from_ms)}, so its kubelet ended its pods.`
        : undefined
    default:
      return undefined
  }
}

const faults_max = 4

/** The latest faults that can have reached the concerned objects, each with its effect if that needs words. */
export const faultEffects = (
  concerned: Concerned,
  past: Past
): ReadonlyArray<{ readonly injection: Line; readonly effect: Reason | undefined }> => {
  const isElsewhere = ({ fault }: FaultPeriod): boolean => {
    const machines = machinesOf(fault)
    const isOtherNode = (machine: string): boolean =>
      !concerned.nodes.has(machine) && past.history.now.nodes.named(machine) !== undefined
    return machines.length > 0 && machines.every(isOtherNode)
  }
  const all = faultPeriodsIn(past.lines)
  const shown = all.length <= faults_max ? all : all.filter((period) => !isElsewhere(period)).slice(-faults_max)
  return shown.map((period) => {
    const says = effectText(period, concerned, past)
    const effect: Reason | undefined =
      says === undefined ? undefined : { basis: "event", name: period.fault.type, says }
    return { injection: past.lines[period.seq]!, effect }
  })
}
