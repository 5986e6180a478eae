/**
 * A kubelet probes only running containers, as the pod's spec defines, and reports failure
 * reasons that fit the kind of probe.
 * Source: pkg/kubelet/prober/worker.go, prober.go, prober_manager.go, v1.36.
 */
import type { EventOf, Line } from "#model/events.ts"
import { isOn } from "#model/kinds/releases.ts"
import { restartedProbes_ms } from "#model/limits/kubelet.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { processRestart } from "#properties/kubernetes/kubelet/exemptions.ts"
import { machineOf, clockTolerance_ms, podUidOf, statusesOf, using } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { containerOf, type ProbeSpec } from "#properties/kubernetes/kubelet/programs.ts"
import { always, type EventContext, type Property } from "#properties/framework/property.ts"

type Began = Extract<EventOf<"probe">, { readonly type: "probe.began" }>
const probes = { liveness: "livenessProbe", readiness: "readinessProbe", startup: "startupProbe" } as const

/** The pod, container and probe spec that a probe event refers to. Undefined for pods unknown to the API. */
const probeOf = ({ now }: History, { entity }: Line
): { readonly pod: Pod; readonly container: Container; readonly spec: ProbeSpec | undefined } | undefined => {
  const [uid = "", name = "", kind] = entity.split("/")
  const pod = now.pods.known(uid)
  const container = containerOf(pod, name)
  return pod === undefined || container === undefined ? undefined
    : { pod, container, spec: container[probes[kind as Began["kind"]]] }
}

const matchesSpec = (event: Began, spec: ProbeSpec): boolean =>
  event.delay_ms === 1000 * (spec.initialDelaySeconds ?? 0)
  && event.period_ms === 1000 * (spec.periodSeconds ?? 10) && event.timeout_ms === 1000 * (spec.timeoutSeconds ?? 1)
  && event.successThreshold === (spec.successThreshold ?? 1) && event.failureThreshold === (spec.failureThreshold ?? 3)

const isReportedAsPassing = (pod: Pod | undefined, { id, kind }: Began): boolean =>
  statusesOf(pod).some(({ containerID, ready, started }) => containerID === id
    && (kind === "readiness" ? ready : started === true))

/**
 * Whether the probe must begin with a passing result (`stays` in the event). It must if the container started more than
 * `restartedProbes_ms` before the kubelet did, and the API reports the container as `ready` (for a readiness probe) or
 * `started` (for a startup probe). Undefined if that field has changed since the kubelet's initial list, which may be
 * stale, or if the container started right at that limit. Before 1.35 no result is kept.
 */
const mustKeepResult = (pod: Pod, event: Began, { actor, history, last }: EventContext<"probe.began">
): boolean | undefined => {
  const start = last("process.started", actor, `machine/${machineOf(actor)}`)
  if (start === undefined) return undefined
  if (isOn("ChangeContainerStatusOnKubeletRestart", history.simulatedRelease)) return false
  const startedBeforeLimit_ms = start.clock_ms - restartedProbes_ms - event.started_ms
  if (event.kind === "liveness" || startedBeforeLimit_ms < -2 * clockTolerance_ms) return false
  if (startedBeforeLimit_ms <= 2 * clockTolerance_ms) return undefined
  const listRevision = history.informers.observed(actor, "pods", 0)?.revision ?? 0
  const versions = history.now.pods.versions(pod.metadata.uid)
  const first = versions.findLastIndex(({ at_ms, revision }) => at_ms <= start.at_ms && revision <= listRevision)
  const values = new Set(versions.slice(Math.max(0, first)).map(({ object }) => isReportedAsPassing(object, event)))
  return values.size === 1 ? values.has(true) : undefined
}

const probesAsSpecified = always({
  id: "kubelet.probes-follow-spec", invariants: [51], needs: ["pods", "informers"],
  says:
    "a kubelet probes a container as the pod's spec says, and keeps the probe results that it finds after a restart",
  trust: { taken: "that it began probing: its chart allows no result before that, and an unresponsive container is "
    + "stopped or not ready" },
  each: "probe.began", recalls: ["process.started"],
  while: (_, { history, line }) => probeOf(history, line) !== undefined,
  check: (event, context) => {
    const { pod, spec } = probeOf(context.history, context.line)!
    const began = `began probe ${context.entity} of pod ${pod.metadata.name} with ${JSON.stringify(event)}`
    if (spec === undefined || !matchesSpec(event, spec)) return `${began}; expected ${JSON.stringify(spec)}`
    const stays = mustKeepResult(pod, event, context)
    return stays === undefined ? processRestart
      : stays === (event.stays === true)
        || `${began}; expected it ${stays ? "to" : "not to"} keep a passing result (stays=${stays})`
  }
})

/** A probe that names a port which the container lacks is never sent. */
const hasPort = ({ ports = [] }: Container, { httpGet, tcpSocket }: ProbeSpec): boolean => {
  const port = httpGet?.port ?? tcpSocket?.port
  return typeof port !== "string" || ports.some(({ name }) => name === port)
}
const failureReasons = { exec: /^(timedOut|exit code [1-9]\d*)$/, other: /^(refused|reset|timedOut|code [45]\d\d)$/ }

const probesRunningContainers = always({
  id: "kubelet.probe-target-valid", ...using(Kubelets),
  says: "a kubelet probes only running containers and existing named ports, and a failure's reason fits the probe",
  trust: { unchecked: "that it observed the container exit, and when it probed: no simulator event shows a probe, "
    + "and its chart requires an exit only before the next start" },
  each: ["probe.failed", "probe.succeeded"], recalls: ["containerStatus.exited"],
  check: (event, { actor, entity, history, last, line }) => {
    // The prober uses the pod's status (worker.go doProbe), which lags behind the runtime. The time at which the probe
    // was sent (`asked_ms`) is therefore compared with the exit as the kubelet observed it.
    const exit = last("containerStatus.exited", entity.slice(0, entity.lastIndexOf("/")))
    // A termination computes no status until all containers have stopped, so its probes do not learn of an exit.
    const [termination] = history.part(Kubelets).worker(actor, podUidOf(entity))?.terminations ?? []
    const isUnreported = termination !== undefined && exit !== undefined && exit.at_ms >= termination.at_ms
    if (exit?.event.id === event.id && !isUnreported && event.asked_ms > exit.clock_ms + request_ms) {
      return `ran probe ${entity} at ${event.asked_ms} ms, after its container had exited at ${exit.clock_ms} ms`
    }
    const { container, spec } = probeOf(history, line) ?? {}
    if (spec === undefined) return true
    if (!hasPort(container!, spec)) return `has a result of probe ${entity}, but its named port does not exist`
    return event.type === "probe.succeeded"
      || failureReasons[spec.exec === undefined ? "other" : "exec"].test(event.why)
      || `failed probe ${entity} with a reason that its kind of probe cannot have: ${event.why}`
  }
})

export const probeRequests: ReadonlyArray<Property> = [probesAsSpecified, probesRunningContainers]
