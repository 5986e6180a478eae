/**
 * The labels of namespaces, for the components that evaluate pod affinity.
 * Deviates: The scheduler and the cluster autoscaler watch Namespaces only once a pod has a namespaceSelector. No
 * property sees this, because only the terms of such a pod read the labels of Namespaces.
 */
import type { Informer, Informers } from "#impl/informer.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import type { Pod } from "#model/objects/pod.ts"

type Side = NonNullable<Pod["spec"]["affinity"]>["podAffinity"]

const readsLabels = (side: Side): boolean => {
  if (side === undefined) return false
  const required = side.requiredDuringSchedulingIgnoredDuringExecution ?? []
  const preferred = side.preferredDuringSchedulingIgnoredDuringExecution ?? []
  return [...required, ...preferred.map(({ podAffinityTerm }) => podAffinityTerm)].some(
    ({ namespaceSelector: selector }) => selector?.matchLabels !== undefined || selector?.matchExpressions !== undefined
  )
}

export class NamespaceLabels {
  /** Undefined until a pod needs it. */
  informer: Informer<Namespace> | undefined
  readonly #informers: Pick<Informers["Service"], "of">

  constructor(informers: Pick<Informers["Service"], "of">) {
    this.#informers = informers
  }

  /** Starts the informer if the pod needs it. */
  watchFor({ spec: { affinity } }: Pod): void {
    if (this.informer !== undefined || affinity === undefined) return
    if (readsLabels(affinity.podAffinity) || readsLabels(affinity.podAntiAffinity)) {
      this.informer = this.#informers.of("namespaces")
    }
  }

  get(name: string): Readonly<Record<string, string>> | undefined {
    return this.informer?.get(name)?.metadata.labels
  }
}
