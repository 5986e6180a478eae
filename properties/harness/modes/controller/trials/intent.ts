/** The objects that the user has asked for so far. Two histories with the same intent must end alike. */
import { patchObject } from "#impl/api-server/patch.ts"
import { mergePatch } from "#impl/api-server/merge-patch.ts"
import { applyJsonPatch } from "#impl/api-server/json-patch.ts"
import { schemaAt } from "#impl/api-server/schema-tree.ts"
import type { ScriptObject, Step, StepOf, Target } from "#model/events/steps.ts"
import { builtInKind, builtInResourceOf } from "#model/kinds/catalogue.ts"
import { equal } from "#model/objects/equality.ts"
import { isRecord } from "#model/objects/record.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { threeWayPatch } from "#harness/run/script/three-way-patch.ts"

/** By subject, such as "Database default/orders". An object is undefined after a change that is not followed here. */
export type Intent = ReadonlyMap<string, ScriptObject | undefined>

export const subjectOfTarget = (target: Target): string => subjectOf({ kind: target.kind, metadata: target })

/** What the user asks for in an object. Not every kind keeps that under `spec`. */
export const contentOf = (object: ScriptObject | undefined): object => {
  if (object === undefined) return {}
  const { apiVersion, kind, metadata: _metadata, status: _status, ...content } = object
  if (builtInResourceOf(apiVersion, kind) === undefined) return content
  return "spec" in content ? { spec: content["spec"] } : {}
}

export const intentOf = (objects: ReadonlyArray<ScriptObject>): Intent =>
  new Map(objects.map((object) => [subjectOf(object), object]))

export const objectsOf = (intent: Intent): ReadonlyArray<ScriptObject> =>
  [...intent.values()].filter((object) => object !== undefined)

export const isComplete = (intent: Intent): boolean => objectsOf(intent).length === intent.size

const patched = (object: ScriptObject, { patch, patchType, target }: StepOf<"patch">): unknown => {
  const kind = builtInKind(target.resource)
  if (patchType === "json") return applyJsonPatch(object, patch as ReadonlyArray<unknown>)
  if (patchType === "merge" || kind === undefined) return mergePatch(object, patch)
  const result = patchObject(kind, object, patch, "strategic")
  return result.type === "patched" ? result.object : undefined
}

const changed = (object: ScriptObject | undefined, step: Step): ScriptObject | undefined => {
  if (object === undefined) return undefined
  if (step.type === "patch") return patched(object, step) as ScriptObject | undefined
  const isLastingScale = step.type === "scale" && step.for_ms === undefined && builtInKind(step.target.resource)
  return isLastingScale ? (mergePatch(object, { spec: { replicas: step.replicas } }) as ScriptObject) : undefined
}

/** `initial` are the objects that an `apply` step without objects applies again. */
export const intentAfter = (intent: Intent, step: Step, initial: ReadonlyArray<ScriptObject>): Intent => {
  switch (step.type) {
    case "apply":
      return new Map([...(step.prune === true ? [] : intent), ...intentOf(step.objects ?? initial)])
    case "delete": {
      const { kind, name } = step.target
      const isInside = (object?: ScriptObject): boolean => kind === "Namespace" && object?.metadata.namespace === name
      const target = subjectOfTarget(step.target)
      return new Map([...intent].filter(([subject, object]) => subject !== target && !isInside(object)))
    }
    case "patch":
    case "scale":
    case "setImage":
    case "restart": {
      const subject = subjectOfTarget(step.target)
      return intent.has(subject) ? new Map([...intent, [subject, changed(intent.get(subject), step)]]) : intent
    }
    default:
      return intent
  }
}

const sorted = (_key: string, value: unknown): unknown =>
  isRecord(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value

/** Equal for equal intents. */
export const keyOfIntent = (intent: Intent): string => JSON.stringify(Object.fromEntries(intent), sorted)

/** The subjects that were created, edited or deleted. */
export const touchedBetween = (earlier: Intent, later: Intent): ReadonlyArray<string> =>
  [...new Set([...earlier.keys(), ...later.keys()])].filter(
    (subject) => earlier.has(subject) !== later.has(subject) || !equal(earlier.get(subject), later.get(subject))
  )

const onlyChanges = (patch: unknown, earlier: unknown): unknown => {
  if (!isRecord(patch) || !isRecord(earlier)) return patch
  const changed = Object.entries(patch).filter(([key, value]) => JSON.stringify(value) !== JSON.stringify(earlier[key]))
  const fields = changed.map(([key, value]) => [key, onlyChanges(value, earlier[key])] as const)
  const isEmpty = ([key, value]: (typeof fields)[number]): boolean =>
    isRecord(value) && Object.keys(value).length === 0 && isRecord(earlier[key])
  return Object.fromEntries(fields.filter((field) => !isEmpty(field)))
}

/** The patch that `kubectl apply` would send, without what stays the same. */
export const changesFrom = (earlier: ScriptObject, later: ScriptObject): object => {
  const schema = schemaAt(builtInKind(builtInResourceOf(later.apiVersion, later.kind) ?? "")?.schema ?? "")
  return onlyChanges(threeWayPatch(earlier, later, schema), earlier) as object
}

export interface Leaf {
  /** Without list indexes, as "spec.ports[].name". */
  readonly path: string
  readonly value: string | number | boolean
}

export const leavesOf = (value: unknown, path = ""): ReadonlyArray<Leaf> => {
  if (value === undefined || value === null) return []
  if (Array.isArray(value)) return value.flatMap((item) => leavesOf(item, `${path}[]`))
  if (!isRecord(value)) return [{ path, value: value as Leaf["value"] }]
  return Object.entries(value).flatMap(([key, item]) => leavesOf(item, path === "" ? key : `${path}.${key}`))
}

/** The leaves of the first object that the second lacks. */
export const leavesOnlyIn = (object: unknown, other: unknown): ReadonlyArray<Leaf> => {
  const others = new Set(leavesOf(other).map((leaf) => JSON.stringify(leaf)))
  return leavesOf(object).filter((leaf) => !others.has(JSON.stringify(leaf)))
}
