/**
 * Scope service-endpoints: the endpoints of a Service change while its node's kube-proxy restarts, or the whole node.
 *
 * States: kernel, a chart of this scope: idle, writing (initial: idle). informer: watching.
 * Time:   passes in seconds; a failed sync is retried after two seconds.
 * Errors: the kernel may reject a table, and then keeps its previous one.
 * Source: pkg/proxy/iptables/proxier.go, pkg/proxy/runner, v1.36.
 *
 * The scope has the committed slice, kube-proxy's informer and proxier, and the kernel. The kernel outlives the process
 * and completes a write that it has begun. A table is identified by the revision of the slice that it was built from.
 */
import { assign, setup } from "xstate"
import type { At, Channel, Component, EventValue, Labels, Scope } from "#model/cluster/scope.ts"
import { charts as sliceCharts } from "#model/controllers/endpoint-slice.ts"
import { charts } from "#model/kube-proxy.ts"
import { timeOf } from "#model/objects/time.ts"

interface Size {
  /** How often the endpoints change. */
  readonly changes: number
  readonly restarts: number
  readonly reboots: number
  /** How often the kernel rejects a table. */
  readonly refusals: number
}

const name = "web-1"
/** The slice at a revision. Its endpoint is ready at every second revision. */
const sliceAt = (revision: number): object => ({
  apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4", ports: [],
  metadata: { name, namespace: "default", uid: name, resourceVersion: String(revision), generation: revision,
    creationTimestamp: timeOf(1_000) },
  endpoints: [{ addresses: ["10.224.1.2"], conditions: { ready: revision % 2 === 1 } }]
})
const common = (revision: number): object =>
  ({ revision, resource: "endpointslices", key: `/registry/endpointslices/default/${name}`, object: sliceAt(revision) })
const updated = (revision: number): EventValue =>
  ({ type: "object.updated", ...common(revision), previous: sliceAt(revision - 1) })

const sliceOf = ({ changes }: Size): Component => ({
  chart: sliceCharts["endpoint-slice.endpointSlice"], entity: name,
  begins: [{ type: "object.created", ...common(1) }],
  does: ({ context }) => context.revision > changes ? [] : [{ event: updated(context.revision + 1), fair: false }]
})

type Shown = { readonly type: "informer.showed"; readonly revision: number }
const informer = setup({
  types: {} as { context: { readonly revision: number }; events: Shown },
  actions: { hold: assign(({ event }) => ({ revision: event.revision })) }
}).createMachine({
  context: { revision: 0 },
  initial: "watching",
  states: { watching: { description: "Delivers the committed slice.",
    on: { "informer.showed": { actions: "hold" } } } }
})

type Table = { readonly type: "table.given" | "table.taken" | "table.refused"; readonly revision: number }
interface Kernel {
  /** The revision of the table in force; 0 if none was written since the boot. */
  readonly revision: number
  readonly given: number
  readonly refusals: number
}
const kernelOf = ({ refusals }: Size): Component => ({
  chart: setup({
    types: {} as { context: Kernel; events: Table },
    guards: { mayRefuse: ({ context }) => context.refusals < refusals },
    actions: {
      hold: assign(({ event }) => ({ given: event.revision })),
      replace: assign(({ context }) => ({ revision: context.given, given: 0 })),
      keep: assign(({ context }) => ({ given: 0, refusals: context.refusals + 1 }))
    }
  }).createMachine({
    context: { revision: 0, given: 0, refusals: 0 },
    initial: "idle",
    states: {
      idle: { description: "Routes packets by its current table.",
        on: { "table.given": { target: "writing", actions: "hold" } } },
      writing: { description: "The old table is still in force, and the lock is held.",
        on: { "table.taken": { target: "idle", actions: "replace" },
          "table.refused": { target: "idle", guard: "mayRefuse", actions: "keep" } } }
    }
  }),
  does: ({ state }) => state === "idle" ? []
    : [{ event: { type: "table.taken" } }, { event: { type: "table.refused" }, fair: false }]
})

const second_ms = 1_000
const limits = { minSyncPeriod_ms: second_ms, syncPeriod_ms: 2 * second_ms }
const rulesOf = (at: At): string => (at("proxier").state as { readonly rules: string }).rules

const informerEvent = (revision: number): EventValue => ({ type: "informer.showed", revision })

/** The proxier writes the informer's current state. The scope has no hourly sync and no health checks. */
const proxierOf = ({ changes }: Size): Component => ({
  chart: charts["kube-proxy.proxier"], limits, instants: ["ended_ms"], horizon_ms: limits.syncPeriod_ms,
  canonical: (context) => ({ ...context, full_ms: context.full_ms === -Infinity ? -Infinity : 0, waits_ms: Infinity }),
  does: ({ context, state }) => ["dirty", "failed"].includes((state as { readonly rules: string }).rules)
    ? Array.from({ length: changes + 1 }, (_, i) => ({
      event: { type: "proxier.syncBegan", full: context.full_ms === -Infinity, revision: i + 1 },
      if: (at) => at("informer").context.revision === i + 1
    })) : []
})

const channels: Readonly<Record<string, Channel>> = {
  shown: { from: "slice", to: "informer", kind: "stream", capacity: 3, sends: {
    "object.updated": ({ event }) => informerEvent(event["revision"] as number) } },
  // The proxier accepts whichever of the two events applies.
  heard: { from: "informer", to: "proxier", kind: "joint", refused: "dropped", sends: {
    "informer.showed": () => [{ type: "proxier.initialized" }, { type: "proxier.changed" }] } },
  given: { from: "proxier", to: "kernel", kind: "joint", sends: {
    "proxier.syncBegan": ({ event }) => ({ type: "table.given", revision: event["revision"] }) } },
  answered: { from: "kernel", to: "proxier", kind: "joint", refused: "dropped", sends: {
    "table.taken": () => ({ type: "proxier.synced", rules: [] }),
    "table.refused": () => ({ type: "proxier.syncFailed", reason: "refused" }) } }
}

const committed = (at: At): number => at("slice").context.revision
const inForce = (at: At): number => at("kernel").context.revision

const labels: Labels = {
  "a node's rules are those of some slice that was committed":
    { id: "service-endpoints.rules-were-committed", says: "a node's rules match some committed EndpointSlice" },
  "a proxier that has nothing to do has written what it was shown":
    { id: "service-endpoints.idle-proxy-in-sync", says: "an idle kube-proxy has written the rules that it observed" },
  "a node goes by old rules while its kube-proxy starts":
    { id: "service-endpoints.stale-rules-at-start", says: "a node uses stale rules while its kube-proxy starts" },
  "endpoints change while a table is written":
    { id: "service-endpoints.changed-during-sync", says: "endpoints change while the rules are being written" },
  "a node that was booted has no rules":
    { id: "service-endpoints.no-rules-after-boot", says: "a rebooted node has no rules" },
  "a node's rules come to be those of the last change":
    { id: "service-endpoints.rules-converge", says: "a node's rules eventually match the latest change" }
}

export const serviceEndpoints = (size: Size): Scope => ({
  name: "service-endpoints",
  says: `endpoints that change ${size.changes} times, a kube-proxy and a node that restart, failed rule writes`,
  components: {
    slice: sliceOf(size),
    informer: { chart: informer, begins: [informerEvent(1)] },
    proxier: { ...proxierOf(size), begins: [{ type: "proxier.initialized" }] },
    kernel: kernelOf(size)
  },
  channels,
  ticks_ms: [second_ms],
  faults: { crashes: {
    "kube-proxy": { of: ["informer", "proxier"], times: size.restarts, then: listed },
    node: { of: ["informer", "proxier", "kernel"], times: size.reboots, then: listed }
  } },
  labels,
  always: {
    "a node's rules are those of some slice that was committed": (at) => inForce(at) <= committed(at),
    "a proxier that has nothing to do has written what it was shown": (at) =>
      rulesOf(at) !== "clean" || inForce(at) === at("informer").context.revision
  },
  sometimes: {
    "a node goes by old rules while its kube-proxy starts": (at) =>
      rulesOf(at) === "starting" && inForce(at) > 0 && inForce(at) < committed(at),
    "endpoints change while a table is written": (at) => rulesOf(at) === "overtaken",
    "a node that was booted has no rules": (at) => rulesOf(at) === "starting" && inForce(at) === 0
  },
  leadsTo: {
    "a node's rules come to be those of the last change": {
      from: (at) => inForce(at) < committed(at), to: (at) => inForce(at) === committed(at) }
  }
})
/** The informer's initial list after a restart. */
const listed = (at: At) => [{ through: "shown", message: informerEvent(committed(at)) }]
