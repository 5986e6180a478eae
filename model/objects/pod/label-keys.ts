/**
 * matchLabelKeys and mismatchLabelKeys, which the API server merges into the selectors of a new pod.
 * Source: mutatePodAffinity, mutateTopologySpreadConstraints in registry/core/pod/strategy.go;
 * ValidateMatchLabelKeysAndMismatchLabelKeys in apis/core/validation, v1.36.
 */
import { type Causes, forbidden } from "#model/objects/causes.ts"
import { equal } from "#model/objects/equality.ts"
import { eachItem, invalidIf, optionalText } from "#model/objects/field-rules.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { qualifiedName } from "#model/objects/names.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"

type Term = Pick<
  Schemas["io.k8s.api.core.v1.PodAffinityTerm"],
  "labelSelector" | "matchLabelKeys" | "mismatchLabelKeys"
>
type PodAffinity = Schemas["io.k8s.api.core.v1.PodAffinity"]
const lists = ["matchLabelKeys", "mismatchLabelKeys"] as const

export const validateLabelKeys = (term: Term, field: string): Causes => {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = term
  if (labelSelector === undefined) {
    return lists
      .filter((list) => term[list]?.length)
      .map((list) => forbidden(`${field}.${list}`, "must not be specified when labelSelector is not set"))
  }
  const { matchExpressions = [], matchLabels = {} } = labelSelector
  const selected = [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)]
  return [
    ...lists.flatMap((list) =>
      eachItem(term[list], `${field}.${list}`, (key, at) => optionalText(at, key, qualifiedName))
    ),
    ...matchLabelKeys.flatMap((key, i) => [
      // The merge itself adds the key once.
      ...invalidIf(
        selected.indexOf(key) < selected.lastIndexOf(key) && i === matchLabelKeys.lastIndexOf(key),
        `${field}[${i}]`,
        key,
        "exists in both matchLabelKeys and labelSelector"
      ),
      ...invalidIf(
        mismatchLabelKeys.includes(key),
        `${field}.matchLabelKeys[${i}]`,
        key,
        "exists in both matchLabelKeys and mismatchLabelKeys"
      )
    ])
  ]
}

const mergedTerm = <T extends Term>(term: T, pod: Pod): T => {
  const added = lists.flatMap((list) =>
    (term[list] ?? []).flatMap((key) => {
      const value = ownValue(pod.metadata.labels, key)
      return value === undefined ? [] : [{ key, operator: list === "matchLabelKeys" ? "In" : "NotIn", values: [value] }]
    })
  )
  if (term.labelSelector === undefined || added.length === 0) return term
  const matchExpressions = [...(term.labelSelector.matchExpressions ?? []), ...added]
  return { ...term, labelSelector: { ...term.labelSelector, matchExpressions } }
}

const mergedAffinity = (affinity: PodAffinity, pod: Pod): PodAffinity => {
  const required = affinity.requiredDuringSchedulingIgnoredDuringExecution?.map((term) => mergedTerm(term, pod))
  const preferred = affinity.preferredDuringSchedulingIgnoredDuringExecution?.map((weighted) => ({
    ...weighted,
    podAffinityTerm: mergedTerm(weighted.podAffinityTerm, pod)
  }))
  return {
    ...(required && { requiredDuringSchedulingIgnoredDuringExecution: required }),
    ...(preferred && { preferredDuringSchedulingIgnoredDuringExecution: preferred })
  }
}

export const withLabelKeys = (pod: Pod): Pod => {
  const { affinity, topologySpreadConstraints: constraints } = pod.spec
  if (affinity === undefined && constraints === undefined) return pod
  const spec = {
    ...pod.spec,
    ...(constraints && { topologySpreadConstraints: constraints.map((constraint) => mergedTerm(constraint, pod)) }),
    ...(affinity && {
      affinity: {
        ...affinity,
        ...(affinity.podAffinity && { podAffinity: mergedAffinity(affinity.podAffinity, pod) }),
        ...(affinity.podAntiAffinity && { podAntiAffinity: mergedAffinity(affinity.podAntiAffinity, pod) })
      }
    })
  }
  return equal(spec, pod.spec) ? pod : { ...pod, spec }
}
