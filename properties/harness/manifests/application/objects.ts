/** Reads the few fields of manifests that the planning of runs needs. */
import type { ScriptObject, Step, Target } from "#model/events/steps.ts"
import { builtInResourceOf } from "#model/kinds/catalogue.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { hookOf, isHook } from "#harness/objects/tools.ts"
import type { Topology } from "#harness/generate/run-input.ts"

export interface PodTemplate {
  readonly metadata?: {
    readonly labels?: Readonly<Record<string, string>>
    readonly annotations?: Readonly<Record<string, string>>
  }
  readonly spec?: GivenPodSpec
}

const templatePaths = new Map<string | undefined, string>([
  ["pods", ""],
  ["cronjobs", "spec.jobTemplate.spec.template"],
  ...["deployments", "replicasets", "replicationcontrollers", "statefulsets", "daemonsets", "jobs"].map(
    (one) => [one, "spec.template"] as const
  )
])

export const resourceOf = ({ apiVersion, kind }: ScriptObject): string | undefined =>
  builtInResourceOf(apiVersion, kind)

/** The pod template of an object that runs pods, and its path. */
export const templateOf = (
  object: ScriptObject
): { readonly template: PodTemplate; readonly path: string } | undefined => {
  const path = templatePaths.get(resourceOf(object))
  return path === undefined
    ? undefined
    : { path, template: (path === "" ? object : (fieldOf(object, path) ?? {})) as {} }
}

export const numberAt = (object: unknown, path: string, fallback: number): number => {
  const value = fieldOf(object, path)
  return typeof value === "number" ? value : fallback
}

/** For an object of a built-in kind. */
export const targetOf = (object: ScriptObject): Target => ({
  resource: resourceOf(object)!,
  kind: object.kind,
  namespace: object.metadata.namespace ?? "",
  name: object.metadata.name
})

export const autoscalerOf = (
  { kind, metadata }: ScriptObject,
  all: ReadonlyArray<ScriptObject>
): ScriptObject | undefined =>
  all.find(
    (one) =>
      one.kind === "HorizontalPodAutoscaler" &&
      one.metadata.namespace === metadata.namespace &&
      fieldOf(one, "spec.scaleTargetRef.kind") === kind &&
      fieldOf(one, "spec.scaleTargetRef.name") === metadata.name
  )

/** The workloads that `kubectl rollout restart` accepts. */
export const rollable = (all: ReadonlyArray<ScriptObject>): ReadonlyArray<ScriptObject> =>
  all.filter(
    (one) =>
      ["deployments", "statefulsets", "daemonsets"].includes(resourceOf(one) ?? "") &&
      fieldOf(one, "spec.paused") !== true &&
      !isHook(one)
  )

/** The CronJobs that exist after the deployment. A hook may be gone by then. */
export const triggerable = (all: ReadonlyArray<ScriptObject>): ReadonlyArray<ScriptObject> =>
  all.filter((object) => resourceOf(object) === "cronjobs" && hookOf(object)?.isDeletedOnSuccess !== true)

/** Reads objects that are not validated yet. If one is malformed, the API server will say so in its own words. */
export const unlessMalformed = <A>(read: () => A, fallback: A): A => {
  try {
    return read()
  } catch (error) {
    if (error instanceof TypeError) return fallback
    throw error
  }
}

/** The objects of the snapshot from which a cluster starts, if it does. */
export const restoredIn = ({ snapshot }: Topology): ReadonlyArray<ScriptObject> =>
  (snapshot?.objects ?? []) as unknown as ReadonlyArray<ScriptObject>

const requestsOf = (step: Step): ReadonlyArray<{ readonly resource: string }> => {
  if (step.type === "request") return [step.request]
  const actions = step.type === "kubectl" ? (step.recording?.actions ?? []) : []
  return actions.flatMap((action) => ("request" in action ? [action.request] : []))
}

/** True if these objects, or those that the steps apply, include a Secret. Files that copy them must be private. */
export const hasSecret = (objects: ReadonlyArray<ScriptObject>, steps: ReadonlyArray<Step> = []): boolean =>
  [...objects, ...steps.flatMap((step) => (step.type === "apply" ? (step.objects ?? []) : []))].some(
    (one) => resourceOf(one) === "secrets"
  ) || steps.flatMap(requestsOf).some(({ resource }) => resource === "secrets")

export interface FieldValue {
  readonly value: unknown
  /** As the API server names it: "spec.containers[0].image". */
  readonly field: string
}

/** The values at a path of keys joined by dots. A list stands for its items. `field` is the path of `value` itself. */
export const valuesAt = (value: unknown, path: string, field = ""): ReadonlyArray<FieldValue> => {
  if (value === undefined || value === null) return []
  if (Array.isArray(value)) return value.flatMap((item, index) => valuesAt(item, path, `${field}[${index}]`))
  const [key, ...rest] = path.split(".").filter((part) => part !== "")
  if (key === undefined) return [{ value, field }]
  return valuesAt(fieldOf(value, key), rest.join("."), field === "" ? key : `${field}.${key}`)
}
