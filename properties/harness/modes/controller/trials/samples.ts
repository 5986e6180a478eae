/** Divides the manifests into the controller's installation and the sample objects that it acts on. */
import type { ScriptObject } from "#model/events/steps.ts"
import { builtInResourceOf, isDefinition } from "#model/kinds/catalogue.ts"
import { equal } from "#model/objects/equality.ts"
import { isRecord } from "#model/objects/record.ts"
import { needsOf } from "#harness/manifests/application/needs.ts"
import type { Application, Prepared } from "#harness/manifests/application/prepare.ts"
import { certManagerGroup, isStandIn } from "#harness/manifests/application/stand-in-definitions.ts"
import { contentOf, leavesOf } from "#harness/modes/controller/trials/intent.ts"
import { rootSlot } from "#harness/modes/controller/trials/sequences/fields.ts"
import { definitionOf, schemaOfObject } from "#harness/modes/controller/trials/sequences/schemas.ts"
import { completed } from "#harness/modes/controller/trials/sequences/values.ts"
import type { Shipped } from "#harness/modes/controller/trials/shipped/controller-workload.ts"
import { originOf } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

export interface Divided {
  /** Without the samples. */
  readonly application: Application
  readonly samples: ReadonlyArray<ScriptObject>
}

const installedKind = /^(ServiceAccount|APIService|ResourceQuota|LimitRange)$|(Role|Binding|Class|Configuration)$/

export const isCustomObject = ({ apiVersion, kind }: ScriptObject): boolean =>
  builtInResourceOf(apiVersion, kind) === undefined

/** True if the first object has the second one's name in its spec or its annotations. */
export const names = (object: ScriptObject, other: ScriptObject): boolean =>
  object !== other &&
  leavesOf([contentOf(object), (object.metadata as { annotations?: object }).annotations]).some(
    ({ value }) => value === other.metadata.name
  )

export const divide = ({ application, sources }: Prepared, shipped: Shipped | undefined): Divided => {
  const { objects } = application
  const pathOf = (object: ScriptObject): string | undefined => {
    const manifest = sources.get(subjectOf(object))
    return manifest && originOf(manifest)
  }
  const isOfOwnKind = (object: ScriptObject): boolean => {
    const definition = definitionOf(object, objects)
    const isIssued = shipped?.needsIssuer === true && object.apiVersion.startsWith(`${certManagerGroup}/`)
    return definition !== undefined && !isStandIn(definition) && !isIssued
  }
  const custom = objects.filter((object) => isCustomObject(object) && isOfOwnKind(object))
  const needed = new Set(shipped === undefined ? [] : needsOf(shipped.workload).map(subjectOf))
  const comesWithController = (object: ScriptObject): boolean => {
    if (shipped === undefined) return false
    const { namespace } = shipped.workload.metadata
    const isBeside = object.metadata.namespace === namespace && namespace !== "default"
    const hasOwnFile = pathOf(object) !== pathOf(shipped.workload)
    return !hasOwnFile || (isBeside && custom.length > 0) || (isBeside && object.kind === "Service")
  }
  const isSample = (object: ScriptObject): boolean => {
    if (custom.includes(object)) return true
    if (
      isCustomObject(object) ||
      installedKind.test(object.kind) ||
      object.kind.endsWith("AdmissionPolicy") ||
      isDefinition(object)
    )
      return false
    if (object === shipped?.workload || needed.has(subjectOf(object)) || pathOf(object) === undefined) return false
    if (object.kind === "Namespace") return !objects.some(({ metadata }) => metadata.namespace === object.metadata.name)
    return custom.some((other) => names(other, object) && object.kind !== "Service") || !comesWithController(object)
  }
  const samples = objects.filter(isSample)
  return {
    application: { ...application, objects: objects.filter((object) => !samples.includes(object)) },
    // An object is created after those that it may name.
    samples: samples.toSorted((a, b) => Number(custom.includes(a)) - Number(custom.includes(b)))
  }
}

/** A scaffolded sample has an empty spec, which the definition may not allow. */
export const withRequiredFields = (sample: ScriptObject, { objects }: Application): ScriptObject => {
  if (!isCustomObject(sample)) return sample
  const given = "spec" in sample && sample["spec"] === null ? { ...sample, spec: {} } : sample
  const root = rootSlot(given, schemaOfObject(given, objects))
  const required = [...new Set([...(root.schema.required ?? []), ...("spec" in given ? ["spec"] : [])])]
  const whole = completed({ ...root, schema: { ...root.schema, required } }) as ScriptObject
  return equal(whole, sample) ? sample : whole
}

/** "${IMAGE}", "$REGISTRY/web", "<image>" or "ko://…". Another invalid name may be right for a custom kind. */
const imagePlaceholder = /\$[{(A-Z]|<.+>|^ko:\/\//

const filledIn = (value: unknown, key = ""): unknown => {
  if (Array.isArray(value)) return value.map((item) => filledIn(item))
  if (isRecord(value))
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, filledIn(item, name)]))
  return /(^i|I)mage$/.test(key) && typeof value === "string" && imagePlaceholder.test(value)
    ? "example.com/image:1.0"
    : value
}

/** A sample often leaves its image to the reader or to a script. Returns the same object if it has no placeholder. */
export const withImages = (sample: ScriptObject): ScriptObject => {
  const whole = filledIn(sample) as ScriptObject
  return equal(whole, sample) ? sample : whole
}
