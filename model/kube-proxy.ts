/**
 * kube-proxy: a node's proxier, which programs Services and their endpoints into the node's kernel.
 *
 * States: region rules: starting, dirty, syncing, overtaken, clean, failed (initial: starting);
 *         region health: healthy, unhealthy (initial: healthy).
 * Time:   a sync begins no earlier than minSyncPeriod after the previous one ended; the first sync and forced ones do
 *         not count. A failed sync is retried after syncPeriod, or earlier on a change. Without changes, a sync runs
 *         every fullSyncPeriod. The proxier becomes unhealthy when a change has waited for healthTimeout.
 * Errors: the kernel applies the whole table or nothing; after a failure the next sync is a full one.
 * Source: pkg/proxy/iptables/proxier.go, pkg/proxy/runner, pkg/proxy/healthcheck/proxy_health.go, v1.36.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { clockGrain_ms } from "#model/limits/client.ts"
import { fullSyncPeriod_ms, healthTimeout_ms, minSyncPeriod_ms, syncPeriod_ms } from "#model/limits/kube-proxy.ts"
import { typed } from "#model/typed.ts"

const limits = { fullSyncPeriod_ms, healthTimeout_ms, minSyncPeriod_ms, syncPeriod_ms }
type Limits = typeof limits extends Readonly<Record<infer Name, number>> ? Readonly<Record<Name, number>> : never

interface Context {
  readonly limits: Limits
  /** When the last sync ended, successfully or not. */
  readonly ended_ms: number
  /** Whether the last sync counts toward minSyncPeriod. The first one, and one after a flush, bypass the runner. */
  readonly isRateLimited: boolean
  /** The last full sync that succeeded, if none has failed since. */
  readonly full_ms: number
  /** The time of the oldest change that is not yet synced. */
  readonly waits_ms: number
}
type ProxierEvent = Judged<EventOf<"proxier">>
const { take, when } = typed<Context, ProxierEvent>()

type Began = Extract<ProxierEvent, { readonly type: "proxier.syncBegan" }>
const hasPassed = (since_ms: number, period_ms: number, { clock_ms }: ProxierEvent): boolean =>
  clock_ms + clockGrain_ms >= since_ms + period_ms
/** A sync is full after a start or a failure and, except in a large cluster, after fullSyncPeriod. */
const isAsFull = ({ full_ms, limits }: Context, event: Began): boolean =>
  event.full ? hasPassed(full_ms, limits.fullSyncPeriod_ms, event)
    : event.clock_ms - clockGrain_ms < full_ms + limits.fullSyncPeriod_ms
      || (event.largeCluster === true && full_ms > -Infinity)
const isDue = (context: Context, period: keyof Limits, event: Began): boolean =>
  (period === "minSyncPeriod_ms" && !context.isRateLimited)
    || hasPassed(context.ended_ms, context.limits[period], event)
const began = (period: keyof Limits) => when("proxier.syncBegan", (context, event) =>
  event.forced === true ? event.full : isAsFull(context, event) && isDue(context, period, event))

const proxier = setup({
  types: {} as { context: Context; events: ProxierEvent; input: { readonly limits?: Partial<Limits> } | undefined },
  guards: {
    hasPaused: described(
      `If event.forced is true, event.full is true. Otherwise the sync is of the right kind, and either
        context.isRateLimited is false or event.clock_ms + clockGrain_ms ≥ context.ended_ms +
        context.limits.minSyncPeriod_ms.`,
      began("minSyncPeriod_ms")
    ),
    isRetry: described(
      `If event.forced is true, event.full is true. Otherwise the sync is of the right kind, and event.clock_ms +
        clockGrain_ms ≥ context.ended_ms + context.limits.syncPeriod_ms.`,
      began("syncPeriod_ms")
    ),
    isHourly: described(
      `If event.forced is true, event.full is true. Otherwise the sync is of the right kind, and event.clock_ms +
        clockGrain_ms ≥ context.ended_ms + context.limits.fullSyncPeriod_ms.`,
      began("fullSyncPeriod_ms")
    ),
    hasWaitedTooLong: described(
      `A change has waited too long: event.clock_ms + clockGrain_ms ≥ context.waits_ms +
        context.limits.healthTimeout_ms.`,
      when("proxier.becameUnhealthy", ({ limits, waits_ms }, event) =>
        hasPassed(waits_ms, limits.healthTimeout_ms, event))
    )
  },
  actions: {
    noteChange: assigning(
      "Lowers context.waits_ms to event.clock_ms, if that is earlier.",
      take("proxier.changed", ({ waits_ms }, { clock_ms }) => ({ waits_ms: Math.min(waits_ms, clock_ms) }))
    ),
    noteKind: assigning(
      `If event.full is true, sets context.full_ms to event.clock_ms. Sets context.isRateLimited to whether
        context.ended_ms is not −Infinity and event.forced is not true.`,
      take("proxier.syncBegan", ({ ended_ms, full_ms }, { clock_ms, forced, full }) =>
        ({ full_ms: full ? clock_ms : full_ms, isRateLimited: ended_ms > -Infinity && forced !== true }))
    ),
    noteSuccess: assigning(
      "Sets context.ended_ms to event.clock_ms, and context.waits_ms to Infinity.",
      take("proxier.synced", (_context, { clock_ms }) => ({ ended_ms: clock_ms, waits_ms: Infinity }))
    ),
    noteOvertaken: assigning(
      "Sets context.ended_ms and context.waits_ms to event.clock_ms.",
      take("proxier.synced", (_context, { clock_ms }) => ({ ended_ms: clock_ms, waits_ms: clock_ms }))
    ),
    noteFailure: assigning(
      "Sets context.ended_ms to event.clock_ms, and context.full_ms to −Infinity.",
      take("proxier.syncFailed", (_context, { clock_ms }) => ({ ended_ms: clock_ms, full_ms: -Infinity }))
    )
  }
}).createMachine({
  id: "kube-proxy.proxier",
  meta: {
    terms: {
      "of the right kind": `If event.full is true, a full sync is due: event.clock_ms + clockGrain_ms ≥ context.full_ms
        + context.limits.fullSyncPeriod_ms. Otherwise event.clock_ms − clockGrain_ms is less than that sum, or
        event.largeCluster is true and context.full_ms is not −Infinity.`
    }
  },
  type: "parallel",
  context: ({ input }) => ({
    limits: { ...limits, ...input?.limits }, ended_ms: -Infinity, full_ms: -Infinity, waits_ms: Infinity,
    isRateLimited: false
  }),
  states: {
    rules: {
      description: "The kernel's rules, compared with the informer caches.",
      initial: "starting",
      states: {
        starting: {
          description: "Services or EndpointSlices have not synced yet. The kernel keeps its old rules, and nothing " +
            "is written.",
          on: { "proxier.initialized": "dirty" }
        },
        dirty: {
          description: "A change is not yet reflected in the rules.",
          on: { "proxier.syncBegan": { target: "syncing", guard: "hasPaused", actions: "noteKind" } }
        },
        syncing: {
          description: "The table is being written to the kernel.",
          on: {
            "proxier.changed": { target: "overtaken", actions: "noteChange" },
            "proxier.synced": { target: "clean", actions: "noteSuccess" },
            "proxier.syncFailed": { target: "failed", actions: "noteFailure" }
          }
        },
        overtaken: {
          description: "A change arrived during the sync, so the table being written is already stale.",
          on: {
            "proxier.synced": { target: "dirty", actions: "noteOvertaken" },
            "proxier.syncFailed": { target: "dirty", actions: "noteFailure" }
          }
        },
        clean: {
          description: "The rules match the informer caches.",
          on: {
            "proxier.changed": { target: "dirty", actions: "noteChange" },
            "proxier.syncBegan": { target: "syncing", guard: "isHourly", actions: "noteKind" }
          }
        },
        failed: {
          description: "The kernel rejected the last table. The previous one stays in force.",
          on: {
            "proxier.changed": { target: "dirty", actions: "noteChange" },
            "proxier.syncBegan": { target: "syncing", guard: "isRetry", actions: "noteKind" }
          }
        }
      }
    },
    health: {
      description: "What /healthz and /livez on port 10256 report.",
      initial: "healthy",
      states: {
        healthy: {
          description: "No change has waited for too long. This includes times when the API server is unreachable.",
          on: { "proxier.becameUnhealthy": { target: "unhealthy", guard: "hasWaitedTooLong" } }
        },
        unhealthy: {
          description: "A change has waited for longer than two sync periods.",
          on: { "proxier.synced": "healthy" }
        }
      }
    }
  }
})

export const charts = { "kube-proxy.proxier": proxier } as const
