/**
 * The program of a container in a cluster that runs any image (`topology.programs`). It follows from the pod's spec and
 * from settings; see docs/reference/simulated-cluster.md.
 * Deviates: Two containers of a pod never compete for a port: the first that lists it gets it. (row port-conflicts)
 */
import { declaredPolicyOf } from "#model/objects/pod/restart-rules.ts"
import { failingChecksOf } from "#model/objects/programs/failing-checks.ts"
import { genericRun_ms, genericStart_ms, serverStop_ms, sigtermExitCode } from "#model/limits/container-runtime.ts"
import type { Container, PodSpec } from "#model/objects/pod.ts"
import { lastingOf, sidecarsOf } from "#model/objects/pod/roles.ts"
import { anyPort, isMissing, type Program, programOf } from "#model/objects/programs.ts"
import { liveChecksOf, needsOf } from "#model/objects/programs/needs.ts"
import {
  annotatedSettings, durationOf, imageSettings, type ProgramRules, type ProgramSettings
} from "#model/objects/programs/settings.ts"
import { predictContainer, type Prediction } from "#model/objects/programs/shell.ts"
import { quantity } from "#model/objects/quantity.ts"

/** A pod or a pod template. */
export interface PodLike {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> }
  readonly spec: PodSpec
}

const isIn = (containers: ReadonlyArray<Container> | undefined, { name }: Container): boolean =>
  containers?.some((one) => one.name === name) === true
export const predictionOf = ({ metadata }: PodLike, container: Container): Prediction =>
  predictContainer(container, metadata?.annotations)

/** The pod's `run-time`, `exit-code` and needs apply only to its regular containers. */
export const settingsIn = (rules: ProgramRules, { metadata, spec }: PodLike, container: Container): ProgramSettings => {
  const ofPod = annotatedSettings(metadata?.annotations)
  const { "exit-code": _code, "run-time": _time, "start-needs": _start, "ready-needs": _ready, ...ofAll } = ofPod
  return {
    ...imageSettings(rules, container.image), ...isIn(spec.containers, container) ? ofPod : ofAll,
    ...annotatedSettings(metadata?.annotations, container.name)
  }
}

/** The longest start-up time that the container's startup or liveness probe is sure to tolerate. */
export const toleratedStart_ms = ({ livenessProbe, startupProbe }: Container): number => {
  const probe = startupProbe ?? livenessProbe
  if (probe === undefined) return Infinity
  const { failureThreshold = 3, initialDelaySeconds = 0, periodSeconds = 10 } = probe
  return Math.max(0, initialDelaySeconds + (failureThreshold - 1) * periodSeconds - 1) * 1000
}

/** Infinity if the program runs until it is stopped. */
const runTime_ms = ({ spec }: PodLike, container: Container, settings: ProgramSettings, script: Prediction): number => {
  const { "exit-code": code = 0, "run-time": time } = settings
  if (time !== undefined) return time === "forever" ? Infinity : durationOf(time)
  if (script.isPlain) return script.sleep_ms ?? genericRun_ms
  const isOneShot = isIn(spec.containers, container) ? declaredPolicyOf(spec, container) !== "Always"
    : isIn(spec.initContainers, container) && container.restartPolicy !== "Always"
  return isOneShot ? genericRun_ms + (script.sleep_ms ?? 0) : code === 0 ? Infinity : genericRun_ms
}

const declaredPorts = ({ ports = [] }: Container): ReadonlyArray<number> =>
  ports.filter(({ protocol = "TCP" }) => protocol === "TCP").map(({ containerPort }) => containerPort)
const probedPorts = ({ livenessProbe, readinessProbe, startupProbe }: Container): ReadonlyArray<number> =>
  [livenessProbe, readinessProbe, startupProbe]
    .map((probe) => (probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port)
    .filter((port) => typeof port === "number")

/** A port goes to the container whose settings list it, else to one that declares it, else to one that probes it. */
const portsIn = (rules: ProgramRules, pod: PodLike, container: Container): ReadonlyArray<number> => {
  if (!isIn(lastingOf(pod.spec), container)) return []
  const all = [...pod.spec.containers, ...sidecarsOf(pod.spec)]
    .map((one) => ({ one, settings: settingsIn(rules, pod, one) }))
  const open = all.filter(({ one, settings }) => settings.ports === undefined && !predictionOf(pod, one).isPlain)
  const claims = [
    ...all.map(({ one, settings }) => ({ one, ports: settings.ports ?? [] })),
    ...open.map(({ one }) => ({ one, ports: declaredPorts(one) })),
    ...open.map(({ one }) => ({ one, ports: probedPorts(one) })),
    ...open.map(({ one }) => ({ one, ports: [anyPort] }))
  ]
  const owners = new Map<number, string>()
  for (const { one, ports } of claims) for (const port of ports) if (!owners.has(port)) owners.set(port, one.name)
  return [...owners].filter(([, name]) => name === container.name).map(([port]) => port)
}

const genericProgram = (rules: ProgramRules, pod: PodLike, container: Container): Program => {
  const settings = settingsIn(rules, pod, container)
  const { "exit-code": exitCode = 0, memory, shutdown = "immediate", startup } = settings
  const script = predictionOf(pod, container)
  const run_ms = runTime_ms(pod, container, settings, script)
  // An HTTP postStart hook is sent at once, so a container that works with one starts at once.
  const isUpAtOnce = script.isPlain || container.lifecycle?.postStart?.httpGet !== undefined
  const start_ms = startup !== undefined ? durationOf(startup)
    : isUpAtOnce ? 0 : Math.min(genericStart_ms, toleratedStart_ms(container))
  // A program that runs to its end has no readiness, so it waits for all that it needs.
  const needs = [...needsOf(settings["start-needs"], "start", container),
    ...needsOf(settings["ready-needs"], run_ms < Infinity ? "start" : "ready", container)]
  const messages = (script.outputs ?? []).filter(({ path }) => path === container.terminationMessagePath)
    .map(({ from_ms, text }) => ({ text, from_ms }))
  const common = {
    ...messages.length > 0 && { messages },
    ...needs.length > 0 && { needs, liveChecks: liveChecksOf(container) },
    ...failingChecksOf(container, script, settings),
    isGeneric: true as const, ports: portsIn(rules, pod, container), ...start_ms === 0 ? {} : { start_ms },
    ...memory === undefined ? {} : { memory_mib: quantity(memory) / 2 ** 20 }
  }
  // A plain command has no handler for SIGTERM, and the kernel drops such a signal only for process 1.
  const hasNoHandler = script.isPlain && !settings.shutdown
  const isProcessOne = pod.spec.shareProcessNamespace !== true && pod.spec.hostPID !== true
  if (run_ms < Infinity) {
    const job: Program = { kind: "job", ...common, run_ms, exitCode: settings["exit-code"] ?? script.exitCode ?? 0 }
    return hasNoHandler && isProcessOne && script.sleep_ms !== undefined ? { ...job, ignoresSigterm: true } : job
  }
  if (shutdown === "ignore") return { kind: "stubborn", ...common }
  if (hasNoHandler) {
    return isProcessOne ? { kind: "stubborn", ...common }
      : { kind: "server", ...common, exitCode: sigtermExitCode, drain_ms: 0, stop_ms: 0 }
  }
  const drain_ms = shutdown === "immediate" ? 0 : durationOf(shutdown)
  return { kind: "server", ...common, exitCode, drain_ms, stop_ms: drain_ms + serverStop_ms }
}

interface Cached {
  readonly rules: ProgramRules
  readonly pod: PodLike
  readonly program: Program
}
const cache = new WeakMap<Container, Cached>()

/**
 * The program of a pod's container; undefined if its image cannot be pulled. Without `rules`, only the built-in images
 * exist.
 */
export const programIn = (rules: ProgramRules | undefined, pod: PodLike, container: Container): Program | undefined => {
  if (rules === undefined) return programOf(container)
  if (isMissing(container.image)) return undefined
  const known = cache.get(container)
  if (known?.rules === rules && known.pod.spec === pod.spec
    && known.pod.metadata?.annotations === pod.metadata?.annotations) return known.program
  const program = genericProgram(rules, pod, container)
  cache.set(container, { rules, pod, program })
  return program
}
