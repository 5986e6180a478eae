/** Each mutation of a real recording violates the property that covers it. */
import { describe, expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { controllers } from "#properties/kubernetes/controllers.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { recordedLines } from "#properties/testing/recordings.ts"

type Event = Readonly<Record<string, any>>
/** Returns the mutated event, or undefined to drop it. */
type Lie = (event: Event) => Event | undefined

/** Finds the violations, at an event or at the end of the trace. */
const broken = (file: string, lie: Lie): ReadonlyArray<string> => {
  const told = new Map<string, object>()
  const lines = recordedLines(`${file}.ndjson.gz`).flatMap((line, seq): ReadonlyArray<Line> => {
    // The check runs past the end of the recording, where the leader's Lease would look expired.
    const event = (line.event as Event)["resource"] === "leases" ? undefined : lie(line.event as Event)
    if (event === undefined) return []
    const previous = told.get(line.entity)
    told.set(line.entity, event["object"])
    return [{ ...line, seq, event: { ...event, ...("previous" in event ? { previous } : {}) } as Line["event"] }]
  })
  const monitors = new Monitors([...recordedOnly,
    ...["statefulset", "daemonset", "replicationcontroller", "deployment", "disruption", "endpointslice", "job"]
      .flatMap((name) => controllers[`${name}-controller`]!)])
  const violations = [...monitors.onEvent(lines),
    ...monitors.atEnd(lines.at(-1)!.at_ms + 120_000, { faultFreeSince_ms: 0, isAtRest: true })]
  return violations.map(({ id }) => id)
}
/** Mutates events of that type for objects of a kind with that name prefix: from the n-th on, or only the n-th. */
const of = (
  resource: string, name: string, type: string, change: (object: any) => void, nth = 1, isOnce = true
): Lie => {
  let count = 0
  return (event) => {
    const is = event["resource"] === resource && event["object"].metadata.name.startsWith(name)
      && event["type"] === `object.${type}`
    if (!is || ++count < nth || (isOnce && count > nth)) return event
    const object = structuredClone(event["object"])
    change(object)
    return { ...event, object }
  }
}
const without = (is: (event: Event) => boolean): Lie => (event) => is(event) ? undefined : event
const isOf = (resource: string, type: string) => (event: Event): boolean =>
  event["resource"] === resource && event["type"] === `object.${type}`
const unready = (pod: any): void => {
  for (const condition of pod.status.conditions ?? []) if (condition.type === "Ready") condition.status = "False"
}

describe("a mutated recording violates the expected property", () => {
  it("and an unchanged recording violates none", () => {
    expect(broken("rolling-update", (event) => event)).toEqual([])
  })
  it.each<readonly [what: string, file: string, lie: Lie, id: string]>([
    ["a set is scaled up too far", "rolling-update", of("replicasets", "web-", "created", (set) => {
      set.spec.replicas = 6
    }, 2), "deployment.max-surge-respected"],
    ["an old set is scaled down at once", "rolling-update", of("replicasets", "web-", "updated", (set) => {
      if (set.metadata.annotations["deployment.kubernetes.io/revision"] === "1" && set.spec.replicas < 4) {
        set.spec.replicas = 0
      }
    }, 1, false), "deployment.max-unavailable-respected"],
    ["old pods are still there", "recreate", (event) => isOf("pods", "deleted")(event) ? undefined
      : of("pods", "web-", "updated", (pod) => { pod.status.phase = "Running" })(event),
      "deployment.writes-match-cache"],
    ["a Deployment has more than its sets", "scale", of("deployments", "web", "updated", (deployment) => {
      deployment.status.replicas = (deployment.status.replicas ?? 0) + 7
    }, 5), "deployment.status-matches-recent-replica-sets"],
    ["a set has no owner that there is", "scale", of("replicasets", "web-", "created", (set) => {
      set.metadata.ownerReferences[0].uid = "other"
    }), "deployment.writes-match-cache"],
    ["a generation is not observed", "scale", of("deployments", "web", "updated", (deployment) => {
      deployment.status.observedGeneration = 1
    }, 1, false), "deployment.converges"],
    ["the first pod was never ready", "statefulset", of("pods", "db-0", "updated", unready, 1, false),
      "stateful-set.ordered-creation"],
    ["a pod has an ordinal that is not wanted", "statefulset", of("statefulsets", "db", "created", (set) => {
      set.spec.replicas = 0
    }), "stateful-set.ordered-creation"],
    ["a StatefulSet says that more are ready", "statefulset", of("statefulsets", "db", "updated", (set) => {
      set.status.readyReplicas = 2
    }, 2), "stateful-set.status-matches-recent-pods"],
    ["a node's pod was not made", "daemonset", without((event) => event["resource"] === "pods"
      && event["object"].spec.nodeName === "w3"),
      "daemon-set.status-matches-recent-state"],
    ["a DaemonSet's pod is for no node", "daemonset", of("pods", "ds-", "created", (pod) => {
      delete pod.spec.affinity
    }), "daemon-set.new-pod-for-eligible-node"],
    ["a Job's list loses a pod", "job", of("jobs", "good", "updated", (job) => {
      job.status.uncountedTerminatedPods = {}
    }, 3), "job.finalizer-removed-after-recording"],
    ["a Job counts one more", "job", of("jobs", "good", "updated", (job) => {
      job.status.succeeded = 4
    }, 4), "job.pod-counted-once"],
    ["a Job lists a pod that runs", "job", of("pods", "good-", "updated", (pod) => {
      pod.status.phase = "Running"
    }, 1, false), "job.uncounted-pod-terminal"],
    ["a Job wants one pod", "job", of("jobs", "good", "created", (job) => { job.spec.parallelism = 1 }),
      "job.no-excess-active-pods"],
    ["a Job's pod is not tracked", "job", of("pods", "good-", "created", (pod) => { delete pod.metadata.finalizers }),
      "job.pod-has-owner-and-finalizer"],
    ["an endpoint's pod is not ready", "statefulset", of("pods", "db-1", "updated", unready, 1, false),
      "endpoint-slice.slices-match-cache"],
    ["an endpoint is ready and terminating", "statefulset", of("endpointslices", "db-", "updated", (slice) => {
      for (const { conditions } of slice.endpoints ?? []) if (conditions.terminating) conditions.ready = true
    }, 4), "endpoint-slice.slices-match-cache"],
    ["a Service keeps an address", "namespace", of("endpointslices", "web-", "updated", (slice) => {
      slice.endpoints = [{ addresses: ["10.0.0.9"], conditions: {}, targetRef: { uid: "gone", name: "gone" } }]
    }, 2), "endpoint-slice.slices-match-cache"],
    ["nobody took a permit", "pdb-drain", of("poddisruptionbudgets", "web", "updated", (budget) => {
      delete budget.status.disruptedPods
    }, 1, false), "disruption.eviction-consumes-budget"],
    ["a budget has none to spare", "pdb-drain", of("poddisruptionbudgets", "web", "updated", (budget) => {
      budget.status.desiredHealthy = 4
    }), "disruption.disruptions-allowed-bounded"],
    ["a budget counts one too many", "pdb-drain", of("poddisruptionbudgets", "web", "updated", (budget) => {
      budget.status.currentHealthy = 5
    }), "disruption.status-matches-recent-pods"],
    ["a budget's numbers are old", "pdb-drain", without((event) => isOf("poddisruptionbudgets", "updated")(event)
      && event["object"].status.currentHealthy === 4 && event["object"].status.disruptedPods === undefined
      && event["revision"] > 350), "disruption.status-converges"]
  ])("%s", (_, file, lie, id) => {
    expect(broken(file, lie)).toContain(id)
  })
})
