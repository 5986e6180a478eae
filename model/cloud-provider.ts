/**
 * cloud-provider: the cloud itself: virtual machines that are provisioned, fail to be provisioned or are terminated,
 * and instance groups that are kept at their target size.
 *
 * States: an instance is absent, pending, running, stopping, failed or terminated; a group is absent, whole or short; a
 *         load balancer or route is absent or there; a load balancer's host is absent, outOfService or inService.
 * Time:   provisioning takes provision_ms_min to provision_ms_max, until the machine is powered on.
 * Errors: QuotaExceeded, InsufficientCapacity: the instance is not placed on a host, and its group retries later.
 * Source: cloud-provider cloud.go, v0.36; Amazon EC2 "Instance lifecycle", "Auto Scaling groups"; times ASSUMED.
 */
import { assign, setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import * as limits from "#model/limits/cloud-provider.ts"
import { typed } from "#model/typed.ts"

type InstanceEvent = Judged<EventOf<"instance">>
interface Asked {
  readonly requested_ms: number
}
const slack_ms = 2 // Tolerance for rounding two clock readings to whole ms.

const instance = setup({
  types: { context: {} as Asked, events: {} as InstanceEvent },
  guards: {
    tookItsTime: described(
      "event.clock_ms − context.requested_ms is between provision_ms_min − 2 and provision_ms_max + 2.",
      ({ context, event }) => {
        const elapsed_ms = event.clock_ms - context.requested_ms
        return elapsed_ms >= limits.provision_ms_min - slack_ms && elapsed_ms <= limits.provision_ms_max + slack_ms
      }
    )
  },
  actions: {
    noteRequest: assigning(
      "Sets context.requested_ms to event.clock_ms.",
      ({ event }) => ({ requested_ms: event.clock_ms })
    )
  }
}).createMachine({
  id: "instance",
  context: { requested_ms: 0 },
  initial: "absent",
  states: {
    absent: {
      description: "The instance has not been requested.",
      on: { "instance.joined": "running", "instance.requested": { target: "pending", actions: "noteRequest" } }
    },
    pending: {
      description: "The provider selects a host and prepares the disk.",
      on: {
        "instance.started": { guard: "tookItsTime", target: "running" },
        "instance.failed": "failed", "instance.stopping": "stopping"
      }
    },
    running: {
      description: "The provider considers the instance running on a host. Its machine may be booting, serving or " +
        "down.",
      on: { "instance.stopping": "stopping", "instance.terminated": "terminated" }
    },
    failed: {
      description: "No host accepted the instance. It stays listed for a while, so that the requester can see why.",
      on: { "instance.stopping": "stopping", "instance.terminated": "terminated" }
    },
    stopping: {
      description: "The instance was deleted, and its machine is given time to shut down.",
      on: { "instance.terminated": "terminated" }
    },
    terminated: { type: "final", description: "The machine and its disk are permanently gone." }
  }
})

type GroupEvent = Judged<EventOf<"instanceGroup">>
interface Sized {
  readonly size: number
  readonly size_max: number
  readonly members: number
}
const { take, when } = typed<Sized, GroupEvent>()

const group = setup({
  types: { context: {} as Sized, events: {} as GroupEvent },
  guards: {
    fits: described(
      "event.size is at most event.size_max.",
      when("instanceGroup.joined", (_context, { size, size_max }) => size <= size_max)
    ),
    /** Scaling down names the instances to delete; a smaller size alone removes none. */
    asksForMore: described(
      "event.size exceeds context.members, and is at most context.size_max.",
      when("instanceGroup.resized", ({ members, size_max }, { size }) => size > members && size <= size_max)
    ),
    asksForNoMore: described(
      "event.size equals context.members.",
      when("instanceGroup.resized", ({ members }, { size }) => size === members)
    ),
    isTheLast: described(
      "One instance is missing: context.members is context.size − 1.",
      ({ context }) => context.members === context.size - 1
    )
  },
  actions: {
    begin: assigning(
      "Sets context.size and context.members to event.size, and context.size_max to event.size_max.",
      take("instanceGroup.joined", (_context, { size, size_max }) => ({ size, size_max, members: size }))
    ),
    resize: assigning(
      "Sets context.size to event.size.",
      take("instanceGroup.resized", (_context, { size }) => ({ size }))
    ),
    grow: assigning("Adds 1 to context.members.", ({ context }) => ({ members: context.members + 1 })),
    lose: assigning("Subtracts 1 from context.members.", ({ context }) => ({ members: context.members - 1 })),
    shrink: assigning(
      "Subtracts 1 from context.members and from context.size.",
      ({ context }) => ({ members: context.members - 1, size: context.size - 1 })
    )
  }
}).createMachine({
  id: "group",
  context: { size: 0, size_max: 0, members: 0 },
  initial: "absent",
  states: {
    absent: {
      description: "The group has not been created.",
      on: { "instanceGroup.joined": { guard: "fits", target: "whole", actions: "begin" } }
    },
    whole: {
      description: "The group has its target number of instances.",
      on: {
        "instanceGroup.resized": { guard: "asksForMore", target: "short", actions: "resize" },
        "instanceGroup.lost": { target: "short", actions: "lose" },
        "instanceGroup.shrank": { actions: "shrink" }
      }
    },
    short: {
      description: "The group is below its target size. The provider creates exactly the missing instances.",
      on: {
        "instanceGroup.resized": [
          { guard: "asksForMore", actions: "resize" }, { guard: "asksForNoMore", target: "whole", actions: "resize" }
        ],
        "instanceGroup.grew": [
          { guard: "isTheLast", target: "whole", actions: "grow" }, { actions: "grow" }
        ],
        "instanceGroup.lost": { actions: "lose" },
        "instanceGroup.shrank": { actions: "shrink" }
      }
    }
  }
})

type BalancerEvent = Judged<EventOf<"balancer">>
const balancer = setup({
  types: { context: {} as { readonly ip: string }, events: {} as BalancerEvent },
  guards: {
    keepsItsAddress: described(
      "event.ip equals context.ip.",
      ({ context, event }) => event.type === "balancer.ensured" && event.ip === context.ip
    )
  },
  actions: {
    noteAddress: assigning(
      "Sets context.ip to event.ip.",
      ({ event }) => (event.type === "balancer.ensured" ? { ip: event.ip } : {})
    )
  }
}).createMachine({
  id: "balancer",
  context: { ip: "" },
  initial: "absent",
  states: {
    absent: {
      description: "The load balancer does not exist.",
      on: { "balancer.ensured": { target: "there", actions: "noteAddress" } }
    },
    there: {
      description: "The load balancer listens on its address and forwards to healthy hosts.",
      on: {
        "balancer.ensured": { guard: "keepsItsAddress", actions: "noteAddress" },
        "balancer.deleted": "absent"
      }
    }
  }
})

type HostEvent = Judged<EventOf<"balancerHost">>
const balancerHost = setup({
  types: { context: {} as { readonly contrary: number }, events: {} as HostEvent },
  guards: {
    passed: described(
      "The health check passed: event.passed is true.",
      ({ event }) => event.type === "balancerHost.checked" && event.passed
    ),
    isUp: described(
      "event.passed is true, and context.contrary + 1 equals healthyThreshold.",
      ({ context, event }) => event.type === "balancerHost.checked" && event.passed
        && context.contrary + 1 === limits.healthyThreshold
    ),
    isDown: described(
      "event.passed is false, and context.contrary + 1 equals unhealthyThreshold.",
      ({ context, event }) => event.type === "balancerHost.checked" && !event.passed
        && context.contrary + 1 === limits.unhealthyThreshold
    )
  },
  /** `contrary` counts consecutive health checks that contradict the current state. */
  actions: {
    count: assigning(
      "Adds 1 to context.contrary, the number of consecutive checks that contradict the state.",
      { contrary: ({ context }) => context.contrary + 1 }
    ),
    forget: assign({ contrary: 0 })
  }
}).createMachine({
  id: "balancerHost",
  context: { contrary: 0 },
  initial: "absent",
  states: {
    absent: {
      description: "The host is not registered with the load balancer.",
      on: { "balancerHost.registered": { target: "outOfService", actions: "forget" } }
    },
    outOfService: {
      description: "The host receives no connections, unless all hosts are out of service.",
      on: {
        "balancerHost.checked": [
          { guard: "isUp", target: "inService", actions: "forget" },
          { guard: "passed", actions: "count" },
          { actions: "forget" }
        ],
        "balancerHost.deregistered": "absent"
      }
    },
    inService: {
      description: "The host receives its share of the connections.",
      on: {
        "balancerHost.checked": [
          { guard: "isDown", target: "outOfService", actions: "forget" },
          { guard: "passed", actions: "forget" },
          { actions: "count" }
        ],
        "balancerHost.deregistered": "absent"
      }
    }
  }
})

const route = setup({ types: { events: {} as Judged<EventOf<"route">> } }).createMachine({
  id: "route",
  initial: "absent",
  states: {
    absent: { description: "The route does not exist.", on: { "route.created": "there" } },
    there: {
      description: "Traffic for the route's CIDR goes to its machine.",
      on: { "route.created": "there", "route.deleted": "absent" }
    }
  }
})

export const charts = {
  "cloud-provider.balancer": balancer, "cloud-provider.balancerHost": balancerHost,
  "cloud-provider.instance": instance, "cloud-provider.group": group,
  "cloud-provider.route": route
} as const
