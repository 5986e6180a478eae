/**
 * kubelet: the node agent. It registers the Node, runs the pods bound to it, and reports the status of both.
 *
 * States: process starting, registered, synced, ready (initial: starting). nodeStatus unposted, ready, notReady
 *         (initial: unposted).
 * Time:   an unchanged status is posted every 5 minutes, the first time after a change up to half of that earlier or
 *         later. node-lifecycle checks the Leases.
 * Errors: registration and status updates are retried forever; only writes that the API server accepted are journalled.
 * Source: pkg/kubelet/kubelet.go, kubelet_node_status.go, v1.36. Charts of pods: kubelet/*.ts.
 */
import { setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { container } from "#model/kubelet/container.ts"
import { initialisation } from "#model/kubelet/initialisation.ts"
import { podWorker } from "#model/kubelet/pod-worker.ts"
import { probe } from "#model/kubelet/probe.ts"
import { shutdown } from "#model/kubelet/shutdown.ts"
import { shortage } from "#model/kubelet/shortage.ts"
import { nodeStatusReportFrequency_ms, nodeStatusReportJitter } from "#model/limits/kubelet.ts"

const process = setup({
  types: {} as { events: Judged<EventOf<"kubelet">>; input: object | undefined }
}).createMachine({
  id: "kubelet.process",
  initial: "starting",
  states: {
    starting: {
      description: "The Node is not known to exist, and the only known pods are static pods.",
      on: { "kubelet.registered": "registered", "kubelet.synced": "synced" }
    },
    synced: {
      description: "The kubelet syncs pods, but the Node is not known to exist.",
      on: { "kubelet.registered": "ready" }
    },
    registered: {
      description: "The Node is registered. Running containers are left alone until the pods are known.",
      on: { "kubelet.synced": "ready" }
    },
    ready: {
      description: "The Node is registered and the kubelet syncs pods. Registration happens once: a deleted Node is " +
        "not recreated until the kubelet restarts."
    }
  }
})

export interface StatusLimits {
  readonly nodeStatusReportFrequency_ms: number
}
interface StatusContext {
  readonly limits: StatusLimits
  readonly posted_ms: number
}

/** Rounding of a tick may shorten a period by this much. */
const tickTolerance_ms = 1

type Posted = Extract<Judged<EventOf<"nodeStatus">>, { readonly type: "nodeStatus.posted" }>
/**
 * True if the status changed or the periodic report may be due. Any report may come early, because an update that
 * failed also draws a new delay (tryUpdateNodeStatus).
 */
const isDue = ({ limits, posted_ms }: StatusContext, { changed, clock_ms }: Posted): boolean =>
  changed
  || clock_ms >= posted_ms + limits.nodeStatusReportFrequency_ms * (1 - nodeStatusReportJitter) - tickTolerance_ms

const nodeStatus = setup({
  types: {} as {
    context: StatusContext
    events: Judged<EventOf<"nodeStatus">>
    input: { readonly limits?: Partial<StatusLimits> } | undefined
  },
  guards: {
    isReady: described("event.ready is true.", ({ event }) => event.ready),
    isNotReady: described("event.ready is false.", ({ event }) => !event.ready),
    isReadyAndDue: described(
      `event.ready is true, and either event.changed is true or the periodic report may be due: event.clock_ms ≥
        context.posted_ms + context.limits.nodeStatusReportFrequency_ms × (1 − nodeStatusReportJitter) − 1.`,
      ({ context, event }) => event.ready && isDue(context, event)
    ),
    isNotReadyAndDue: described(
      `event.ready is false, and either event.changed is true or the periodic report may be due: event.clock_ms ≥
        context.posted_ms + context.limits.nodeStatusReportFrequency_ms × (1 − nodeStatusReportJitter) − 1.`,
      ({ context, event }) => !event.ready && isDue(context, event)
    )
  },
  actions: {
    rememberPost: assigning("Sets context.posted_ms to event.clock_ms.", { posted_ms: ({ event }) => event.clock_ms })
  }
}).createMachine({
  id: "kubelet.nodeStatus",
  context: ({ input }) => ({ limits: { nodeStatusReportFrequency_ms, ...input?.limits }, posted_ms: 0 }),
  initial: "unposted",
  states: {
    unposted: {
      description: "This kubelet has not reported yet.",
      on: {
        "nodeStatus.posted": [
          { target: "ready", guard: "isReady", actions: "rememberPost" },
          { target: "notReady", guard: "isNotReady", actions: "rememberPost" }
        ]
      }
    },
    ready: {
      description: "The last posted status was Ready.",
      on: {
        "nodeStatus.posted": [
          { guard: "isReadyAndDue", actions: "rememberPost" },
          { target: "notReady", guard: "isNotReadyAndDue", actions: "rememberPost" }
        ]
      }
    },
    notReady: {
      description: "The last posted status was not Ready: the runtime is down, or its events are overdue.",
      on: {
        "nodeStatus.posted": [
          { guard: "isNotReadyAndDue", actions: "rememberPost" },
          { target: "ready", guard: "isReadyAndDue", actions: "rememberPost" }
        ]
      }
    }
  }
})

export const charts = {
  "kubelet.process": process,
  "kubelet.podWorker": podWorker,
  "kubelet.initialisation": initialisation,
  "kubelet.container": container,
  "kubelet.probe": probe,
  "kubelet.nodeStatus": nodeStatus,
  "kubelet.shortage": shortage,
  "kubelet.shutdown": shutdown
} as const
