/** Events of kube-proxy. Actor "kube-proxy/<node>", chart "kube-proxy.proxier", entity: the node. */
import { Schema } from "effect"
import { json } from "#model/events/json.ts"
import type { HealthCheck, ServiceRule } from "#model/objects/service-rule.ts"

export const KubeProxyEvent = [
  /** The first copies of Services and slices are both there: rules may be written from here on. */
  Schema.Struct({ type: Schema.tag("proxier.initialized") }),
  /** Something has changed that the rules do not show yet; told once until a sync takes it. */
  Schema.Struct({ type: Schema.tag("proxier.changed") }),
  /**
   * The informer caches are being written. `full`: all Services, not only those that changed. `forced`: the node's
   * topology labels changed or its rules were flushed. `largeCluster`: there are more than 1,000 endpoints.
   */
  Schema.Struct({ type: Schema.tag("proxier.syncBegan"), full: Schema.Boolean,
    forced: Schema.optionalKey(Schema.Boolean), largeCluster: Schema.optionalKey(Schema.Boolean) }),
  /** The kernel has taken the whole table. `checks`: what load balancers are told from now on, if they ask. */
  Schema.Struct({ type: Schema.tag("proxier.synced"), rules: json<ReadonlyArray<ServiceRule>>(),
    checks: Schema.optionalKey(json<ReadonlyArray<HealthCheck>>()) }),
  /** The kernel has kept what it had. */
  Schema.Struct({ type: Schema.tag("proxier.syncFailed"), reason: Schema.String }),
  /** A change has been waiting for too long: /healthz and /livez say 503 until a sync succeeds. */
  Schema.Struct({ type: Schema.tag("proxier.becameUnhealthy") })
] as const
