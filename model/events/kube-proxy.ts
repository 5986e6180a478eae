/** Events of kube-proxy. Actor "kube-proxy/<node>", chart "kube-proxy.proxier", entity: the node. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import type { HealthCheck, ServiceRule } from "#model/objects/service-rule.ts"

/** What the informers of a real kube-proxy have handed to its proxier. Each record has resourceVersions by uid. */
export interface HandledObjects {
  readonly hasListed: boolean
  readonly services: Readonly<Record<string, string>>
  readonly endpointslices: Readonly<Record<string, string>>
  /** The zone label of its Node, if it knows one. */
  readonly zone?: string
}

export const KubeProxyEvent = [
  /** The Service and EndpointSlice informers have synced, so rules may be written. */
  Schema.Struct({ type: Schema.tag("proxier.initialized") }),
  /** A change is pending. Recorded once until the next sync begins. */
  Schema.Struct({ type: Schema.tag("proxier.changed") }),
  /**
   * The informer caches are being written. `full`: all Services, not only those that changed. `forced`: the node's
   * topology labels changed or its rules were flushed. `largeCluster`: there are more than 1,000 endpoints.
   * `handled` is present for a real kube-proxy, whose informers record no events.
   */
  Schema.Struct({ type: Schema.tag("proxier.syncBegan"), full: Schema.Boolean,
    forced: Schema.optionalKey(Schema.Boolean), largeCluster: Schema.optionalKey(Schema.Boolean),
    handled: Schema.optionalKey(json<HandledObjects>()) }),
  /** The kernel accepted the whole table. `checks`: the responses to load balancers' health checks from now on. */
  Schema.Struct({ type: Schema.tag("proxier.synced"), rules: json<ReadonlyArray<ServiceRule>>(),
    checks: Schema.optionalKey(json<ReadonlyArray<HealthCheck>>()) }),
  /** The kernel rejected the table and keeps its previous rules. */
  Schema.Struct({ type: Schema.tag("proxier.syncFailed"), reason: Schema.String }),
  /** A change has been waiting for too long: /healthz and /livez return 503 until a sync succeeds. */
  Schema.Struct({ type: Schema.tag("proxier.becameUnhealthy") })
] as const
