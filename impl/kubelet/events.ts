/**
 * The Events that a kubelet writes about containers.
 *
 * Source: pkg/kubelet/images/image_manager.go, kuberuntime/kuberuntime_{container,manager}.go, prober/prober.go, v1.36.
 * Deviates: The kubelet writes no Events about its Node, volumes, sandboxes, admission or evictions. BackOff is written
 * once for each restart delay, and not in every sync. The time of a pull includes its wait in the queue.
 * (row events-of-kubelet)
 */
import { type EventRecorder, referenceTo } from "#impl/client/events.ts"
import type { Occurrence } from "#impl/client/events/correlator.ts"
import type { NoImage } from "#impl/kubelet/images.ts"
import type { Probe } from "#impl/kubelet/probe.ts"
import { policyFor } from "#impl/kubelet/runs.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { isMissing, sizeOfImage } from "#model/objects/programs.ts"

const probeNames = { liveness: "Liveness", readiness: "Readiness", startup: "Startup" }

const fieldPathOf = ({ spec }: Pod, name: string): string => {
  const list = (["initContainers", "ephemeralContainers"] as const)
    .find((field) => spec[field]?.some((one) => one.name === name)) ?? "containers"
  return `spec.${list}{${name}}`
}

/** Words the `why` of a probe's outcome as Kubernetes' probers do. */
const probeOutput = ({ container, spec, timeout_ms }: Probe, why: string, ip: string): string => {
  const { exec, grpc, httpGet, tcpSocket } = spec
  if (exec !== undefined) {
    return why === "timedOut" ? `command timed out after ${timeout_ms / 1_000}s` : `command ended with ${why}`
  }
  if (why.startsWith("code ")) return `HTTP probe failed with status${why.replace(" ", ": ")}`
  const { port } = (httpGet ?? tcpSocket ?? grpc)!
  const number = container.ports?.find(({ name }) => name === port)?.containerPort ?? port
  const address = `${(httpGet ?? tcpSocket)?.host || ip}:${number}`
  const error = `dial tcp ${address}: ${why === "refused" ? "connect: connection refused"
    : why === "timedOut" ? "i/o timeout" : why}`
  return httpGet === undefined ? error
    : `Get "${(httpGet.scheme ?? "HTTP").toLowerCase()}://${address}${httpGet.path ?? "/"}": ${error}`
}

export class ContainerEvents {
  readonly #recorder: EventRecorder
  readonly #source: Occurrence["source"]
  readonly #runsAnyImage: boolean

  constructor(recorder: EventRecorder, host: string, runsAnyImage: boolean) {
    this.#recorder = recorder
    this.#source = { component: "kubelet", host }
    this.#runsAnyImage = runsAnyImage
  }

  /** Does nothing for an orphan, whose pod is unknown. */
  record(pod: Pod | undefined, container: string, type: Occurrence["type"], reason: string, message: string): void {
    if (pod === undefined) return
    const involvedObject = { ...referenceTo(pod), fieldPath: fieldPathOf(pod, container) }
    this.#recorder.record({ source: this.#source, involvedObject, type, reason, message })
  }

  withoutDevices(pod: Pod, message: string): void {
    const reason = "FailedPrepareDynamicResources"
    this.#recorder.record({ source: this.#source, involvedObject: referenceTo(pod), type: "Warning", reason, message })
  }

  pulling(pod: Pod, { image, name }: Container): void {
    this.record(pod, name, "Normal", "Pulling", `Pulling image "${image}"`)
  }

  /** `pull_ms` is undefined if the image was present. */
  pulled(pod: Pod, { image, name }: Container, pull_ms: number | undefined): void {
    const took = pull_ms !== undefined && (pull_ms < 1_000 ? `${pull_ms}ms` : `${pull_ms / 1_000}s`)
    this.record(pod, name, "Normal", "Pulled", took === false
      ? `Container image "${image}" already present on machine and can be accessed by the pod`
      : `Successfully pulled image "${image}" in ${took} (${took} including waiting). `
        + `Image size: ${sizeOfImage(image, this.#runsAnyImage)} bytes.`)
  }

  noImage(pod: Pod, { image, name }: Container, { reason }: NoImage): void {
    if (reason === "ImagePullBackOff") this.record(pod, name, "Normal", "BackOff", `Back-off pulling image "${image}"`)
    else if (reason === "ErrImagePull") {
      this.record(pod, name, "Warning", "Failed",
        `Failed to pull image "${image}": ${isMissing(image) ? "not found" : "registry unavailable"}`)
    } else {
      this.record(pod, name, "Warning", reason, `Container image "${image}" is not present with pull policy of Never`)
    }
    this.record(pod, name, "Warning", "Failed", `Error: ${reason}`)
  }

  backedOff(pod: Pod, container: string): void {
    const { name, namespace, uid } = pod.metadata
    this.record(pod, container, "Warning", "BackOff",
      `Back-off restarting failed container ${container} in pod ${name}_${namespace}(${uid})`)
  }

  unhealthy(pod: Pod, probe: Probe, why: string, ip = ""): void {
    this.record(pod, probe.container.name, "Warning", "Unhealthy",
      `${probeNames[probe.kind]} probe failed: ${probeOutput(probe, why, ip)}`)
  }

  killing(pod: Pod | undefined, container: string, probes: ReadonlyArray<Probe>): void {
    const failed = probes.find((one) => one.container.name === container && one.state === "condemned")
    const next = pod === undefined || policyFor(pod.spec, container) === "Never" ? "" : ", will be restarted"
    this.record(pod, container, "Normal", "Killing", failed === undefined ? `Stopping container ${container}`
      : `Container ${container} failed ${failed.kind} probe${next}`)
  }
}
