/** Finds the references between the objects of a rendering that lead nowhere. */
import type { ScriptObject } from "#model/events/steps.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { selects } from "#model/objects/label-selector.ts"
import { type Need, needsOf } from "#harness/manifests/application/needs.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"
import { referenceWarnings, rolloutServiceId } from "#harness/manifests/application/references.ts"
import { declaredIn } from "#harness/manifests/application/supplied.ts"
import { at, type Problem, warningAt } from "#harness/modes/manifests/values/problems.ts"
import { generatedWord } from "#harness/modes/manifests/values/typical-values.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { isDeployed } from "#harness/objects/tools.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

type Manifests = ReadonlyArray<Manifest>

interface Rendered {
  readonly objects: ReadonlyMap<string, ScriptObject>
  /** True for a name from the values, whose object is the user's to supply. */
  readonly isGiven: (name: string) => boolean
}

interface Reference {
  readonly from: RegExp
  readonly path: string
  /** The kind that is meant, unless the reference has a field `kind`. */
  readonly kind: string
  /** The fields of the reference that may have a port of the Service. */
  readonly ports?: ReadonlyArray<string>
}

const id = "values.reference"

const references: ReadonlyArray<Reference> = [
  {
    from: /^Ingress$/,
    path: "spec.rules.http.paths.backend.service",
    kind: "Service",
    ports: ["port.number", "port.name"]
  },
  { from: /^(?:HTTP|GRPC|TCP|TLS|UDP)Route$/, path: "spec.rules.backendRefs", kind: "Service", ports: ["port"] },
  { from: /WebhookConfiguration$/, path: "webhooks.clientConfig.service", kind: "Service", ports: ["port"] },
  { from: /^APIService$/, path: "spec.service", kind: "Service", ports: ["port"] },
  { from: /^(?:Cluster)?RoleBinding$/, path: "subjects", kind: "ServiceAccount" },
  { from: /^RoleBinding$/, path: "roleRef", kind: "Role" }
]

const portsOf = (service: ScriptObject): ReadonlyArray<unknown> =>
  ["spec.ports.port", "spec.ports.name"].flatMap((path) => valuesAt(service, path)).map(({ value }) => value)

const portIn = (value: unknown, { ports = [] }: Reference): unknown =>
  ports.flatMap((path) => valuesAt(value, path))[0]?.value

/** Why the reference leads nowhere. A chart that renders no object of the kind leaves them all to the user. */
const faultOf = (
  value: unknown,
  reference: Reference,
  home: string | undefined,
  rendered: Rendered
): string | undefined => {
  const {
    kind = reference.kind,
    name,
    namespace = home
  } = value as { kind?: string; name?: unknown; namespace?: string }
  if (kind !== reference.kind || typeof name !== "string" || name === "default" || !namespace) return undefined
  const subject = subjectOf({ kind, metadata: { name, namespace } })
  const target = rendered.objects.get(subject)
  if (target !== undefined) {
    const port = portIn(value, reference)
    const isMissing = port !== undefined && portsOf(target).length > 0 && !portsOf(target).includes(port)
    return isMissing ? `refers to port ${JSON.stringify(port)}, which ${subject} lacks` : undefined
  }
  const ofKind = [...rendered.objects.values()].filter((object) => object.kind === kind)
  const namesake = ofKind.find(({ metadata }) => metadata.name === name)
  if (namesake !== undefined) return `refers to ${subject}, but the chart renders ${subjectOf(namesake)}`
  const isOutside = rendered.isGiven(name) || !ofKind.some(({ metadata }) => metadata.namespace === namespace)
  return isOutside ? undefined : `refers to ${subject}, which the chart does not render`
}

const namedObjects = (manifest: Manifest, rendered: Rendered): ReadonlyArray<Problem> =>
  references
    .filter(({ from }) => from.test(manifest.object.kind))
    .flatMap((reference) =>
      valuesAt(manifest.object, reference.path).flatMap(({ field, value }) => {
        const text = faultOf(value, reference, manifest.object.metadata.namespace, rendered)
        return text === undefined ? [] : warningAt(manifest, { id, field, text, faulty: portIn(value, reference) })
      })
    )

/** A ServiceMonitor of the Prometheus operator finds a Service by its labels, and a port by its name. */
const monitoredPorts = (manifest: Manifest, { objects }: Rendered): ReadonlyArray<Problem> => {
  const { object } = manifest
  const services = [...objects.values()].filter(({ kind }) => kind === "Service")
  const selector = fieldOf(object, "spec.selector") as Parameters<typeof selects>[0]
  if (object.kind !== "ServiceMonitor" || services.length === 0 || !selector) return []
  if (JSON.stringify(selector).includes(generatedWord)) return []
  const selected = services.filter((service) => selects(selector, Object(fieldOf(service, "metadata.labels"))))
  if (selected.length === 0) {
    return [warningAt(manifest, { id, field: "spec.selector", text: "selects no Service of the chart" })]
  }
  return valuesAt(object, "spec.endpoints.port")
    .filter(({ value }) => !String(value).includes(generatedWord) && !selected.flatMap(portsOf).includes(value))
    .map(({ field, value }) =>
      warningAt(manifest, { id, field, text: `scrapes the port ${String(value)}, which its Services lack` })
    )
}

const lackingKeys = (manifest: Manifest, need: Need, source: ScriptObject): ReadonlyArray<Problem> => {
  const present = ["data", "stringData", "binaryData"].flatMap((field) => Object.keys(Object(source[field])))
  const key = need.keys.find((one) => !present.includes(one))
  // Something else fills an empty one.
  if (key === undefined || present.length === 0) return []
  const text = `reads the key ${key}, which ${subjectOf(source)} lacks`
  return [warningAt(manifest, { id, field: need.field, text })]
}

/** An unused object of the kind suggests a wrong name. */
const absentObject = (manifest: Manifest, need: Need, objects: ReadonlyArray<ScriptObject>): Problem => {
  const usedText = JSON.stringify(objects.map((object) => (isDefinition(object) ? 0 : { ...object, metadata: 0 })))
  const unused = objects.find(
    ({ kind, metadata }) =>
      kind === need.kind &&
      !usedText.includes(JSON.stringify(metadata.name)) &&
      !metadata.name.startsWith(generatedWord)
  )
  const hint = unused === undefined ? "" : `; nothing uses ${subjectOf(unused)}`
  return {
    key: `${manifest.file} ${need.kind} ${need.field.replace(/\d+/g, "")}`,
    id: "values.complete",
    message: `${subjectOf(manifest.object)} needs ${subjectOf(need)}, which the chart does not render${hint}`,
    ...at(manifest, need.field),
    blame: unused ? "enabled" : "never"
  }
}

const neededObjects = (manifests: Manifests, { isGiven, objects }: Rendered): ReadonlyArray<Problem> => {
  const all = [...objects.values()]
  const declared = declaredIn(all, {})
  return manifests.flatMap((manifest) =>
    needsOf(manifest.object).flatMap((need) => {
      const source = objects.get(subjectOf(need))
      if (source !== undefined) return lackingKeys(manifest, need, source)
      return declared.has(subjectOf(need)) || isGiven(need.metadata.name) ? [] : absentObject(manifest, need, all)
    })
  )
}

/** Of the warnings of `check -f`. Those about ports are left out: a program may listen on one that is not declared. */
const unmatchedIds = ["manifest.autoscaler-target", "manifest.budget-selector", rolloutServiceId]

const unmatched = (manifests: Manifests): ReadonlyArray<Problem> => {
  const deployed = manifests.filter(({ object }) => isDeployed(object))
  const warnings = referenceWarnings(
    deployed.map(({ object }) => object),
    () => false
  ).filter((warning) => unmatchedIds.includes(warning.id))
  return warnings.map((warning) => {
    const manifest = deployed.findLast(({ object }) => subjectOf(object) === warning.subject)!
    const problem = warningAt(manifest, { id: warning.id, field: warning.field, text: "" })
    return { ...problem, message: `${warning.subject}: ${warning.message}` }
  })
}

/** `valuesText` is the JSON of all values. */
export const danglingReferences = (manifests: Manifests, valuesText: string): ReadonlyArray<Problem> => {
  const rendered: Rendered = {
    objects: new Map(manifests.map(({ object }) => [subjectOf(object), object])),
    isGiven: (name) => valuesText.includes(JSON.stringify(name))
  }
  return [
    ...neededObjects(manifests, rendered),
    ...manifests.flatMap((manifest) => [...namedObjects(manifest, rendered), ...monitoredPorts(manifest, rendered)]),
    ...unmatched(manifests)
  ]
}
