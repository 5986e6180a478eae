/** Events of controllers/route. Chart "route.node", entity: node name. `range` is the Node's podCIDR. */
import { Schema } from "effect"

export const RouteEvent = [
  /** The cloud confirmed the route. */
  Schema.Struct({ type: Schema.tag("nodeRoute.created"), range: Schema.String }),
  /** The cloud rejected the route, or did not respond. */
  Schema.Struct({ type: Schema.tag("nodeRoute.failed"), range: Schema.String, reason: Schema.String }),
  /** The route was deleted, because no Node of that name has that podCIDR any more. */
  Schema.Struct({ type: Schema.tag("nodeRoute.removed"), range: Schema.String })
] as const
