/**
 * Other ways to write the same object. A component must treat both forms alike, but has separate code for each, and
 * the generators write only the common one.
 */
import { containerOf } from "#model/objects/programs.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { defined } from "#harness/generate/numbers.ts"

type Fields = Readonly<Record<string, unknown>>
/** Rewrites one part of an object, and returns any other part as it is. */
type Form = (part: Fields) => Fields

/** The other generated containers of a pod use lower ports. */
const sidecar = { name: "helper", ...containerOf({ kind: "server", ports: [8090] }), restartPolicy: "Always" }

/** A sidecar declares the ports and the resources of a pod's first container. */
const inSidecar: Form = (spec) => {
  const [first, ...others] = Array.isArray(spec["containers"]) ? (spec["containers"] as ReadonlyArray<Fields>) : []
  const { ports, resources, ...main } = first ?? {}
  if ((ports ?? resources) === undefined || "initContainers" in spec) return spec
  return { ...spec, containers: [main, ...others], initContainers: [{ ...sidecar, ...defined({ ports, resources }) }] }
}

const isIn = ([key, value]: readonly [string, unknown]): Fields => ({ key, operator: "In", values: [value] })

/** A selector has expressions instead of labels. */
const asExpressions: Form = (selector) => {
  const { matchLabels, ...rest } = selector
  if (matchLabels === undefined || matchLabels === null || "matchExpressions" in rest) return selector
  return { ...rest, matchExpressions: Object.entries(matchLabels).map(isIn) }
}

/** A pod selects its nodes by affinity, and a single node by its name. */
const asAffinity: Form = (spec) => {
  const { nodeSelector, ...rest } = spec
  if (nodeSelector === undefined || nodeSelector === null || "affinity" in rest || !("containers" in rest)) return spec
  const { "kubernetes.io/hostname": name, ...labels } = nodeSelector as Fields
  const term = {
    matchFields: name === undefined ? [] : [isIn(["metadata.name", name])],
    matchExpressions: Object.entries(labels).map(isIn)
  }
  const required = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } }
  return { ...rest, affinity: { nodeAffinity: required } }
}

export const equivalentForms = { inSidecar, asExpressions, asAffinity } as const
export type FormName = keyof typeof equivalentForms

/** Rewrites the objects anywhere in `value`, which is JSON. */
export const inForms = <T>(value: T, names: ReadonlyArray<FormName>): T => {
  if (names.length === 0 || typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map((item: unknown) => inForms(item, names)) as T
  const part: Fields = Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inForms(item, names)]))
  return names.reduce((rewritten, name) => equivalentForms[name](rewritten), part) as T
}

const formShare = 0.25 // ASSUMED
export const someForms = (random: Random): ReadonlyArray<FormName> =>
  (Object.keys(equivalentForms) as ReadonlyArray<FormName>).filter(() => random.chance(formShare))
