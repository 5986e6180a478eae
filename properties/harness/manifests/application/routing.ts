/** What the cluster must supply, and what it must assume, for the routes among the manifests. */
import { builtInResourceOf } from "#model/kinds/catalogue.ts"
import { backendsOfRoute, gatewayGroup } from "#properties/application/requests/routes.ts"
import { unlessMalformed } from "#harness/manifests/application/objects.ts"
import { operatedIn } from "#harness/manifests/application/selectors.ts"
import { standInDefinition } from "#harness/manifests/application/stand-in-definitions.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import type { MaySupply } from "#harness/manifests/application/unrendered.ts"

const routingKinds = ["Gateway", "HTTPRoute", "ReferenceGrant"]

/** Definitions without a schema for the Gateway API's kinds that the objects use, unless they bring their own. */
export const gatewayDefinitions = (objects: ReadonlyArray<ManifestObject>): ReadonlyArray<ManifestObject> => {
  if (objects.some((object) => fieldOf(object, "spec.group") === gatewayGroup)) return []
  const used = objects.filter(
    ({ apiVersion, kind }) => apiVersion.startsWith(`${gatewayGroup}/`) && routingKinds.includes(kind)
  )
  const kinds = [...new Set(used.map(({ kind }) => kind))]
  return kinds.map((kind) => standInDefinition(gatewayGroup, kind, ["v1", "v1beta1", "v1alpha2"], false))
}

/** The backends of routes that the manifests lack, and that an operator or another namespace's owner may supply. */
export const foreignBackends = (all: ReadonlyArray<ManifestObject>, maySupply: MaySupply): ReadonlyArray<string> => {
  const own = new Set(
    all
      .filter(({ apiVersion, kind }) => builtInResourceOf(apiVersion, kind) === "services")
      .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`)
  )
  const foreign = all
    .flatMap((object) => unlessMalformed(() => backendsOfRoute(object), []))
    .filter(({ route, service }) => {
      if (own.has(service)) return false
      const [namespace = "", name = ""] = service.split("/")
      // An operator names a Service after its custom object, or after the kind.
      const isOperated = operatedIn(namespace, all)
        .filter(({ kind }) => !routingKinds.includes(kind))
        .some(({ kind, metadata }) => name.includes(metadata.name) || name.includes(kind.toLowerCase()))
      return isOperated || maySupply({ name, namespace }) || namespace !== route.metadata.namespace
    })
  return [...new Set(foreign.map(({ service }) => service))]
}
