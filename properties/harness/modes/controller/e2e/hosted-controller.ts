/**
 * Keeps the controller's process running for as long as its workload has a pod, and moves it to each new pod.
 * Deviates: In a rollout the old process is killed before the new one starts, and webhook calls wait for the new one.
 */
import { dirname } from "node:path"
import type { Scope } from "effect"
import type { Backend } from "#impl/http/backend.ts"
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import { closedWebhookPort, probeFailure } from "#harness/modes/controller/e2e/readiness.ts"
import type { Shipped } from "#harness/modes/controller/trials/shipped/controller-workload.ts"
import { Installation } from "#harness/modes/controller/trials/shipped/installation.ts"
import type { Executable } from "#harness/modes/controller/trials/workload.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { OwnedController } from "#harness/external/server/owned-controller.ts"
import type { Endpoint } from "#harness/external/server/private-server.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"

export interface HostedOptions {
  readonly cluster: LiveCluster
  readonly endpoint: Endpoint
  /** Gets the requests of the process. */
  readonly backend: Backend
  readonly scope: Scope.Scope
  readonly executable: Executable
  readonly shipped: Shipped | undefined
  readonly signal: AbortSignal
  readonly onLine: (text: string) => void
  /** The process has ended by itself, and will be started again. */
  readonly onExit: (how: string) => void
  readonly onFailure: (error: unknown) => void
}

const poll_ms = 100
const restart_ms = 1_000
/** ASSUMED: below the default timeout of a webhook, and above the time in which a controller begins to serve. */
const handover_max_ms = 8_000

export class HostedController {
  readonly process: OwnedController
  readonly installation: Installation | undefined
  /** The pod that the process stands in for. */
  pod: Pod | undefined
  /** How often the process has moved to another pod. */
  moves = 0
  readonly #options: HostedOptions
  #lastUid: string | undefined
  /** A reading of the clock. Infinity unless a start is due. */
  #start_ms = 0
  #handover: Promise<void> | undefined

  constructor(options: HostedOptions) {
    const { backend, cluster, endpoint, executable, onExit, onFailure, onLine, scope, shipped } = options
    const { api, kubeconfig, network } = endpoint
    const { command } = executable
    this.#options = options
    this.installation =
      shipped && new Installation({ shipped, cluster, api, directory: dirname(kubeconfig), onFailure })
    this.process = new OwnedController({
      scope,
      cluster,
      command,
      kubeconfig,
      network,
      onLine,
      backendFor: () => backend,
      invocationFor: () => this.installation?.invocation(executable, 0) ?? { command, kubeconfig },
      onExit: (how) => {
        this.#start_ms = cluster.clock.now_ms() + restart_ms
        onExit(how)
      }
    })
  }

  /** Present while the process of a new pod does not serve its webhooks yet. */
  get handover(): Promise<void> | undefined {
    return this.#handover
  }

  /** The longest time for which a probe of the workload waits at the start. */
  get probeDelay_ms(): number {
    const workload = this.#options.shipped?.workload ?? {}
    const delays = ["readinessProbe", "startupProbe"].flatMap((probe) =>
      valuesAt(workload, `spec.template.spec.containers.${probe}.initialDelaySeconds`)
    )
    return 1_000 * Math.max(0, ...delays.map(({ value }) => Number(value)))
  }

  onEvent(line: Line): void {
    this.installation?.onEvent(line)
  }

  /** Call this when the manifests have been created. It ends with the signal. */
  async run(): Promise<void> {
    const { cluster, signal } = this.#options
    await this.installation?.issueCertificates()
    while (!signal.aborted) {
      await this.#followPods()
      if (cluster.clock.now_ms() >= this.#start_ms && (this.pod !== undefined || this.installation === undefined)) {
        this.#start_ms = Infinity
        // A killed process would leave its Lease to expire.
        await this.process.crash()
        await this.process.start()
      }
      await this.#pause()
    }
  }

  /** Resolves to undefined if the pod is ready, and the process too. */
  async whyNotReady(): Promise<string | undefined> {
    const { installation, pod } = this
    const { cluster, endpoint, shipped } = this.#options
    if (installation !== undefined && (pod === undefined || !isReady(pod))) return installation.whyNoPod
    if (!this.process.isRunning) return "its process does not run"
    const failure = pod && (await probeFailure(endpoint, pod, shipped!.container))
    const port = failure === undefined ? await closedWebhookPort(endpoint, cluster) : undefined
    return port === undefined ? failure : `it does not listen for webhooks on port ${port}`
  }

  #pause(): Promise<unknown> {
    const { cluster, signal } = this.#options
    return cluster.clock.until(() => signal.aborted, poll_ms)
  }

  async #followPods(): Promise<void> {
    if (this.installation === undefined) return
    const hadPod = this.pod !== undefined
    const pod = (this.pod = this.installation.followPods())
    if (pod === undefined) return this.process.isRunning ? this.process.crash() : undefined
    if (pod.metadata.uid === this.#lastUid) return
    if (this.#lastUid !== undefined) this.moves++
    this.#lastUid = pod.metadata.uid
    this.#start_ms = 0
    if (hadPod) this.#handover = this.#awaitWebhooks()
  }

  async #awaitWebhooks(): Promise<void> {
    const { cluster, endpoint, signal } = this.#options
    const end_ms = cluster.clock.now_ms() + handover_max_ms
    do await this.#pause()
    while (
      !signal.aborted &&
      cluster.clock.now_ms() < end_ms &&
      (await closedWebhookPort(endpoint, cluster)) !== undefined
    )
    this.#handover = undefined
  }
}
