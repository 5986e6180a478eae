/** Finds the ports and routes that no client calls, although a user requires that every request succeeds. */
import type { Line } from "#model/events.ts"
import { type NetworkState, isRouting } from "#properties/application/requests/network-state.ts"
import { type Path, pathsTo } from "#properties/application/requests/paths.ts"
import { isChange } from "#properties/framework/history.ts"

export interface Uncalled {
  /** The Service or the route. */
  readonly subject: string
  readonly why: string
}

export class UncalledPaths {
  readonly found: Array<Uncalled> = []
  readonly #network: NetworkState
  /** The paths at the first disruption that still exist, by Service. */
  #paths: Map<string, ReadonlyArray<Path>> | undefined

  constructor(network: NetworkState) {
    this.#network = network
  }

  /** Call it for each event from the first disruption on, after the network has received that event. */
  onEvent({ event }: Line): void {
    if (this.#paths === undefined) return this.#begin()
    if (!isChange(event)) return
    if (event.resource !== "services" && event.resource !== "networkpolicies" && !isRouting(event.resource)) return
    for (const [service, before] of this.#paths) {
      const ids = new Set(pathsTo(service, this.#network).map(({ id }) => id))
      for (const { id, port, subject } of before) {
        if (!ids.has(id))
          this.found.push({ subject, why: `port ${port.port} of Service ${service} was removed or closed` })
      }
      this.#paths.set(
        service,
        before.filter(({ id }) => ids.has(id))
      )
    }
  }

  #begin(): void {
    const network = this.#network
    this.#paths = new Map(Array.from(network.services.keys(), (service) => [service, pathsTo(service, network)]))
    for (const [service, { spec }] of network.services) {
      const isUncalled = spec.internalTrafficPolicy === "Local" && this.#paths.get(service)!.length === 0
      if (isUncalled) this.found.push({ subject: `Service ${service}`, why: "it has internalTrafficPolicy: Local" })
    }
  }
}
