/** Properties of a machine's containers: how they exit, how often they restart, and which images are pulled. */
import type { Line } from "#model/events.ts"
import * as limits from "#model/limits/kubelet.ts"
import { terminationGracePeriod_s } from "#model/limits.ts"
import type { Container, Pod, PodSpec } from "#model/objects/pod.ts"
import { isSidecar, lastingOf, sidecarsOf } from "#model/objects/pod/roles.ts"
import { takesTheLowest } from "#properties/container-runtime/addresses.ts"
import { ends as endings } from "#properties/container-runtime/ends.ts"
import { images } from "#properties/container-runtime/images.ts"
import { memory } from "#properties/container-runtime/memory.ts"
import { order } from "#properties/container-runtime/order.ts"
import { pullsByPolicy } from "#properties/container-runtime/pulls.ts"
import { InjectedKills } from "#properties/container-runtime/injected-kills.ts"
import { victims } from "#properties/container-runtime/victims.ts"
import { LateStops, lateStopEvents } from "#properties/kubelet/late-container-stops.ts"
import { Ends, ends } from "#properties/kubelet/ends.ts"
import { machineOf, memoryLost } from "#properties/kubelet/facts.ts"
import { Overrides, overrides } from "#properties/kubelet/overrides.ts"
import { containerOf, failsItsHook, Programs } from "#properties/kubelet/programs.ts"
import { isPlain, prompt_ms } from "#properties/kubelet/promptness.ts"
import { always, type Property, sometimes } from "#properties/property.ts"

/** Two readings of one clock may differ by the rounding of a fraction. */
const rounding_ms = 1

/** Time for the runtime to notice that its caller has exited. */
const withdrawn_ms = 1_000 // ASSUMED
interface Stop {
  readonly machine: string
  /** When the grace period ends. */
  readonly due_ms: number
  /** When the kubelet that requested the stop exited. */
  until_ms: number
}

const killsAfterGrace = always("container-runtime.sigkill-after-grace-period",
  "a container receives SIGKILL no earlier than its grace period after SIGTERM", [46], () => {
    const stops = new Map<string, ReadonlyArray<Stop>>()
    const killed = new Set<string>()
    const injected = new InjectedKills()
    return (line) => {
      const { actor, clock_ms, entity, event } = line
      injected.hear(line)
      switch (event.type) {
        // The runtime sends no SIGKILL for a call whose kubelet has exited.
        case "process.crashed":
        case "process.stopped":
          for (const stop of event.process.startsWith("kubelet/") ? [...stops.values()].flat() : []) {
            if (stop.machine === machineOf(actor)) stop.until_ms = Math.min(stop.until_ms, clock_ms)
          }
          return undefined
        case "container.stopping": {
          // A repeated stop may have a longer grace period, but the first one still expires.
          const due_ms = clock_ms + Math.max(event.grace_ms, limits.stopGrace_min_s * 1000)
          const stop = { machine: machineOf(actor), due_ms, until_ms: Infinity }
          stops.set(entity, [...stops.get(entity) ?? [], stop])
          return undefined
        }
        case "container.killed": {
          killed.add(entity)
          const asked = stops.get(entity)
          if (asked === undefined) return `container ${entity} of pod ${event.pod} got SIGKILL without SIGTERM`
          const due_ms = Math.min(...asked.filter((one) => one.due_ms <= one.until_ms + withdrawn_ms)
            .map((one) => one.due_ms))
          return clock_ms >= due_ms - rounding_ms ? undefined
            : `container ${entity} of pod ${event.pod} got SIGKILL ${due_ms - clock_ms} ms too early`
        }
        case "container.exited": {
          stops.delete(entity)
          const isValid = event.reason !== "killed" || killed.delete(entity) || injected.has(machineOf(actor), entity)
          return isValid ? undefined
            : `container ${entity} of pod ${event.pod} was killed without a stop request or a fault`
        }
        default: return undefined
      }
    }
  }, ["container.", "fault.injected", "process."])

const isProbed = ({ livenessProbe, startupProbe }: Container): boolean =>
  livenessProbe !== undefined || startupProbe !== undefined

const givesFullGrace = always("container-runtime.full-grace-period-given",
  "the containers of a deleted pod are stopped with at least the pod's grace period", [46, 47], (history) => {
    const programs = history.part(Programs)
    const ending = new Ends()
    const own = new Overrides()
    const late = new LateStops()
    return (line) => {
      const { actor, clock_ms, entity, event } = line
      if (event.type !== "container.stopping") {
        own.hear(line)
        late.hear(line)
        return ending.hear(line)
      }
      const since_ms = ending.since_ms(actor, event.podUid)
      if (since_ms === undefined) late.take(line)
      const pod = history.now.pods.get(event.podUid)
      if (pod?.metadata.deletionTimestamp === undefined) return undefined
      // The kubelet has not observed the deletion yet and stops the container for a probe, with the probe's grace
      // period.
      if (since_ms === undefined && lastingOf(pod.spec).some(isProbed)) return undefined
      // A preStop hook uses up part of the grace period, as does a sidecar's wait for its dependents.
      const run = programs.of(entity)
      const container = containerOf(pod, run?.name ?? "")
      // A stop after a failed postStart hook also runs preStop, and no event records when that began.
      const { postStart, preStop } = container?.lifecycle ?? {}
      if (since_ms === undefined && postStart !== undefined && preStop !== undefined) return undefined
      const doesWait = container?.lifecycle?.preStop !== undefined || sidecarsOf(pod.spec).includes(container!)
      const tookSince_ms = (began_ms: number | undefined): number =>
        began_ms !== undefined && doesWait ? clock_ms - began_ms + rounding_ms : 0
      const least_s = Math.min(
        pod.metadata.deletionGracePeriodSeconds ?? Infinity, own.of_s(actor, event.podUid) ?? Infinity,
        pod.spec.terminationGracePeriodSeconds ?? terminationGracePeriod_s
      )
      const isGiven = (grace_s: number, began_ms = since_ms): boolean =>
        event.grace_ms >= Math.max(limits.stopGrace_min_s * 1000, grace_s * 1000 - tookSince_ms(began_ms))
      if (isGiven(least_s)) return undefined
      if (late.take(line, container !== undefined && failsItsHook(run!.program, container))) return undefined
      // An earlier kubelet may have requested the stop; its preStop hook then began earlier.
      const earlier_s = own.takeEarlier_s(actor, event.podUid, entity) ?? Infinity
      return isGiven(Math.min(least_s, earlier_s), ending.sinceFirst_ms(actor, event.podUid)) ? undefined
        : `pod ${event.pod} (${event.podUid}) was stopped with ${event.grace_ms} ms, ` +
          `but its grace period is ${least_s} s`
    }
  }, ["container.stopping", ...ends, ...overrides, ...lateStopEvents])

/**
 * "<uid>/<container>" of a container whose probe reached its failure threshold. If the container exited at that
 * instant, no stop follows.
 */
const condemnedBy = ({ entity, event, state }: Line): string | undefined =>
  event.type === "probe.failed" && state === "condemned" ? entity.slice(0, entity.lastIndexOf("/")) : undefined

interface Runs {
  readonly ids: Set<string>
  /** Stopped for a failed probe, so its exit code does not matter. */
  isCondemned: boolean
  lastExitCode: number | undefined
  /** The sandbox of the last run. */
  sandbox: string | undefined
  /** The last run's record was removed, so only the kubelet's memory holds its exit code. */
  isRemoved: boolean
}

/**
 * A sidecar always restarts, another init container until it succeeds in each sandbox, and an ephemeral container
 * never.
 */
const policyOf = (spec: PodSpec | undefined, name: string): string => {
  if (spec?.ephemeralContainers?.some((one) => one.name === name) === true) return "Never"
  const init = spec?.initContainers?.find((one) => one.name === name)
  const { restartPolicy = "Always" } = spec ?? {}
  return init === undefined ? restartPolicy : isSidecar(init) ? "Always"
    : restartPolicy === "Never" ? "Never" : "OnFailure"
}

/** A static pod whose manifest returns after its termination starts over with the same uid. */
const forgetEnded = ({ entity, event }: Line, here: Map<string, unknown> | undefined): void => {
  if (event.type !== "podWorker.started" || event.isStatic !== true) return
  for (const name of here?.keys() ?? []) if (name.startsWith(`${entity}/`)) here!.delete(name)
}

const restartsByPolicy = always("container-runtime.restart-policy-respected",
  "a container is restarted only if its restart policy allows it", [49], ({ now }) => {
    const ending = new Ends()
    const byNode = new Map<string, Map<string, Runs>>()
    const names = new Map<string, string>()
    const sandboxes = new Map<string, string>()
    return (line) => {
      const { actor, entity, event } = line
      ending.hear(line)
      forgetEnded(line, byNode.get(machineOf(actor)))
      if (event.type === "container.created") sandboxes.set(entity, event.sandbox)
      if (event.type === "container.stopping" && ending.since_ms(actor, event.podUid) === undefined) {
        const runs = byNode.get(machineOf(actor))?.get(names.get(entity) ?? "")
        const pod = now.pods.known(event.podUid)
        if (runs !== undefined && pod !== undefined && lastingOf(pod.spec).some(isProbed)) runs.isCondemned = true
      }
      const condemned = byNode.get(machineOf(actor))?.get(condemnedBy(line) ?? "")
      if (condemned !== undefined) condemned.isCondemned = true
      // The records are lost with the disk, so the kubelet cannot know that the container ever ran.
      if (event.type === "machine.diskReplaced") byNode.delete(machineOf(actor))
      // They are also lost if a kubelet removed them under disk pressure and exited before it posted the status.
      if (event.type === "process.started" && event.process.startsWith("kubelet/")) {
        const here = byNode.get(machineOf(event.process))
        for (const [name, { isRemoved }] of here ?? []) if (isRemoved) here!.delete(name)
      }
      if (event.type === "container.removed") {
        const runs = byNode.get(machineOf(actor))?.get(names.get(entity) ?? "")
        if (runs !== undefined && [...runs.ids].at(-1) === entity) runs.isRemoved = true
      }
      if (event.type === "container.exited") {
        const runs = byNode.get(machineOf(actor))?.get(names.get(entity) ?? "")
        if (runs?.ids.has(entity) === true) runs.lastExitCode = event.exitCode
      }
      if (event.type !== "container.started") return undefined
      const node = machineOf(actor)
      let here = byNode.get(node)
      if (here === undefined) byNode.set(node, here = new Map())
      const key = `${event.podUid}/${event.name}`
      names.set(entity, key)
      const runs = here.get(key)
      const sandbox = sandboxes.get(entity)
      sandboxes.delete(entity)
      if (runs === undefined) {
        here.set(key, { ids: new Set([entity]), lastExitCode: undefined, isCondemned: false, isRemoved: false,
          sandbox })
        return undefined
      }
      runs.ids.add(entity)
      const { isCondemned, lastExitCode: exitCode } = runs
      const spec = now.pods.known(event.podUid)?.spec
      const isNewSandbox = runs.sandbox !== sandbox
        && spec?.initContainers?.some(({ name }) => name === event.name) === true
      runs.lastExitCode = undefined
      runs.isCondemned = false
      runs.isRemoved = false
      runs.sandbox = sandbox
      const policy = policyOf(spec, event.name)
      const isValid = policy === "Always" || (policy === "OnFailure" && (exitCode !== 0 || isCondemned || isNewSandbox))
      return isValid ? undefined
        : `container ${event.pod}/${event.name} was restarted after exit code ${exitCode}, ` +
          `despite restart policy ${policy}`
    }
  }, ["container.created", "container.started", "container.exited", "container.stopping", "container.removed",
    "probe.failed", "machine.diskReplaced", "process.started", "podWorker.started", ...ends])

interface BackOff {
  /** Stopped for a failed probe: the next restart's backoff counts from the previous exit. */
  isCondemned?: true
  finished_ms: number
  /** A lower bound on the backoff of the last restart. */
  delay_ms: number
  /** A lower bound on the time at which that restart was decided. */
  decided_ms: number
  restarts: number
}

/** True if only its backoff can delay the pod's restart. */
const isAlone = (pod: Pod | undefined): boolean => pod !== undefined && isPlain(pod) && pod.spec.containers.length === 1
  && pod.spec.containers.every((one) => !isProbed(one) && one.imagePullPolicy !== "Always")

const waitsForBackOff = always("container-runtime.restart-backoff-respected",
  "container restarts back off for 10, 20, 40, … up to 300 s", [50], ({ calm, now }) => {
    const byNode = new Map<string, Map<string, BackOff>>()
    const names = new Map<string, string>()
    const forget = (machine: string) => byNode.delete(machine)
    /** The delay due before the next restart; 0 for the first, and after a long enough run. */
    const due_ms = (one: BackOff): number => {
      if (one.restarts === 0 || one.finished_ms - one.decided_ms > limits.crashLoopReset_ms) return 0
      return Math.min(Math.max(one.delay_ms * 2, limits.crashLoopBackOff_ms), limits.crashLoopBackOff_max_ms)
    }
    const ending = new Ends()
    return (line) => {
      const { actor, clock_ms, entity, event } = line
      ending.hear(line)
      forgetEnded(line, byNode.get(machineOf(actor)))
      if (event.type === "container.stopping" && ending.since_ms(actor, event.podUid) === undefined) {
        const one = byNode.get(machineOf(actor))?.get(names.get(entity) ?? "")
        if (one !== undefined) one.isCondemned = true
      }
      const condemned = byNode.get(machineOf(actor))?.get(condemnedBy(line) ?? "")
      if (condemned !== undefined) condemned.isCondemned = true
      // A kubelet restart resets the backoff.
      if (event.type === "process.started" && event.process.startsWith("kubelet/")) forget(machineOf(event.process))
      if (memoryLost.includes(event.type)) forget(machineOf(actor))
      if (event.type === "container.exited") {
        const one = byNode.get(machineOf(actor))?.get(names.get(entity) ?? "")
        if (one !== undefined) one.finished_ms = event.finished_ms
      }
      if (event.type !== "container.started") return undefined
      let here = byNode.get(machineOf(actor))
      if (here === undefined) byNode.set(machineOf(actor), here = new Map())
      const key = `${event.podUid}/${event.name}`
      names.set(entity, key)
      const one = here.get(key)
      if (one === undefined || one.finished_ms === 0) {
        here.set(key, { finished_ms: 0, delay_ms: 0, decided_ms: clock_ms, restarts: 0 })
        return undefined
      }
      if (one.isCondemned) {
        const { isCondemned: _over, ...rest } = one
        here.set(key, { ...rest, finished_ms: 0 })
        return undefined
      }
      const wait_ms = due_ms(one)
      const early_ms = one.finished_ms + wait_ms - clock_ms
      const isPrompt = calm.isUntouched && isAlone(now.pods.get(event.podUid))
      const decided_ms = Math.max(one.finished_ms + wait_ms, isPrompt ? clock_ms - prompt_ms : 0)
      here.set(key, { finished_ms: 0, delay_ms: wait_ms, decided_ms, restarts: wait_ms === 0 ? 1 : one.restarts + 1 })
      const restart = `restart ${one.restarts + 1} of container ${event.pod}/${event.name}`
      if (early_ms > rounding_ms) return `${restart} came ${early_ms} ms before the end of its ${wait_ms} ms backoff`
      // The worker's timer has jitter (completeWork, pod_workers.go v1.36).
      const late_ms_max = Math.min(wait_ms, limits.podResync_ms) * limits.syncErrorJitter + prompt_ms
      return -early_ms <= late_ms_max || !isPrompt ? undefined
        : `${restart} came ${-early_ms} ms after the end of its ${wait_ms} ms backoff; expected at most ${late_ms_max}`
    }
  }, ["container.started", "container.exited", "container.stopping", "probe.failed", "process.started",
    "podWorker.started", ...ends, ...memoryLost])

const oneSandbox = always("container-runtime.one-ready-sandbox",
  "a pod has at most one ready sandbox on its machine, and sandbox attempt numbers increase", [], () => {
    const ready = new Map<string, string>()
    const attempts = new Map<string, number>()
    return ({ actor, entity, event }) => {
      const machine = machineOf(actor)
      // A static pod whose manifest returns after its termination starts over with the same uid.
      if (event.type === "podWorker.started" && event.isStatic === true) attempts.delete(`${machine} ${entity}`)
      if (event.type === "machine.diskReplaced" || memoryLost.includes(event.type)) {
        for (const key of ready.keys()) if (key.startsWith(`${machine} `)) ready.delete(key)
        for (const [key, attempt] of attempts) {
          if (!key.startsWith(`${machine} `)) continue
          if (event.type === "machine.diskReplaced") attempts.delete(key)
          // The last sandbox's record may not have reached the disk, so its attempt number may be reused.
          else attempts.set(key, Math.ceil(attempt) - 0.5)
        }
        return undefined
      }
      if (event.type === "sandbox.stopped" && ready.get(`${machine} ${event.podUid}`) === entity) {
        ready.delete(`${machine} ${event.podUid}`)
      }
      if (event.type !== "sandbox.created") return undefined
      const key = `${machine} ${event.podUid}`
      const other = ready.get(key)
      ready.set(key, entity)
      if (other !== undefined) {
        return `pod ${event.pod} (${event.podUid}) has two ready sandboxes, ${other} and ${entity}`
      }
      const before = attempts.get(key)
      attempts.set(key, event.attempt)
      return before !== undefined && event.attempt <= before
        ? `pod ${event.pod} (${event.podUid}) has sandbox attempt ${event.attempt} after attempt ${before}` : undefined
    }
  }, ["sandbox.", "podWorker.started", "machine.diskReplaced", ...memoryLost])

/** These show that the properties above are not vacuous. */
const reached: ReadonlyArray<Property> = [
  sometimes("container-runtime.exit-while-runtime-down", "a container exits while its runtime is down",
    () => ({ clock_ms, event }) =>
      event.type === "container.exited" && event.reason !== "unknown" && event.finished_ms < clock_ms - 1_000,
    ["container.exited"]),
  sometimes("container-runtime.found-dead-after-reboot", "a container is found dead after a reboot",
    () => ({ event }) =>
      event.type === "container.exited" && event.reason === "unknown", ["container.exited"]),
  sometimes("container-runtime.restarted-on-failure", "a container with restart policy OnFailure is restarted",
    ({ now }) => ({ event }) =>
      event.type === "container.started" && event.attempt > 0 &&
        now.pods.known(event.podUid)?.spec.restartPolicy === "OnFailure", ["container.started"])
]

export const properties: ReadonlyArray<Property> = [
  killsAfterGrace, givesFullGrace, restartsByPolicy, waitsForBackOff, pullsByPolicy, oneSandbox,
  takesTheLowest, ...endings, ...victims, ...images, ...memory, ...order, ...reached
]
