/** The annotations with which Plimsoll tells a run how to deploy an object. Traces and scenarios store them. */
import type { ScriptObject } from "#model/events/steps.ts"

export type Annotated = Pick<ScriptObject, "metadata">
type Annotations = Readonly<Record<string, string>>

export const annotationsOf = ({ metadata }: Annotated): Readonly<Record<string, unknown>> =>
  (metadata as { readonly annotations?: Record<string, unknown> }).annotations ?? {}

/** The items of an annotation that is a list. */
export const wordsOf = (object: Annotated, key: string): ReadonlyArray<string> =>
  String(annotationsOf(object)[key] ?? "").match(/[^\s,]+/g) ?? []

export const withAnnotations = <Item extends Annotated>(object: Item, added: Annotations): Item => ({
  ...object,
  metadata: { ...object.metadata, annotations: { ...annotationsOf(object), ...added } }
})

/** Marks an object that exists before the first hook runs. */
export const preexistingKey = "plimsoll/preexisting"

export const isPreexisting = (object: Annotated): boolean => annotationsOf(object)[preexistingKey] === "true"

/** Marks a PVC that may be bound in a real cluster, although no simulated pod uses it. */
export const mayBindKey = "plimsoll/may-bind"

export const mayBind = (claim: Annotated): boolean => annotationsOf(claim)[mayBindKey] === "true"

/** Gives an object of a GitOps repository its place in the order. */
export const releaseKey = "plimsoll/release"

export interface ReleaseOrder {
  /** "HelmRelease shop/web". */
  readonly name: string
  /** The releases that must be deployed before. */
  readonly after: ReadonlyArray<string>
  /** True if another release waits for this one. */
  readonly isAwaited: boolean
}

export const releaseAnnotation = ({ after, isAwaited, name }: ReleaseOrder): Annotations => ({
  [releaseKey]: [name, isAwaited ? "waits" : "", ...after].join(",")
})

export const releaseOf = (object: Annotated): ReleaseOrder | undefined => {
  const text = annotationsOf(object)[releaseKey]
  if (typeof text !== "string") return undefined
  const [name = "", waits, ...after] = text.split(",")
  return { name, after, isAwaited: waits === "waits" }
}

/** On a custom object: the release that has its CRD, and that is deployed only after the object's own. */
export const lateDefinitionKey = "plimsoll/defined-later-by"

export type Operation = "install" | "upgrade"
export type ToolName = "kubectl" | "Helm" | "Argo CD" | "Flux"

/** What the declaration of a release says about the deployment of one of its objects. */
export interface ToolSettings {
  readonly tool: ToolName
  /** Absent for the tool's own default. */
  readonly method?: "server-side" | "replace" | "if-absent" | undefined
  /** A server-side apply fails if another manager has changed one of its fields. */
  readonly respectsManagers?: boolean | undefined
  /** An object whose change is refused is deleted and created again. */
  readonly forces?: boolean | undefined
  /** An object whose manifest has not changed is left alone. */
  readonly skipsUnchanged?: boolean | undefined
  /** JSON pointers to the fields that keep their live values. */
  readonly ignoredPaths?: ReadonlyArray<string> | undefined
  /** The operations that end only when the object is healthy. */
  readonly waitsIn?: ReadonlyArray<Operation> | undefined
  readonly skipsHooksIn?: ReadonlyArray<Operation> | undefined
  /** An unknown field does not keep the object from being applied. */
  readonly skipsValidation?: boolean | undefined
  /** If the release no longer has the object, it is deleted only after all waves are healthy. */
  readonly prunesLast?: boolean | undefined
  /** The object stays if the release no longer has it. */
  readonly isNeverPruned?: boolean | undefined
  /** The object stays if the whole release is removed. */
  readonly outlivesRelease?: boolean | undefined
}

export const settingsKey = "plimsoll/deployed-by"

/** Undefined for an object of no release. */
export const settingsOf = (object: Annotated): ToolSettings | undefined => {
  const text = annotationsOf(object)[settingsKey]
  if (typeof text !== "string") return undefined
  try {
    return JSON.parse(text) as ToolSettings
  } catch {
    return undefined
  }
}

/** The settings that the object already has win. */
export const withSettings = <Item extends Annotated>(object: Item, settings: ToolSettings): Item => {
  const isSet = (value: unknown): boolean => (Array.isArray(value) ? value.length > 0 : Boolean(value))
  const entries = Object.entries({ ...settings, ...settingsOf(object) }).filter(([, value]) => isSet(value))
  return withAnnotations(object, { [settingsKey]: JSON.stringify(Object.fromEntries(entries)) })
}

/** The object as its tool would send it. */
export const withoutMarks = <Item extends Annotated>(object: Item): Item => {
  const { [releaseKey]: _order, [settingsKey]: _settings, ...annotations } = annotationsOf(object)
  return { ...object, metadata: { ...object.metadata, annotations } }
}

/** The annotation of the object that stands for a release that was not rendered: its namespaces, or "*". */
export const unrenderedKey = "plimsoll/unrendered"

export const unrenderedNamespaces = (object: Annotated): ReadonlyArray<string> => wordsOf(object, unrenderedKey)
