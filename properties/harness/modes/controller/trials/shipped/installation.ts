/**
 * Gives the controller's process what its pod has. The pod is simulated like any other, so the controller finds it, and
 * its Services have endpoints.
 * Deviates: In a trial, the controller's process does not end with its pod or its node.
 */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import type { Line } from "#model/events.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { Pod } from "#model/objects/pod.ts"
import { needsOf } from "#harness/manifests/application/needs.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"
import type { Shipped } from "#harness/modes/controller/trials/shipped/controller-workload.ts"
import { Issuer, issuerResources } from "#harness/modes/controller/trials/shipped/issuer.ts"
import {
  type Container,
  environmentOf,
  type PodContext,
  withoutFiles,
  withoutOverridden
} from "#harness/modes/controller/trials/shipped/pod-environment.ts"
import { PodFiles } from "#harness/modes/controller/trials/shipped/pod-files.ts"
import type { Executable } from "#harness/modes/controller/trials/workload.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { kubeconfigOf } from "#harness/external/server/kubeconfig.ts"
import type { LiveCluster } from "#harness/external/server/live-cluster.ts"
import type { Endpoint } from "#harness/external/server/private-server.ts"
import type { Invocation } from "#harness/external/server/supervisor.ts"
import { isChange } from "#properties/framework/history.ts"

export interface InstallationOptions {
  readonly shipped: Shipped
  readonly cluster: LiveCluster
  readonly api: Endpoint["api"]
  /** A private directory. */
  readonly directory: string
  readonly onFailure: (error: unknown) => void
}

/** In real time the process listens on the host, where a pod's "every address" would expose it. */
const onLoopback = (word: string): string => word.replace(/(?<=^|=)(?:0\.0\.0\.0)?(:\d{2,5})$/, "127.0.0.1$1")

const revisionOf = ({ metadata: { labels = {} } }: Pod): string | undefined =>
  labels["pod-template-hash"] ?? labels["controller-revision-hash"]

export class Installation {
  /** Initially those of `shipped`. A change takes effect at the next start. */
  absentFiles: ReadonlyArray<string>
  readonly #options: InstallationOptions
  readonly #issuer: Issuer | undefined
  readonly #files: PodFiles
  #pod: Pod | undefined
  #token = ""
  #syncing: Promise<void> = Promise.resolve()
  #isDue = false

  constructor(options: InstallationOptions) {
    this.#options = options
    this.absentFiles = options.shipped.absentFiles ?? []
    this.#issuer = options.shipped.needsIssuer ? new Issuer(options.cluster, options.shipped) : undefined
    this.#files = new PodFiles(join(options.directory, "root"))
  }

  get #namespace(): string {
    return this.#options.shipped.workload.metadata.namespace!
  }

  get #pods(): ReadonlyArray<Pod> {
    const selector = fieldOf(this.#options.shipped.workload, "spec.selector") as Parameters<typeof selects>[0]
    const pods = [...this.#options.cluster.committed("pods").values()] as ReadonlyArray<Pod>
    return pods.filter(
      ({ metadata }) => metadata.namespace === this.#namespace && selects(selector, metadata.labels ?? {})
    )
  }

  /** Call this when the manifests have been created. */
  async issueCertificates(): Promise<void> {
    await this.#syncing
    await this.#issuer?.sync()
    await this.#issuer?.supply()
  }

  /** True once the process has a pod. It keeps the first one that runs. */
  hasPod(): boolean {
    const first = this.#pod === undefined ? this.#pods.find(({ status }) => status.phase === "Running") : undefined
    if (first !== undefined) this.#moveTo(first)
    return this.#pod !== undefined
  }

  /** Moves to another pod if the present one has ended, or if one of a newer revision runs. Returns the pod, if any. */
  followPods(): Pod | undefined {
    const running = this.#pods.filter(
      ({ metadata, status }) => status.phase === "Running" && metadata.deletionTimestamp === undefined
    )
    const newest = running.at(-1)
    if (newest === undefined) return undefined
    const present = running.find(({ metadata }) => metadata.uid === this.#pod?.metadata.uid)
    if (present !== undefined && revisionOf(present) === revisionOf(newest)) return present
    this.#moveTo(newest)
    return newest
  }

  #moveTo(pod: Pod): void {
    const { api, cluster, shipped } = this.#options
    const account = pod.spec.serviceAccountName || shipped.account
    this.#pod = pod
    this.#token = shipped.isAdministrator ? api.token : api.tokenFor(cluster, this.#namespace, account)
    this.#updateFiles()
  }

  /** Why no pod runs, and what the user can do. */
  get whyNoPod(): string {
    const { cluster, shipped } = this.#options
    const lead = `no pod of ${subjectOf(shipped.workload)} starts`
    const missing = needsOf(shipped.workload).filter(({ kind, metadata: { name, namespace } }) => {
      const resource = `${kind.toLowerCase()}${kind.endsWith("s") ? "es" : "s"}`
      return !cluster.committed(resource).has(namespace === undefined ? name : `${namespace}/${name}`)
    })
    if (missing.length > 0) {
      return `${lead}, because it needs ${[...new Set(missing.map(subjectOf))].join(", ")}; supply that with another -f`
    }
    const sets = [...cluster.committed("replicasets").values()].filter(
      (set) => set.metadata.namespace === this.#namespace
    )
    const messages = [...this.#pods, ...sets].flatMap((object) => [
      ...valuesAt(object, "status.containerStatuses.state.waiting.message"),
      ...valuesAt(object, "status.conditions.message")
    ])
    return messages.length === 0 ? `${lead}; check its replicas` : `${lead}: ${String(messages[0]!.value)}`
  }

  /** Receives each event inside the simulation. */
  onEvent({ event }: Line): void {
    if (!isChange(event) || this.#isDue) return
    const isMounted = event.resource === "secrets" || event.resource === "configmaps"
    if (!isMounted && !issuerResources.has(event.resource)) return
    const { clock } = this.#options.cluster
    this.#isDue = true
    clock.after(0, () => clock.defer(() => this.#sync()))
  }

  /** A second replica has a name of its own, because it may be its identity in an election. */
  invocation({ argumentsAt, command, readsMounts }: Executable, replica: number, isAdministrator = false): Invocation {
    const { api, cluster } = this.#options
    const files = this.#files
    const name = this.#pod!.metadata.name
    const metadata = { ...this.#pod!.metadata, name: replica === 0 ? name : `${name}b` }
    // The process can listen only on an address that it has.
    const status = { ...this.#pod!.status, podIP: "127.0.0.1", podIPs: [{ ip: "127.0.0.1" }] }
    const pod = { ...this.#pod!, metadata, status }
    const environment = withoutFiles(environmentOf(this.#contextOf(pod)), this.absentFiles)
    const adapted = (text: string): string => {
      const located = readsMounts ? text : files.relocated(text)
      return cluster.clock.isVirtual ? located : onLoopback(located)
    }
    const args = withoutOverridden(environment.args, command).map(adapted)
    const { hostname, port } = new URL(api.url)
    const inCluster = { ...files.variables, KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port }
    const kubeconfig = join(files.root, "kubeconfig")
    const credentials = isAdministrator ? api : { url: api.url, certificate: api.certificate, token: this.#token }
    writeFileSync(kubeconfig, kubeconfigOf(credentials, this.#namespace), { mode: 0o600 })
    return {
      command: command.toSpliced(argumentsAt, 0, ...args),
      kubeconfig,
      variables: {
        ...Object.fromEntries(Object.entries(environment.variables).map(([key, value]) => [key, adapted(value)])),
        ...(readsMounts && inCluster),
        PLIMSOLL_HOSTNAME: pod.metadata.name,
        TMPDIR: join(files.root, "tmp")
      }
    }
  }

  #contextOf(pod: Pod): PodContext {
    const { cluster, shipped } = this.#options
    return {
      pod,
      container: pod.spec.containers.find(({ name }) => name === shipped.container) as Container,
      find: (resource, name) =>
        cluster.committed(resource).get(resource === "nodes" ? name : `${this.#namespace}/${name}`)
    }
  }

  #updateFiles(): void {
    if (this.#pod === undefined) return
    const account = { token: this.#token, "ca.crt": this.#options.api.certificate, namespace: this.#namespace }
    this.#files.update(this.#contextOf(this.#pod), account)
  }

  #sync(): void {
    const sync = async (): Promise<void> => {
      this.#isDue = false
      if (!this.#options.cluster.isOpen) return
      this.#updateFiles()
      await this.#issuer?.sync()
    }
    this.#syncing = this.#syncing.then(sync).catch(this.#options.onFailure)
  }
}
