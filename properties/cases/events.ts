/**
 * Cases of the Events that components write. An implementation may write other Events or none, so no suite has these
 * cases. A campaign plays them, and a test checks their outcomes on the simulator.
 *
 * Source: kubernetes pkg/kubelet/events/event.go, pkg/scheduler/schedule_one.go, pkg/controller, v1.36.
 */
import type { ComponentName } from "#harness/generate/component-names.ts"
import {
  container,
  create,
  createPod,
  type Fields,
  named,
  podSpecWith,
  remove
} from "#harness/generate/sessions/steps.ts"
import type { Case, Situation } from "#properties/cases/case.ts"
import { createWorkload } from "#properties/cases/components/shared/workloads.ts"
import { idOf } from "#properties/cases/ids.ts"
import { change, counted, exiting, unschedulable } from "#properties/cases/objects.ts"
import { atLeast, type Counts } from "#properties/cases/outcomes.ts"

const change_ms = 5_000

const recorded = (type: string, reason: string, rest: Fields = {}): Counts =>
  atLeast(counted("events", 1, { type, reason, ...rest }))
const normal = (reason: string, rest?: Fields): Counts => recorded("Normal", reason, rest)
const warning = (reason: string, rest?: Fields): Counts => recorded("Warning", reason, rest)
const about = (kind: string): Fields => ({ involvedObject: { kind } })

const unready = (probe: Fields): Fields =>
  podSpecWith({}, container({ readinessProbe: { periodSeconds: 1, ...probe } }))
const job = (exitCode: number): Fields =>
  named("job", { spec: { backoffLimit: 0, template: { spec: exiting(exitCode, 500, { restartPolicy: "Never" }) } } })

const ofKubelet: ReadonlyArray<Situation> = [
  {
    name: "The start and the stop of a container have Events",
    given: [createPod("pod")],
    when: [remove("pods", "pod")],
    ends: ["Pulled", "Created", "Started", "Killing"].flatMap((reason) =>
      normal(reason, { involvedObject: { name: "pod", fieldPath: "spec.containers{main}" } })
    )
  },
  {
    name: "A probe that fails again and again has one Event, which counts the failures",
    given: [createPod("pod", unready({ tcpSocket: { port: 9 } }))],
    when: [remove("pods", "pod")],
    ends: counted("events", 1, { type: "Warning", reason: "Unhealthy", count: { $not: 1 } })
  },
  {
    name: "The Event of a probe's command says that it has timed out",
    given: [createPod("pod", unready({ exec: { command: ["sleep", "5"] } }))],
    when: [remove("pods", "pod")],
    ends: warning("Unhealthy", { message: "Readiness probe failed: command timed out after 1s" })
  },
  {
    name: "The Event of a probe's command that fails at once names no timeout",
    given: [createPod("pod", unready({ exec: { command: ["false"] } }))],
    when: [remove("pods", "pod")],
    ends: warning("Unhealthy", { message: { $not: "Readiness probe failed: command timed out after 1s" } })
  },
  {
    name: "An absent image that may not be pulled has an Event",
    given: [createPod("pod", podSpecWith({}, container({ image: "absent:1", imagePullPolicy: "Never" })))],
    when: [remove("pods", "pod")],
    ends: warning("ErrImageNeverPull")
  }
]

const ofScheduler: ReadonlyArray<Situation> = [
  {
    name: "A binding and a pod that fits no node have Events",
    given: [createPod("fits"), createPod("waits", unschedulable)],
    ends: [
      ...normal("Scheduled", { involvedObject: { name: "fits" } }),
      ...warning("FailedScheduling", { involvedObject: { name: "waits" } })
    ]
  }
]

const ofWorkloads: ReadonlyArray<Situation> = [
  {
    name: "A Deployment that scales has Events, and so has its ReplicaSet",
    given: [createWorkload("deployments", { replicas: 2 })],
    when: [change("deployments", "web", { replicas: 1 })],
    ends: [
      ...counted("events", 2, { reason: "ScalingReplicaSet", ...about("Deployment") }),
      ...counted("events", 2, { reason: "SuccessfulCreate", ...about("ReplicaSet") }),
      ...counted("events", 1, { reason: "SuccessfulDelete", ...about("ReplicaSet") })
    ]
  },
  {
    name: "A StatefulSet's Event names the pod that it has created",
    given: [createWorkload("statefulsets", { replicas: 1, serviceName: "web" })],
    ends: normal("SuccessfulCreate", { message: "Create Pod web-0 in StatefulSet web successful" })
  },
  {
    name: "A Job that completes has an Event",
    given: [create("jobs", job(0))],
    ends: normal("Completed", about("Job"))
  },
  {
    name: "A Job that fails has an Event with the reason",
    given: [create("jobs", job(1))],
    ends: warning("BackoffLimitExceeded", about("Job"))
  }
]

const casesAbout = (topic: ComponentName, situations: ReadonlyArray<Situation>): ReadonlyArray<Case> =>
  situations.map((situation) => ({
    ...situation,
    id: idOf("events", situation.name),
    cluster: { events: true },
    lasts_ms: 10_000,
    // Of the components that a case can name, only etcd has no suite.
    component: "etcd",
    topic,
    group: "events",
    feature: "events",
    change_ms: situation.when === undefined ? 0 : change_ms
  }))

export const eventCases = (): ReadonlyArray<Case> => [
  ...casesAbout("kubelet", ofKubelet),
  ...casesAbout("scheduler", ofScheduler),
  ...casesAbout("workloads", ofWorkloads)
]
