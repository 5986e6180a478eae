/** What can be wrong with a rendering, and whether the values that cause it leave the chart to blame. */
import { join } from "node:path"
import type { HelmFailure } from "#harness/modes/manifests/values/helm-failure.ts"
import {
  type Combination,
  isEmpty,
  type Setting,
  type Trust,
  turnsOff,
  valueAt
} from "#harness/modes/manifests/values/setting.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import type { SourceLine } from "#harness/report/report.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

export const valueClaims = {
  "values.renders": "the chart renders with any values that it does not refuse itself",
  "values.accepted": "the API server accepts every object that the chart renders",
  "values.complete": "the chart renders the objects that its pods need, unless the values leave them to the user"
} as const

export interface Problem {
  /** Problems with the same key are one finding. */
  readonly key: string
  readonly id: string
  readonly message: string
  readonly subject?: string | undefined
  readonly field?: string | undefined
  readonly source?: SourceLine | undefined
  /**
   * When it is a violation. Otherwise it is a warning, because the generated values may be the mistake.
   * - always, unless a mapping may be incomplete or a value may have the wrong type.
   * - chosen: if each value is a choice that the chart offers.
   * - enabled: if each is such a choice, and none turns something off.
   * - default: if it needs no generated value.
   * - never.
   */
  readonly blame: "always" | "chosen" | "enabled" | "default" | "never"
  /** The rendered value that it is about. */
  readonly faulty?: unknown
  /** True if the API server refused the field's name, and not its value. */
  readonly isUnknownField?: boolean
  /** Present if Helm failed. */
  readonly failure?: HelmFailure
  /** The sentence of a property of the simulation, which found it. */
  readonly simulated?: string
}

export interface Found {
  readonly problem: Problem
  /** No one of these can be left out, unless the check was interrupted. */
  readonly smallest: Combination
  readonly isViolation: boolean
}

export const at = (manifest: Manifest, field?: string): Pick<Problem, "field" | "source" | "subject"> => ({
  subject: subjectOf(manifest.object),
  field,
  source: { file: manifest.file, line: field === undefined ? manifest.line : manifest.lineOf(field) }
})

/** `text` follows the name of the object. */
export const warningAt = (
  manifest: Manifest,
  { faulty, field, id, text }: Pick<Problem, "faulty" | "field" | "id"> & { readonly text: string }
): Problem => ({
  key: `${manifest.file} ${id} ${field?.replace(/\d+/g, "")}`,
  id,
  message: `${subjectOf(manifest.object)} ${text}`,
  ...at(manifest, field),
  faulty,
  blame: "never"
})

export const failureProblem = (chart: string, failure: HelmFailure): Problem => ({
  key: failure.key,
  id: "values.renders",
  message: failure.message,
  source: { file: join(chart, failure.file ?? "Chart.yaml"), line: failure.line ?? 1 },
  blame: failure.cause === "null argument" ? "never" : "always",
  failure
})

/** Each value inside a value, with the keys that lead to it. */
const partsOf = (value: unknown, path = ""): ReadonlyArray<{ readonly path: string; readonly part: unknown }> => {
  const own = { path, part: value }
  if (Array.isArray(value)) return [own, ...value.flatMap((item) => partsOf(item, path))]
  if (typeof value !== "object" || value === null) return [own]
  return [own, ...Object.entries(value).flatMap(([key, child]) => partsOf(child, `${path}.${key}`))]
}

/** True if the unknown field, with its parent, is inside the setting. An example may be for an older API. */
const hasUnknownField = ({ value }: Setting, { field = "", isUnknownField }: Problem): boolean => {
  const ending = field
    .replace(/\[\d+\]/g, "")
    .split(".")
    .slice(-2)
  return isUnknownField === true && partsOf(value).some(({ path }) => path.endsWith(`.${ending.join(".")}`))
}

/** True if the chart crashed or wrote a malformed object, and would not with a value of the proper form. */
const mayBeMalformed = (setting: Setting, problem: Problem, defaults: unknown): boolean => {
  const { path, trust, value } = setting
  const { failure, field } = problem
  const isScalar = typeof value !== "object"
  // One field of a mapping that the defaults leave to the user may lack its neighbours.
  if (failure !== undefined && isEmpty(valueAt(defaults, path.slice(0, -1)))) return true
  if (trust === "choice" || (failure?.cause === "absent parent" && isScalar)) return false
  // A field is unknown whatever its value is, unless the value gave it its name.
  if (isScalar && problem.isUnknownField === true) return field?.includes(String(value)) !== false
  if (trust === "derived" || hasUnknownField(setting, problem)) return true
  if (failure !== undefined) return failure.cause === "wrong type"
  // Only the key's name, or a comment, gives the type of such a scalar.
  return isScalar && typeof value !== typeof valueAt(defaults, path)
}

export const isViolation = (problem: Problem, smallest: Combination, defaults: unknown): boolean => {
  const { blame } = problem
  if (blame === "always") return !smallest.some((setting) => mayBeMalformed(setting, problem, defaults))
  if (blame === "default") return smallest.length === 0
  const isChosen = smallest.every(({ trust }) => trust === "choice")
  return isChosen && (blame === "chosen" || (blame === "enabled" && !smallest.some(turnsOff)))
}

/** True if the setting gives only the name, or only the key, of a reference to a key of a Secret or a ConfigMap. */
const isHalfReference = ({ path }: Setting, smallest: Combination): boolean => {
  const parent = path.slice(0, -1).join(".")
  return (
    parent.endsWith("KeyRef") && smallest.filter((other) => other.path.slice(0, -1).join(".") === parent).length === 1
  )
}

/**
 * True if the values are to blame: the chart refuses them, one is a guess or has the wrong type, one is at fault as it
 * was given, or they leave an object to the user.
 */
export const isExpected = (problem: Problem, smallest: Combination): boolean => {
  const { failure, faulty, id, isUnknownField } = problem
  const has = (trust: Trust): boolean => smallest.some((setting) => setting.trust === trust)
  const hasFaulty = ({ value }: Setting): boolean =>
    typeof faulty !== "object" && partsOf(value).some(({ part }) => part === faulty)
  if (failure?.type === "refused" || has("guess")) return true
  if (failure?.cause === "null argument" && smallest.some((setting) => isHalfReference(setting, smallest))) return true
  if (failure !== undefined) return failure.cause === "wrong type" && has("derived")
  if (id === "values.complete") return smallest.some(turnsOff) || has("derived")
  if (id === "values.security-context") return smallest.some(({ path }) => /securityContext/i.test(path.join()))
  if (id.startsWith("manifest.") && smallest.some(turnsOff)) return true
  if (id === "values.reference") return smallest.some((setting) => turnsOff(setting) || hasFaulty(setting))
  if (id !== "values.accepted" || isUnknownField === true) return false
  return smallest.some((setting) => setting.trust !== "choice" && hasFaulty(setting))
}
