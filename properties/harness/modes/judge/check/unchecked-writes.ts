/**
 * A trace may have a node component's own record of its writes, and lack what the rules need to check them. Such a
 * trace is about those writes, so its verdict is inconclusive.
 */
import type { Line } from "#model/events.ts"
import type { Property } from "#properties/framework/property.ts"
import { isSource, type Need, needsOf, sourceOf, sources } from "#properties/framework/required-events.ts"
import type { AnyComponent } from "#properties/framework/specification/component.ts"

interface Output {
  readonly type: string
  readonly component: AnyComponent
  readonly property: Property
}

const outputsOf = (property: Property): ReadonlyArray<Output> => {
  const component = property.specified as AnyComponent | undefined
  if (component?.machineOf === undefined || property.conditions === undefined) return []
  const ownEvents = (component.outputs ?? []).filter((type) => isSource(sourceOf(type)))
  return ownEvents.map((type) => ({ type, component, property }))
}

export class UncheckedWrites {
  readonly #byType: ReadonlyMap<string, ReadonlyArray<Output>>
  readonly #seen = new Set<Output>()

  constructor(properties: ReadonlyArray<Property>) {
    this.#byType = Map.groupBy(properties.flatMap(outputsOf), ({ type }) => type)
  }

  onEvent({ actor, event }: Line): void {
    for (const output of this.#byType.get(event.type) ?? []) {
      if (actor.startsWith(`${output.component.process}/`)) this.#seen.add(output)
    }
  }

  /** One sentence for each type of write of which no property could be checked. */
  reasons(metNeeds: ReadonlySet<Need>): ReadonlyArray<string> {
    return [...Map.groupBy([...this.#seen], ({ type }) => type)].flatMap(([type, outputs]) => {
      const lacking = outputs.map(({ property }) => needsOf(property).filter((need) => !metNeeds.has(need)))
      if (lacking.some((needs) => needs.length === 0)) return []
      const names = lacking[0]!.map((need) => (isSource(need) ? sources[need] : `committed ${need}`))
      return `the writes of ${outputs[0]!.component.name} (${type}) cannot be checked without ${names.join(", ")}`
    })
  }
}
