/**
 * Resolves the names that a controller looks up, and says what is at an address: a pod, a Service or an outside host.
 * Deviates: NetworkPolicies do not apply to the controller, and a name has one address.
 */
import { selects } from "#model/objects/label-selector.ts"
import type { Objects } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver, isReady } from "#model/objects/pod/phase.ts"
import type { ApplicationState } from "#properties/application/state.ts"

type Service = Objects["services"]

export interface Destination {
  /** "api.example.com", "db.shop.svc" or "db-0.shop.pod". */
  readonly host: string
  readonly port: number
  /** The pod or the Service, if it is one. */
  readonly object?: Pod | Service
  /** A silent destination is on a lost node. */
  readonly status: "up" | "down" | "silent"
}

/** RFC 2544 reserves 198.18.0.0/15 for tests. The first address is the controller's own. */
const testAddress = (index: number): string => `198.18.${index >> 8}.${index & 255}`
export const controllerAddress = testAddress(1)

const hostName = /^[\w-]+(\.[\w-]+)*$/
/** A client of a cloud takes any answer from these as its credentials. */
const metadataServer = /^(169\.254\.|metadata(\.google\.internal)?$)/
const clusterAddress = /^10\./

export const isLoopback = (host: string): boolean => host === "localhost"

export class Addresses {
  readonly #state: ApplicationState
  readonly #namespace: string
  /** The outside hosts, in the order in which they were first looked up. */
  readonly #names: Array<string> = []
  /** The Services and pods that were looked up or called. One that is gone does not become an outside host. */
  readonly #seen = new Set<string>()

  /** `namespace` is the controller's. */
  constructor(state: ApplicationState, namespace: string) {
    this.#state = state
    this.#namespace = namespace
  }

  /** A Service that never existed counts as an outside host, because the manifests may leave a dependency out. */
  resolve(given: string): string | undefined {
    const name = given
      .toLowerCase()
      .replace(/\.$/, "")
      .replace(/\.(svc|pod)\.cluster\.local$/, ".$1")
    if (!hostName.test(name) || /^kubernetes(\.default(\.svc)?)?$/.test(name)) return undefined
    const dashed = /^(\d+(?:-\d+){3})\.[^.]+\.pod$/.exec(name)?.[1]
    if (dashed !== undefined) return dashed.replaceAll("-", ".")
    const labels = name.replace(/\.svc$/, "").split(".")
    const [serviceName = "", namespace = this.#namespace] = labels.slice(-2)
    const service = labels.length <= 3 ? this.#state.get("services", namespace, serviceName) : undefined
    const key = `${serviceName}.${namespace}`
    if (service === undefined) return this.#seen.has(key) ? undefined : this.#outsideAddress(name)
    this.#seen.add(key)
    return this.#addressIn(service, labels.length === 3 ? labels[0] : undefined)
  }

  /** `address` is "IP:PORT". */
  destinationAt(address: string): Destination {
    const ip = address.slice(0, address.lastIndexOf(":"))
    const port = Number(address.slice(ip.length + 1))
    const pod = this.#state.all("pods").find((candidate) => candidate.status.podIP === ip && !isOver(candidate))
    if (pod !== undefined) {
      this.#seen.add(ip)
      return {
        host: `${pod.metadata.name}.${pod.metadata.namespace}.pod`,
        port,
        object: pod,
        status: this.#statusOf(pod)
      }
    }
    const service = this.#state.all("services").find(({ spec }) => spec.clusterIP === ip)
    if (service !== undefined) {
      const { metadata, spec } = service
      const hasPort = spec.ports?.some((declared) => declared.port === port) === true
      const isUp = hasPort && (spec.selector === undefined || this.#backendsOf(service).length > 0)
      this.#seen.add(ip)
      return { host: `${metadata.name}.${metadata.namespace}.svc`, port, object: service, status: isUp ? "up" : "down" }
    }
    if (/^(127\.|0\.0\.0\.0$|\[::1?\]$|$)/.test(ip)) return { host: "localhost", port, status: "down" }
    const host = this.#names.find((_, index) => testAddress(index + 2) === ip) ?? ip
    const isGone =
      this.#seen.has(ip) ||
      (clusterAddress.test(ip) && this.#state.all("pods").some(({ status }) => status.podIP === ip))
    return { host, port, status: isGone || metadataServer.test(host) ? "down" : "up" }
  }

  #outsideAddress(name: string): string {
    if (!this.#names.includes(name)) this.#names.push(name)
    return testAddress(this.#names.indexOf(name) + 2)
  }

  #statusOf(pod: Pod): Destination["status"] {
    if (this.#state.isLost(pod.spec.nodeName)) return "silent"
    return pod.status.phase === "Running" ? "up" : "down"
  }

  #backendsOf({ metadata, spec }: Service): ReadonlyArray<Pod> {
    const isSelected = (pod: Pod): boolean =>
      pod.metadata.namespace === metadata.namespace &&
      selects({ matchLabels: spec.selector ?? {} }, pod.metadata.labels ?? {})
    const isPublished = (pod: Pod): boolean => isActive(pod) && (isReady(pod) || spec.publishNotReadyAddresses === true)
    return this.#state.all("pods").filter((pod) => isSelected(pod) && isPublished(pod))
  }

  #addressIn(service: Service, hostname: string | undefined): string | undefined {
    const { clusterIP, externalName } = service.spec
    if (externalName !== undefined) return this.#outsideAddress(externalName)
    if (hostname === undefined && clusterIP !== "None") return clusterIP
    const isNamed = ({ spec, status }: Pod): boolean =>
      hostname === undefined || spec.hostname === hostname || status.podIP === hostname.replaceAll("-", ".")
    return this.#backendsOf(service).find(isNamed)?.status.podIP
  }
}
