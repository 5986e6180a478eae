/** The exemptions with their reasons, and the known defects of Kubernetes, as data. */
import { componentOfFile } from "#harness/spec/components.ts"
import type { DefectSpec, ExemptionSpec } from "#harness/spec/shape.ts"
import { sourceNotes } from "#harness/spec/source-notes.ts"
import { knownDefects } from "#properties/known-defects.ts"
import type { Property } from "#properties/framework/property.ts"

/** A component that uses an exemption. `reason` is empty if that place of the source gives none. */
interface Use {
  readonly name: string
  readonly reason: string
  readonly component: string
}

/** A file uses each exemption that it defines or imports. The build has found those, with their comments. */
const usesInSource = (components: ReadonlyArray<string>): ReadonlyArray<Use> =>
  sourceNotes().exemptions.flatMap(({ files, name, reason }) =>
    files.map((file) => ({ name, reason, component: componentOfFile(file, components) }))
  )

/** A property can also list exemptions in its declaration. Its id begins with its component. */
const usesInDeclarations = (properties: ReadonlyArray<Property>): ReadonlyArray<Use> =>
  properties.flatMap(({ exemptions = [], id }) =>
    exemptions.map(({ name, reason = "" }) => ({ name, reason, component: id.split(".")[0]! }))
  )

/** One entry for each name and reason. `components` has the names of all components. */
export const exemptionSpecs = (
  components: ReadonlyArray<string>,
  properties: ReadonlyArray<Property>
): ReadonlyArray<ExemptionSpec> => {
  const uses = [...usesInSource(components), ...usesInDeclarations(properties)]
  // The source often states a reason only once, so a use without one takes that of another use of the name.
  const reasonOf = ({ name, reason }: Use): string =>
    (reason || uses.find((other) => other.name === name && other.reason !== "")?.reason || "").replace(/\s+/g, " ")
  const byReason = Map.groupBy(uses, (use) => `${use.name} ${reasonOf(use)}`)
  return [...byReason.keys()].toSorted().map((key) => {
    const own = byReason.get(key)!
    const users = new Set(own.map(({ component }) => component))
    const { name } = own[0]!
    const aliasOf = sourceNotes().exemptions.find((one) => one.name === name)?.aliasOf
    return { name, ...(aliasOf !== undefined && { aliasOf }), reason: reasonOf(own[0]!), components: [...users] }
  })
}

export const defectSpecs = (): ReadonlyArray<DefectSpec> =>
  knownDefects.map(({ breaks, fixedIn, isSimulated, name, requires, says, scenario, since, source }) => ({
    name,
    says,
    requires,
    source,
    scenario,
    isSimulated,
    ...(since !== undefined && { since }),
    ...(fixedIn !== undefined && { fixedIn }),
    breaks
  }))
