/** Events of the cloud provider, whichever client caused them. Actor "cloud-provider/cloud". */
import { Schema } from "effect"

export const CloudProviderEvent = [
  // Chart "cloud-provider.instance", entity: the instance's id. `name` is that of its machine and its Node.
  /** The instance was already running when the run began. */
  Schema.Struct({ type: Schema.tag("instance.joined"), name: Schema.String, group: Schema.String }),
  /** The group requested a new instance. */
  Schema.Struct({ type: Schema.tag("instance.requested"), name: Schema.String, group: Schema.String }),
  /** The instance was placed on a host, and its machine is powered on. */
  Schema.Struct({ type: Schema.tag("instance.started") }),
  /** The instance cannot be placed: the account's quota is exhausted, or the zone lacks capacity. */
  Schema.Struct({ type: Schema.tag("instance.failed"),
    reason: Schema.Literals(["QuotaExceeded", "InsufficientCapacity"]) }),
  /** The instance is being deleted, and its machine gets time to shut down. */
  Schema.Struct({ type: Schema.tag("instance.stopping") }),
  /** The provider has detected that the machine and its disk are gone permanently. */
  Schema.Struct({ type: Schema.tag("instance.terminated") }),

  // Chart "cloud-provider.group", entity: the group's name.
  /** The group already had `size` instances when the run began. */
  Schema.Struct({ type: Schema.tag("instanceGroup.joined"), size: Schema.Number, size_max: Schema.Number }),
  /** A client set the group's target size. */
  Schema.Struct({ type: Schema.tag("instanceGroup.resized"), size: Schema.Number }),
  /** The group created an instance to reach its target size. */
  Schema.Struct({ type: Schema.tag("instanceGroup.grew"), instance: Schema.String }),
  /** An instance is gone or failed to start, and will be replaced. */
  Schema.Struct({ type: Schema.tag("instanceGroup.lost"), instance: Schema.String }),
  /** A client deleted an instance, which lowers the target size. */
  Schema.Struct({ type: Schema.tag("instanceGroup.shrank"), instance: Schema.String }),

  // Chart "cloud-provider.balancer", entity: its name.
  /** The load balancer was created or got new targets. `check`: the health check node port. */
  Schema.Struct({ type: Schema.tag("balancer.ensured"), ip: Schema.String, hosts: Schema.Array(Schema.String),
    ports: Schema.Array(Schema.Struct({ port: Schema.Number, nodePort: Schema.Number })),
    check: Schema.optionalKey(Schema.Number) }),
  /** The load balancer was deleted. */
  Schema.Struct({ type: Schema.tag("balancer.deleted") }),

  // Chart "cloud-provider.balancerHost", entity: "<balancer>/<machine>".
  /** The machine became a target of the load balancer. */
  Schema.Struct({ type: Schema.tag("balancerHost.registered") }),
  /** Whether a connection to its port opened or, with a health check port, whether that returned 200. */
  Schema.Struct({ type: Schema.tag("balancerHost.checked"), passed: Schema.Boolean }),
  /** The machine is no longer a target of the load balancer. */
  Schema.Struct({ type: Schema.tag("balancerHost.deregistered") }),

  // Chart "cloud-provider.route", entity: its name.
  /** Traffic to that podCIDR is routed to that machine. */
  Schema.Struct({ type: Schema.tag("route.created"), node: Schema.String, range: Schema.String }),
  /** The route was deleted. */
  Schema.Struct({ type: Schema.tag("route.deleted") })
] as const
