/** The defects that Kubernetes 1.36 has. Each is a file in known-defects/; property/known-defect.ts describes it. */
import * as registry from "#properties/known-defects/registry.ts"
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"

export const knownDefects: ReadonlyArray<KnownDefect> = Object.values(registry).toSorted((a, b) =>
  a.name < b.name ? -1 : 1
)

const byProperty = Map.groupBy(
  knownDefects.flatMap((defect) => defect.breaks.map((id) => ({ id, defect }))),
  ({ id }) => id
)

/** The defects that break the property with this id. */
export const defectsOf = (id: string): ReadonlyArray<KnownDefect> =>
  byProperty.get(id)?.map(({ defect }) => defect) ?? []
