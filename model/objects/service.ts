/**
 * The type of a Service as the API server stores it. Defaulting and validation are in service/. Spec:
 * model/api-server.ts, chart api-server.object.
 */
import type { NamespacedMeta, Replace, Schemas, With } from "#model/objects/metadata.ts"

export type GivenService = Schemas["io.k8s.api.core.v1.Service"]
export type GivenServiceSpec = Schemas["io.k8s.api.core.v1.ServiceSpec"]
/** `targetPort` is a number or the name of a container port. `nodePort` is absent if none is allocated. */
export type ServicePort = With<Schemas["io.k8s.api.core.v1.ServicePort"], "protocol" | "targetPort">
/** `clusterIP` is an address, "None" for a headless Service, and absent for an ExternalName. */
export type ServiceSpec = Replace<With<GivenServiceSpec, "type" | "sessionAffinity">,
  { readonly ports?: ReadonlyArray<ServicePort> }>

export interface Service {
  readonly apiVersion: "v1"
  readonly kind: "Service"
  readonly metadata: NamespacedMeta
  readonly spec: ServiceSpec
  readonly status: With<Schemas["io.k8s.api.core.v1.ServiceStatus"], "loadBalancer">
}

/** The clusterIP of a headless Service. */
export const headless = "None"

export const guaranteedService: ReadonlyArray<string> = ["metadata.namespace", "spec.type", "spec.sessionAffinity",
  "spec.ports[].protocol", "spec.ports[].targetPort", "status.loadBalancer"]
