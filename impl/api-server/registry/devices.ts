/** The strategies of the kinds of resource.k8s.io. Source: kubernetes pkg/registry/resource, v1.36. */
import { storedStrategy } from "#impl/api-server/registry/stored.ts"
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import { kinds, type Objects, type Resource } from "#model/kinds.ts"
import {
  defaultClaim,
  defaultClaimTemplate,
  validateClaim,
  validateClaimTemplate
} from "#model/objects/devices/claims.ts"
import { validateConfigurations } from "#model/objects/devices/configuration.ts"
import { validateSelectors } from "#model/objects/devices/selectors.ts"
import { validateSlice } from "#model/objects/devices/slices.ts"
import type { Rules } from "#model/objects/stored.ts"

const strategyOf = <R extends Resource>(resource: R, rules: Rules<Objects[R]>): Strategy<Objects[R]> =>
  ({ ...storedStrategy(kinds[resource], rules), returnsDeleted: true }) as unknown as Strategy<Objects[R]>

export const deviceStrategies = {
  deviceclasses: strategyOf("deviceclasses", {
    validate: ({ spec }) => [
      ...validateSelectors(spec.selectors, "spec.selectors"),
      ...validateConfigurations(spec.config, "spec.config")
    ]
  }),
  resourceclaims: strategyOf("resourceclaims", { defaulted: defaultClaim, validate: validateClaim }),
  resourceclaimtemplates: strategyOf("resourceclaimtemplates", {
    defaulted: defaultClaimTemplate,
    validate: validateClaimTemplate
  }),
  resourceslices: strategyOf("resourceslices", { validate: validateSlice })
}
