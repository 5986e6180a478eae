/** Describes the run of a scenario for the source that derives further scenarios from it. */
import type { Line } from "#model/events.ts"
import type { Disturbance } from "#model/events/assumptions.ts"
import { isChange } from "#properties/framework/history.ts"
import { DisturbanceReader } from "#harness/checks/users/assumptions.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { WriteCounter } from "#harness/run/script/armed-faults.ts"
import type { Request } from "#harness/search/recipes/conditions.ts"
import type { Finished } from "#harness/search/trial.ts"

export class Description {
  readonly #fromStep: number
  readonly #writes = new WriteCounter()
  readonly #reader = new DisturbanceReader()
  readonly #disturbances = new Set<Disturbance>()
  readonly #requests = new Map<string, Request>()
  readonly #nodes = new Map<string, string>()
  #hasBegun = false

  /** See `Trial.describedFrom`. */
  constructor(fromStep: number) {
    this.#fromStep = fromStep
  }

  onEvent(line: Line): void {
    const { actor, entity, event } = line
    this.#writes.onEvent(line)
    for (const name of this.#reader.namesAt(line)) this.#disturbances.add(name)
    this.#hasBegun ||= event.type === "step.began" && Number(entity) > this.#fromStep
    if (this.#hasBegun && event.type === "request.sent" && event.resource !== "events") {
      const { resource, subresource, verb } = event
      const request = { process: actor, verb, resource: subresource ? `${resource}/${subresource}` : resource }
      this.#requests.set(JSON.stringify(request), request)
    }
    if (this.#hasBegun || !isChange(event) || event.resource !== "pods") return
    const { name, namespace } = event.object.metadata
    const node = event.type === "object.deleted" ? undefined : fieldOf(event.object, "spec.nodeName")
    if (typeof node === "string") this.#nodes.set(`${namespace}/${name}`, node)
    else this.#nodes.delete(`${namespace}/${name}`)
  }

  get result(): Pick<Finished, "disturbances" | "placement" | "requests" | "writes"> {
    return {
      writes: this.#writes.count,
      disturbances: [...this.#disturbances],
      requests: [...this.#requests.values()],
      placement: Array.from(this.#nodes, ([key, node]) => ({ key, node }))
    }
  }
}
