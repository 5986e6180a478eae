/** The exemptions with their reasons, and the known defects of Kubernetes, as data. */
import { componentOfFile } from "#properties/harness/spec/components.ts"
import type { DefectSpec, ExemptionSpec } from "#properties/harness/spec/shape.ts"
import { sourceNotes } from "#properties/harness/spec/source-notes.ts"
import { knownDefects } from "#properties/known-defects.ts"
import type { Property } from "#properties/property.ts"

/** `components` has the names of all components. */
export const exemptionSpecs = (
  components: ReadonlyArray<string>,
  properties: ReadonlyArray<Property>
): ReadonlyArray<ExemptionSpec> => {
  const defined = sourceNotes().exemptions
  const declared = properties.flatMap(({ exemptions = [], id }) =>
    exemptions.map(({ name, reason = "" }) => ({ name, reason, component: id.split(".")[0]! }))
  )
  const places = [
    ...defined.flatMap(({ files, name, reason }) =>
      files.map((file) => ({ name, reason, component: componentOfFile(file, components) }))
    ),
    ...declared
  ]
  return [...new Set(places.map(({ name }) => name))].toSorted().map((name) => {
    const own = places.filter((place) => place.name === name)
    const reasons = new Set(own.map(({ reason }) => reason.replace(/\s+/g, " ")).filter((reason) => reason !== ""))
    return { name, reason: [...reasons].join(" "), components: [...new Set(own.map(({ component }) => component))] }
  })
}

export const defectSpecs = (): ReadonlyArray<DefectSpec> =>
  knownDefects.map(({ breaks, isSimulated, name, requires, says, scenario, source }) => ({
    name,
    says,
    requires,
    source,
    scenario,
    isSimulated,
    breaks
  }))
