/**
 * A support bundle may have the ConfigMaps, Secrets or ServiceAccounts of some namespaces only. Ready pods show that:
 * they need such objects in several namespaces of which the dump has none.
 */
import { type ApiObject, isKind } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import { referencesOf } from "#model/objects/pod/references.ts"
import type { ClusterState } from "#harness/manifests/snapshot/read.ts"

const needs = ({ spec }: Pod, resource: string): boolean =>
  resource === "serviceaccounts" || referencesOf(spec).some((reference) => reference.resource === resource)

/** The coverage without the namespaces that such a dump leaves out. */
export const trustedCoverage = (state: ClusterState, objects: ReadonlyArray<ApiObject>): ClusterState["covers"] => {
  const pods = objects.filter((object) => isKind(object, "Pod")).filter(isReady)
  const leftOut = ["configmaps", "secrets", "serviceaccounts"].flatMap((resource) => {
    const own = state.found.filter((found) => found.resource === resource)
    const listed = new Set(own.map(({ object }) => object.metadata.namespace ?? "default"))
    const namespaces = new Set(pods.filter((pod) => needs(pod, resource)).map(({ metadata }) => metadata.namespace))
    const unlisted = [...namespaces].filter((namespace) => !listed.has(namespace))
    return state.isDump && unlisted.length > 1 ? unlisted.map((namespace) => `${resource}/${namespace}`) : []
  })
  return (resource, namespace) => state.covers(resource, namespace) && !leftOut.includes(`${resource}/${namespace}`)
}
