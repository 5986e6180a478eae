/** The namespaceSelector of pod affinity. Source: AffinityTerm in kube-scheduler/framework/types.go, v1.36. */
import type { LabelSelector, Schemas } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"
import { type Labelled, matchesSelector } from "#model/scheduler/fit.ts"

type Term = Schemas["io.k8s.api.core.v1.PodAffinityTerm"]

/** True if the selector matches the namespace of this name. */
export type NamespaceTest = (selector: LabelSelector, name: string) => boolean

export interface NamespaceCache {
  named(name: string): Labelled | undefined
}

const unlabelled: Labelled = { metadata: {} }

export const namespacesIn =
  (cache: NamespaceCache): NamespaceTest =>
  (selector, name) =>
    matchesSelector(selector, cache.named(name) ?? unlabelled)

/** For a caller that knows no namespace. */
export const withoutLabels: NamespaceTest = (selector) => matchesSelector(selector, unlabelled)

/** For a caller that asks whether a term can select a pod, whatever labels the namespaces have. */
export const anyNamespace: NamespaceTest = () => true

/** The required and preferred terms of the pod's affinity and anti-affinity. */
export const allTermsOf = ({ spec: { affinity } }: Pod): ReadonlyArray<Term> =>
  [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap((side) => [
    ...(side?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(side?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm)
  ])

/** True if a term of the pod reads the labels of namespaces. */
export const selectsNamespaces = (pod: Pod): boolean =>
  pod.spec.affinity !== undefined &&
  allTermsOf(pod).some(({ namespaceSelector = {} }) => Object.keys(namespaceSelector).length > 0)
