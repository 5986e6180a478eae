/**
 * kube-proxy/services: caches the ports of Services that have a cluster IP, and the changes pending for the next sync.
 * Spec: model/kube-proxy.ts.
 * Source: pkg/proxy/servicechangetracker.go, serviceport.go, pkg/proxy/util/utils.go ShouldSkipService, v1.36.
 */
import type { ServiceRule } from "#impl/ports/node-network.ts"
import type { Objects } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { headless } from "#model/objects/service.ts"
import { needsHealthCheck } from "#model/objects/service/changes.ts"

export type Service = Objects["services"]

export interface ServicePort {
  /** May be "" if the Service has only one port. */
  readonly name: string
  /** The address and ports that clients use, and the session affinity timeout. */
  readonly frontend: Pick<ServiceRule, "clusterIP" | "port" | "nodePort" | "affinity_s">
  readonly isInternalLocal: boolean
  readonly isExternalLocal: boolean
  /** The Service's healthCheckNodePort, if its external traffic goes only to local endpoints. */
  readonly checkPort: number | undefined
}

const none: ReadonlyArray<ServicePort> = []

/** Headless and ExternalName Services have no cluster IP and exist only for DNS, so they get no ports. */
export const portsOf = (service: Service | undefined): ReadonlyArray<ServicePort> => {
  if (service === undefined) return none
  const { clusterIP = headless, ports = [], sessionAffinityConfig, ...spec } = service.spec
  if (clusterIP === headless) return none
  const affinity_s = sessionAffinityConfig?.clientIP?.timeoutSeconds
  // Deviates: Only the TCP ports of a Service get rules. External IPs and load balancer IPs get none. No verdict rests
  // on this, because the table of fields has those gaps, and a load balancer sends to a node port.
  return ports.filter(({ protocol }) => protocol === "TCP").map(({ name = "", nodePort, port }) => ({
    name, isInternalLocal: spec.internalTrafficPolicy === "Local",
    isExternalLocal: spec.externalTrafficPolicy === "Local",
    checkPort: needsHealthCheck(service.spec) ? service.spec.healthCheckNodePort : undefined,
    frontend: { clusterIP, port, ...(nodePort === undefined ? {} : { nodePort }),
      ...(affinity_s === undefined ? {} : { affinity_s }) }
  }))
}

export class Services {
  readonly #applied = new Map<string, ReadonlyArray<ServicePort>>()
  readonly #pending = new Map<string, ReadonlyArray<ServicePort>>()

  /** Returns true if any change is pending, including an earlier one. A reverted change is no longer pending. */
  update(key: string, service: Service | undefined): boolean {
    const ports = portsOf(service)
    if (equal(ports, this.#applied.get(key) ?? none)) this.#pending.delete(key)
    else this.#pending.set(key, ports)
    return this.#pending.size > 0
  }

  /** Applies the pending changes and returns the affected Services. */
  checkout(): ReadonlyArray<string> {
    const changed = [...this.#pending.keys()]
    for (const [key, ports] of this.#pending) {
      if (ports.length === 0) this.#applied.delete(key)
      else this.#applied.set(key, ports)
    }
    this.#pending.clear()
    return changed
  }

  /** The keys of the Services that had ports at the last checkout. */
  get keys(): Iterable<string> {
    return this.#applied.keys()
  }
  portsOf(key: string): ReadonlyArray<ServicePort> {
    return this.#applied.get(key) ?? none
  }
}
