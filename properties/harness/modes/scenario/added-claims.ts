/** Keeps a scenario's own `only` from dropping the properties that its caller adds. */
import { identified, type Property } from "#properties/framework/property.ts"
import type { Scenario } from "#harness/scenario.ts"

const matches = (pattern: string, id: string): boolean =>
  pattern.endsWith("*") ? id.startsWith(pattern.slice(0, -1)) : id === pattern

/** An `only` that names one of them has chosen among them, and stays. */
export const withAddedClaims = (scenario: Scenario, added: ReadonlyArray<Property> = []): Scenario => {
  const { only = [] } = scenario.filter
  const ids = added.map((property) => identified(property).id)
  if (only.length === 0 || only.some((pattern) => ids.some((id) => matches(pattern, id)))) return scenario
  return { ...scenario, filter: { ...scenario.filter, only: [...only, ...ids] } }
}
