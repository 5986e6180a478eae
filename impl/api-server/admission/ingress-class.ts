/**
 * The DefaultIngressClass plugin: gives a new Ingress without a class the newest default class.
 *
 * Source: kubernetes plugin/pkg/admission/network/defaultingressclass/admission.go, v1.36.
 */
import { cachedList } from "#impl/api-server/admission/cached.ts"
import type { Cachers } from "#impl/api-server/base.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Schemas } from "#model/objects/metadata.ts"
import { createdAt_ms } from "#model/objects/time.ts"

export const withDefaultIngressClass = (ingress: ApiObject, cachers: Cachers): ApiObject => {
  const { metadata: given, spec } = ingress as Schemas["io.k8s.api.networking.v1.Ingress"]
  if ((spec?.ingressClassName ?? given?.annotations?.["kubernetes.io/ingress.class"]) !== undefined) return ingress
  const [newest] = cachedList<ApiObject>(cachers, "ingressclasses")
    .filter(({ metadata }) => metadata.annotations?.["ingressclass.kubernetes.io/is-default-class"] === "true")
    .toSorted((a, b) => createdAt_ms(b.metadata) - createdAt_ms(a.metadata))
  if (newest === undefined) return ingress
  return { ...ingress, spec: { ...spec, ingressClassName: newest.metadata.name } } as unknown as ApiObject
}
