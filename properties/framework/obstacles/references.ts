/** Finds a ConfigMap, Secret or key that a pod requires and that does not exist. */
import type { Pod } from "#model/objects/pod.ts"
import { problemWith, type Reference, referencesOf } from "#model/objects/pod/references.ts"
import type { History } from "#properties/framework/history.ts"

/** Kubernetes' message for the first of the references that cannot be resolved now. */
export const missingReference = (
  now: History["now"],
  { metadata: { namespace }, spec }: Pod,
  references: ReadonlyArray<Reference> = referencesOf(spec)
): string | undefined =>
  references
    .map((reference) =>
      problemWith(reference, namespace, now[reference.resource].named(`${namespace}/${reference.name}`))
    )
    .find((problem) => problem !== undefined)

const isKnown = ({ name, resource }: Reference, namespace: string, history: History): boolean =>
  history.covers(resource, namespace) || history.now[resource].named(`${namespace}/${name}`) !== undefined

/** The references to objects that the input has, or shows to be absent. */
export const knownReferences = ({ metadata, spec }: Pod, history: History): ReadonlyArray<Reference> =>
  referencesOf(spec).filter((reference) => isKnown(reference, metadata.namespace, history))

/** The other references, if the pod cannot start without them. */
export const unknownReferences = (pod: Pod, history: History): ReadonlyArray<Reference> =>
  referencesOf(pod.spec).filter(
    (reference) =>
      !isKnown(reference, pod.metadata.namespace, history) &&
      missingReference(history.now, pod, [reference]) !== undefined
  )
