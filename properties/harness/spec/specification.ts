/** Collects the specification from the model, the properties, the source's comments and the manual. */
import { charts as machines } from "#model/cluster.ts"
import { invariants } from "#model/invariants.ts"
import { properties as allProperties } from "#properties/kubernetes/all.ts"
import { version } from "#harness/package-files.ts"
import { chartSpec } from "#harness/spec/charts.ts"
import { commandOf, componentOfFile, listedComponents } from "#harness/spec/components.ts"
import { deciders, decisionSpec } from "#harness/spec/decisions.ts"
import { eventSpecs } from "#harness/spec/events.ts"
import { defectSpecs, exemptionSpecs } from "#harness/spec/exemptions.ts"
import { guideOf } from "#harness/spec/guides.ts"
import { componentOfPrograms, limitsOfPrograms } from "#harness/spec/programs.ts"
import type { InvariantSpec, LimitSpec, PropertySpec, Specification } from "#harness/spec/shape.ts"
import { headerOf, limitId, type SourceNotes, sourceNotes } from "#harness/spec/source-notes.ts"
import { serverSuiteSpecs } from "#harness/spec/server-suites.ts"
import { stepsSpecs } from "#harness/spec/steps.ts"
import { suiteSpecs } from "#harness/spec/suites.ts"
import { specifiedName } from "#model/controllers/names.ts"
import type { KnownDefect } from "#properties/framework/property/known-defect.ts"
import { defectsOf, knownDefects } from "#properties/known-defects.ts"
import type { Property } from "#properties/framework/property.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { isSource, needsOf, prefixesOf, sources } from "#properties/framework/required-events.ts"
import { fieldSpecs } from "#harness/spec/fields.ts"

const units: ReadonlyArray<readonly [RegExp, string]> = [
  [/_per_s(_|$)/, "per second"],
  [/_us(_|$)/, "µs"],
  [/_ms(_|$)/, "ms"],
  [/_s(_|$)/, "s"],
  [/_bytes(_|$)/, "bytes"]
]

const limitSpec = (limit: SourceNotes["limits"][number]): LimitSpec => {
  const { doc, file, name, note, value } = limit
  return {
    id: limitId(limit),
    name,
    value,
    unit: units.find(([suffix]) => suffix.test(name))?.[1] ?? "",
    description: doc,
    source: note === "" ? (/(ASSUMED|Source:).*/.exec(doc)?.[0] ?? "") : note,
    isAssumed: `${doc} ${note}`.includes("ASSUMED"),
    file
  }
}

const deadlineOf = (property: Property): Pick<PropertySpec, "deadline" | "deadline_ms"> => {
  const { afterRecovery, deadline_ms: running_ms, within } = property
  if (typeof within === "string") return { deadline: within.replace(/\s+/g, " ") }
  if ((running_ms ?? within) === undefined) return {}
  const deadline_ms = Math.ceil(running_ms ?? within!)
  const restarted = afterRecovery ? "from the recovery after the faults" : "from the end of the faults"
  const counted = running_ms === undefined ? restarted : "on a running clock"
  return { deadline: `${deadline_ms} ms, counted ${counted}`, deadline_ms }
}

const propertySpec = (property: Property): PropertySpec => ({
  id: property.id,
  component: property.id.split(".")[0]!,
  says: property.says,
  kind: property.kind,
  invariants: property.invariants,
  subscribesTo: property.hears ?? [],
  needs: needsOf(property).map((name) =>
    isSource(name)
      ? { name, description: sources[name], events: prefixesOf(name) }
      : { name, description: `committed ${name}`, events: [] }
  ),
  exemptions: [...(property.exemptions ?? []), ...defectsOf(property.id)].map(({ atMost_ms, name }) => ({
    name,
    ...(atMost_ms !== undefined && { atMost_ms })
  })),
  aliases: property.aliases ?? [],
  isSimulatorOnly: property.isOurs === true,
  isJudgeOnly: recordedOnly.includes(property),
  ...deadlineOf(property)
})

const invariantSpecs = (properties: ReadonlyArray<PropertySpec>): ReadonlyArray<InvariantSpec> =>
  Object.entries(invariants).map(([key, invariant]) => ({
    number: Number(key),
    ...invariant,
    properties: properties.filter((one) => one.invariants.includes(Number(key))).map(({ id }) => id)
  }))

/** A defect that only a case's outcome shows breaks no component's property, so it belongs to those that have it. */
const concerns = ({ breaks, components = [] }: KnownDefect, component: string): boolean =>
  breaks.every((id) => id.startsWith("case."))
    ? components.map(specifiedName).includes(component)
    : breaks.some((id) => id.startsWith(`${component}.`))

export const specification = (): Specification => {
  const notes = sourceNotes()
  const listed = listedComponents()
  const names = listed.map(({ name }) => name)
  const charts = Object.entries(machines).map(([name, machine]) =>
    chartSpec(name, machine, listed.find((one) => name.startsWith(`${one.name}.`))!.file)
  )
  const events = eventSpecs(charts)
  const limits = notes.limits.map(limitSpec)
  const limitUsers = notes.limits.map(({ file, name, users }) =>
    limitsOfPrograms.includes(name) ? [componentOfPrograms] : [file, ...users].map((one) => componentOfFile(one, names))
  )
  const properties = [...allProperties, ...recordedOnly].map(propertySpec)
  const allDeviations = sourceNotes().deviations
  const limitsOf = (component: string): ReadonlyArray<LimitSpec> =>
    limits.filter((_, i) => limitUsers[i]!.includes(component))
  const isUnique = ({ name }: LimitSpec): boolean => limits.filter((other) => other.name === name).length === 1
  const unambiguous = limits.filter(isUnique)
  const decisions = deciders().map((one) => decisionSpec(one, (component) => [...limitsOf(component), ...unambiguous]))
  const exemptions = exemptionSpecs(names, [...allProperties, ...recordedOnly])
  const defects = defectSpecs()
  const components = listed.map((component) => {
    const isOwn = (one: { readonly component: string }): boolean => one.component === component.name
    const ownCharts = charts.filter(isOwn).map(({ name }) => name)
    const ownDecisions = decisions.filter(isOwn)
    const ownLimits = [
      ...limitsOf(component.name).map(({ id }) => id),
      ...ownDecisions.flatMap((one) => Object.keys(one.limits))
    ]
    return {
      ...component,
      guide: guideOf(component.name),
      command: commandOf(component.name),
      header: headerOf(notes.headers[component.file]!),
      decisions: ownDecisions.map(({ name }) => name),
      charts: ownCharts,
      events: events
        .filter((event) => isOwn(event) || event.charts.some((chart) => ownCharts.includes(chart)))
        .map(({ type }) => type),
      limits: [...new Set(ownLimits)],
      properties: properties.filter(isOwn).map(({ id }) => id),
      invariants: [...new Set(properties.filter(isOwn).flatMap((one) => one.invariants))].toSorted((a, b) => a - b),
      exemptions: [...new Set(exemptions.flatMap((one) => (one.components.includes(component.name) ? one.name : [])))],
      defects: knownDefects.filter((defect) => concerns(defect, component.name)).map(({ name }) => name),
      deviations: allDeviations.filter(({ file }) => componentOfFile(file, names) === component.name)
    }
  })
  const suites = suiteSpecs()
  const serverSuites = serverSuiteSpecs()
  const serverCases = Object.values(serverSuites).flatMap(({ cases }) => cases)
  return {
    version,
    components,
    steps: stepsSpecs(decisions, [...Object.values(suites).flat(), ...serverCases]),
    decisions,
    charts,
    events,
    limits,
    properties,
    invariants: invariantSpecs(properties),
    exemptions,
    defects,
    fields: fieldSpecs(),
    suites,
    serverSuites
  }
}
