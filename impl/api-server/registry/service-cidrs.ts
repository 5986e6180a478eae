/** api-server/registry/service-cidrs. Source: kubernetes registry/networking/servicecidr/strategy.go. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import {
  type ServiceCIDR, validateServiceCIDR, validateServiceCIDRStatusUpdate, validateServiceCIDRUpdate
} from "#model/objects/service-cidr.ts"

export const servicecidrs: Strategy<ServiceCIDR> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: false,
  prepareForCreate: (range) => ({ ...range, status: {} }),
  validate: validateServiceCIDR,
  validateUpdate: validateServiceCIDRUpdate,
  status: {
    /** A status write cannot change the metadata. */
    prepare: (range, existing) => ({ ...range, metadata: existing.metadata }),
    validate: validateServiceCIDRStatusUpdate
  }
}
