/** Implements the users' shell (generators/operations/shell.ts) on the simulated machines. */
import { Effect } from "effect"
import type { World } from "#impl/sim/world.ts"
import type { Line } from "#model/events.ts"
import { manifestsFile } from "#model/limits/kubelet.ts"
import type { Manifest } from "#model/objects/pod/static.ts"
import type { Service } from "#model/objects/service.ts"
import type { Shell } from "#harness/generate/operations/shell.ts"

export class Shells {
  readonly #world: World
  readonly #outside: string
  readonly #services = new Map<string, Service>()

  /** `outside`: the machine of the users. */
  constructor(world: World, outside: string) {
    this.#world = world
    this.#outside = outside
  }

  onEvent({ event }: Line): void {
    if (!("resource" in event) || event.resource !== "services" || !("object" in event)) return
    const service = event.object as Service
    const name = `${service.metadata.namespace}/${service.metadata.name}`
    if (event.type === "object.deleted") this.#services.delete(name)
    else this.#services.set(name, service)
  }

  readonly port: Shell["Service"] = {
    resolve: (name) => this.#services.get(name),
    setLoad: (load) => this.#world.metrics?.setLoad(load),
    addressOf: (node) => this.#networkOf(node).ip,
    writeManifests: (node, change) => this.#world.machines.get(node)!.disk.place(manifestsFile, (records) =>
      change(records.map(({ data }) => data as Manifest)).map((data) => ({ data, checksum: 0 }))),
    request: (place, question) => Effect.suspend(() => {
      const network = this.#networkOf(place.from === "outside" ? this.#outside : place.node)
      const sandbox = place.from === "pod" ? network.sandboxes[0] : undefined
      return network.ask({ ...question,
        from: sandbox === undefined ? { type: "node" } : { type: "sandbox", id: sandbox } })
    })
  }

  #networkOf(machine: string) {
    return this.#world.machines.get(machine)!.nodeNetwork
  }
}
