/**
 * The handlers of probes and lifecycle hooks: a request from the node to the pod's IP, or a command in the container.
 * Deviates: A gRPC probe is an HTTP request. The scheme and headers of a probe have no effect on the response. No
 * property sees this, because no simulated program depends on the protocol, the scheme or the headers.
 * Deviates: A host port counts for scheduling, but carries traffic only for a pod with hostNetwork. No property sees
 * this, because no simulated client calls a host port.
 * Source: pkg/kubelet/prober/prober.go runProbe, pkg/probe, v1.36.
 */
import { Effect } from "effect"
import type { Outcome } from "#impl/kubelet/probe.ts"
import type { RuntimeClient, RuntimeFailed } from "#impl/kubelet/runtime-client.ts"
import type { NodeNetwork, Response } from "#impl/ports/node-network.ts"
import type { ContainerState as Run } from "#impl/ports/runtime.ts"
import { runtimeRequestTimeout_ms } from "#model/limits/kubelet.ts"
import type { Container, Pod } from "#model/objects/pod.ts"

type Probe = NonNullable<Container["readinessProbe"]>
export type Handler = Pick<Probe, "exec" | "grpc" | "httpGet" | "tcpSocket">

/** The handler could not be run, which counts as neither success nor failure. */
const noOutcome: RuntimeFailed = { message: "the probe could not be made" }
const success: Outcome = { isSuccess: true, why: "" }
const failure = (reason: string): Outcome => ({ isSuccess: false, why: reason })

/** Resolves a port number or name. Undefined if the container has no port of that name. */
const portOf = ({ ports = [] }: Container, port: number | string): number | undefined =>
  typeof port === "number" ? port : ports.find(({ name }) => name === port)?.containerPort

const isLoopback = (host: string): boolean => host.startsWith("127.") || host === "localhost" || host === "::1"

/** A redirect counts as a success, since no simulated program redirects to another host. */
const outcomeOf = (response: Response): Outcome => {
  if (response.type !== "answered") return failure(response.type)
  return response.code < 400 ? success : failure(`code ${response.code}`)
}

export class Handlers {
  readonly #runtime: RuntimeClient
  readonly #network: NodeNetwork["Service"]

  constructor(runtime: RuntimeClient, network: NodeNetwork["Service"]) {
    this.#runtime = runtime
    this.#network = network
  }

  /** `id` identifies the request uniquely on this node. */
  run(handler: Handler, pod: Pod, container: Container, run: Run, timeout_ms: number, id: string, isHook = false
  ): Effect.Effect<Outcome, RuntimeFailed> {
    const { exec, grpc, httpGet, tcpSocket } = handler
    if (exec !== undefined) return this.#exec(run, exec.command ?? [], timeout_ms, isHook)
    const action = httpGet ?? tcpSocket ?? grpc
    const { host = "" } = httpGet ?? tcpSocket ?? {}
    const isOwn = host === "" || (pod.spec.hostNetwork === true && isLoopback(host))
    const to = isOwn ? this.#runtime.view(run.pod.uid).sandboxes.get(run.sandbox)?.ip
      : isLoopback(host) ? "127.0.0.1" : host
    const port = action && portOf(container, action.port)
    if (to === undefined || port === undefined) return Effect.fail(noOutcome)
    const path = tcpSocket === undefined ? httpGet?.path ?? `/${grpc?.service ?? ""}` : ""
    // The sandbox tells apart the pods with hostNetwork whose programs listen on any port.
    const origin = isOwn && pod.spec.hostNetwork === true
      ? { from: { type: "sandbox", id: run.sandbox }, to: "127.0.0.1" } as const
      : { from: { type: "node" }, to } as const
    return Effect.map(this.#network.request({ ...origin, port, path, timeout_ms, id }), outcomeOf)
  }

  #exec({ id }: Run, command: ReadonlyArray<string>, timeout_ms: number, isHook: boolean
  ): Effect.Effect<Outcome, RuntimeFailed> {
    return Effect.flatMap(Effect.suspend(() => this.#runtime.begin(
      { verb: "execSync", id, command, timeout_ms, isHook }, timeout_ms + runtimeRequestTimeout_ms
    ).answer), (response) => {
      if (response.type !== "exec") return Effect.fail(noOutcome)
      const { exitCode } = response
      return Effect.succeed(exitCode === 0 ? success
        : failure(exitCode === undefined ? "timedOut" : `exit code ${exitCode}`))
    })
  }
}
