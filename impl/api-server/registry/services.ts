/**
 * The strategy for services. services/allocation.ts allocates their IPs and ports beforehand.
 * Source: kubernetes registry/core/service/strategy.go.
 * Deviates: A Service of the type ExternalName shows a stored internalTrafficPolicy. Kubernetes hides it on each read.
 */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import type { Service } from "#model/objects/service.ts"
import { withoutTypeDependent } from "#model/objects/service/changes.ts"
import { defaultService } from "#model/objects/service/defaults.ts"
import { validateService, validateServiceStatusUpdate, validateServiceUpdate } from "#model/objects/service/rules.ts"

export const services: Strategy<Service> = {
  allowsCreateOnUpdate: true,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  defaulted: defaultService,
  prepareForCreate: (service) => ({ ...service, status: { loadBalancer: {} } }),
  validate: validateService,
  prepareForUpdate: withoutTypeDependent,
  validateUpdate: validateServiceUpdate,
  status: { validate: validateServiceStatusUpdate }
}
