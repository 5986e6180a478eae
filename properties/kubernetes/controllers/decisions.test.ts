/** Each property that checks a controller's writes from the outside, on a correct and on a wrong trace. */
import { expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

/** By then, every view has the objects that were written at the start. */
const late_ms = 60_000
const labels = { app: "web" }
const selector = { matchLabels: labels }
const containers = [{ name: "main", image: "server:1" }]
const template = { metadata: { labels }, spec: { containers } }
const creationTimestamp = timeOf(epoch_ms)
const running = {
  phase: "Running",
  conditions: [{ type: "Ready", status: "True", lastTransitionTime: creationTimestamp }]
}
const unready = { phase: "Running", conditions: [] }

const podOf = (kind: string, name: string, status: object = running, meta: object = {}) =>
  objectOf(
    "Pod",
    name,
    { spec: { containers, nodeName: "one" }, status },
    { ...ownedBy(kind, "web"), labels, creationTimestamp, ...meta }
  )
const terminating = (pod: ReturnType<typeof podOf>) => ({
  ...pod,
  metadata: { ...pod.metadata, deletionTimestamp: creationTimestamp, deletionGracePeriodSeconds: 30 }
})
const cluster = () => new Outcomes().put(0, "nodes", objectOf("Node", "one"))

const replicaSet = (replicas: number) => objectOf("ReplicaSet", "web", { spec: { replicas, selector, template } })
const replicationController = (replicas: number) =>
  objectOf("ReplicationController", "web", { spec: { replicas, selector: labels, template } })
const replicated = [
  ["replica-set", "ReplicaSet", "replicasets", replicaSet],
  ["replication-controller", "ReplicationController", "replicationcontrollers", replicationController]
] as const

const member = (ordinal: number, status: object = running) =>
  podOf("StatefulSet", `web-${ordinal}`, status, {
    labels: {
      ...labels,
      "statefulset.kubernetes.io/pod-name": `web-${ordinal}`,
      "apps.kubernetes.io/pod-index": `${ordinal}`
    }
  })
const statefulSet = (replicas: number) =>
  objectOf("StatefulSet", "web", {
    spec: { replicas, selector, template, podManagementPolicy: "OrderedReady", updateStrategy: { type: "OnDelete" } }
  })
const daemonSet = objectOf(
  "DaemonSet",
  "web",
  { spec: { selector, template, updateStrategy: { type: "OnDelete" } }, status: { observedGeneration: 1 } },
  { annotations: { "deprecated.daemonset.template.generation": "1" } }
)
const failedDaemon = (name: string) =>
  podOf("DaemonSet", name, { phase: "Failed" }, { labels: { ...labels, "pod-template-generation": "1" } })
const finishedJob = (name: string, started_ms: number) =>
  objectOf(
    "Job",
    name,
    { status: { startTime: timeOf(epoch_ms + started_ms), conditions: [{ type: "Complete", status: "True" }] } },
    ownedBy("CronJob", "web")
  )
const tracked = { finalizers: ["batch.kubernetes.io/job-tracking"] }
const service = (meta: object = {}) =>
  objectOf("Service", "web", { spec: { selector: labels, clusterIP: "10.1.0.1", ipFamilies: ["IPv4"] } }, meta)
const served = (name: string, ip: string, status: object = running) =>
  podOf("ReplicaSet", name, { ...status, podIP: ip, podIPs: [{ ip }] })
const sliceOf = (name: string, pod: string, ip: string) =>
  objectOf(
    "EndpointSlice",
    name,
    {
      addressType: "IPv4",
      endpoints: [
        {
          addresses: [ip],
          conditions: { ready: true, serving: true, terminating: false },
          nodeName: "one",
          targetRef: { kind: "Pod", namespace: "default", name: pod, uid: pod }
        }
      ]
    },
    {
      ...ownedBy("Service", "web"),
      labels: {
        "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
        "kubernetes.io/service-name": "web"
      }
    }
  )

type Case = [id: string, message: string, trace: (isCorrect: boolean) => Outcomes]

const replicaCases = replicated.flatMap(([component, kind, resource, setOf]): Array<Case> => [
  [
    `${component}.creates-only-missing-pods`,
    "expected creations are fewer than spec.replicas",
    (isCorrect) =>
      cluster()
        .put(0, resource, setOf(isCorrect ? 2 : 1))
        .write(late_ms, "create", "pods", podOf(kind, "a"))
        .write(late_ms + 1, "create", "pods", podOf(kind, "b"))
  ],
  [
    `${component}.creates-only-missing-pods`,
    "fewer than spec.replicas",
    // A cache may lack a change that has only just been committed.
    (isCorrect) =>
      cluster()
        .put(0, resource, setOf(1))
        .put(isCorrect ? late_ms - 10 : 1, resource, setOf(0))
        .write(late_ms, "create", "pods", podOf(kind, "a"))
  ],
  [
    `${component}.deletes-only-surplus-pods`,
    "in the order of deletion",
    (isCorrect) =>
      cluster()
        .put(0, resource, setOf(1))
        .put(0, "pods", podOf(kind, "a"), podOf(kind, "b", unready))
        .write(late_ms, "delete", "pods", isCorrect ? podOf(kind, "b", unready) : podOf(kind, "a"))
  ]
])

const cases: Array<Case> = [
  ...replicaCases,
  [
    "stateful-set.ordered-creation",
    "the pods of all lower desired ordinals are healthy",
    (isCorrect) =>
      cluster()
        .put(0, "statefulsets", statefulSet(2))
        .put(0, "pods", member(0, isCorrect ? running : unready))
        .write(late_ms, "create", "pods", member(1))
  ],
  [
    "stateful-set.ordered-deletion",
    "no surplus pod has a higher ordinal",
    (isCorrect) =>
      cluster()
        .put(0, "statefulsets", statefulSet(0))
        .put(0, "pods", podOf("StatefulSet", "web-0"), podOf("StatefulSet", "web-1"))
        .write(late_ms, "delete", "pods", terminating(podOf("StatefulSet", isCorrect ? "web-1" : "web-0")))
  ],
  [
    "stateful-set.ordered-deletion",
    "event.isForced is false",
    (isCorrect) => {
      const pod = podOf("StatefulSet", "web-0")
      const outcomes = cluster().put(0, "statefulsets", statefulSet(0)).put(0, "pods", pod)
      if (!isCorrect) return outcomes.write(late_ms, "delete", "pods", pod)
      return outcomes.write(late_ms, "delete", "pods", terminating(pod))
    }
  ],
  [
    "daemon-set.failed-pod-backoff-respected",
    "expected a back-off of 4000 ms",
    (isCorrect) => {
      const outcomes = cluster().put(0, "daemonsets", daemonSet)
      for (const [index, waited_ms] of [0, 1_000, 3_000, isCorrect ? 7_000 : 3_010].entries()) {
        const pod = failedDaemon(`web-${index}`)
        outcomes.put(late_ms + waited_ms, "pods", pod).write(late_ms + waited_ms, "delete", "pods", pod)
      }
      return outcomes
    }
  ],
  [
    "cron-job.job-deleted-only-by-policy",
    "as their history limit",
    (isCorrect) => {
      const jobs = [finishedJob("old", 0), finishedJob("new", 1_000)]
      const spec = { schedule: "0 0 1 6 *", concurrencyPolicy: "Allow", successfulJobsHistoryLimit: 1 }
      return cluster()
        .put(0, "cronjobs", objectOf("CronJob", "web", { spec }, { creationTimestamp }))
        .put(0, "jobs", ...jobs)
        .write(late_ms, "delete", "jobs", jobs[isCorrect ? 0 : 1])
    }
  ],
  [
    "job.deletes-only-surplus-pods",
    "the surplus exceeds the expected deletions",
    (isCorrect) =>
      cluster()
        .put(0, "jobs", objectOf("Job", "web", { spec: { selector, template, parallelism: isCorrect ? 0 : 1 } }))
        .put(0, "pods", podOf("Job", "a", running, tracked))
        .write(late_ms, "patch", "pods", podOf("Job", "a"))
        .write(late_ms + 1, "delete", "pods", podOf("Job", "a"))
  ],
  [
    "job.managed-by-respected",
    "Another controller manages the Job",
    (isCorrect) =>
      cluster()
        .put(
          0,
          "jobs",
          objectOf("Job", "web", { spec: { template, ...(isCorrect ? {} : { managedBy: "example.com/queue" }) } })
        )
        .write(late_ms, "create", "pods", podOf("Job", "a"))
  ],
  [
    "garbage-collector.finalizes-after-dependents",
    "still depends on it",
    (isCorrect) => {
      const owner = objectOf("ReplicaSet", "web", {}, { deletionTimestamp: creationTimestamp, finalizers: ["orphan"] })
      return cluster()
        .put(0, "replicasets", owner)
        .put(0, "pods", podOf("ReplicaSet", "a", running, isCorrect ? { ownerReferences: [] } : {}))
        .write(late_ms, "remove", "replicasets", owner)
    }
  ],
  [
    "endpoint-slice.slices-match-cache",
    "has the uid of the Service",
    (isCorrect) =>
      cluster()
        .put(0, "services", service(isCorrect ? {} : { uid: "recreated" }))
        .put(0, "pods", served("a", "10.0.0.2"))
        .write(late_ms, "create", "endpointslices", sliceOf("web-a", "a", "10.0.0.2"))
  ],
  [
    "endpoint-slice.slices-match-cache",
    "each endpoint describes a pod",
    (isCorrect) =>
      cluster()
        .put(0, "services", service())
        .put(0, "pods", served("a", "10.0.0.2", isCorrect ? running : unready))
        .write(late_ms, "create", "endpointslices", sliceOf("web-a", "a", "10.0.0.2"))
  ],
  [
    "endpoint-slice.slices-match-cache",
    "no other own slice has the same endpoint",
    (isCorrect) => {
      const outcomes = cluster().put(0, "services", service()).put(0, "pods", served("a", "10.0.0.2"))
      if (!isCorrect) outcomes.put(0, "endpointslices", sliceOf("web-a", "a", "10.0.0.2"))
      return outcomes.write(late_ms, "create", "endpointslices", sliceOf("web-b", "a", "10.0.0.2"))
    }
  ]
]

it.each(cases)("%s reports: %s", (id, message, trace) => {
  expect(trace(true).check(id)).toBe("held")
  expect(trace(false).check(id)).toContain(message)
})

it("a deletion out of order is the change of 1.37 only for an unavailable pod of a Parallel rollout", () => {
  const outcome = (status: object, spec: object = {}) => {
    const { metadata, ...set } = statefulSet(2)
    const rolling = { ...set.spec, podManagementPolicy: "Parallel", updateStrategy: { type: "RollingUpdate" }, ...spec }
    return new Outcomes({ isExternal: true })
      .led()
      .put(0, "statefulsets", {
        ...set,
        metadata,
        spec: rolling,
        status: { observedGeneration: 1, updateRevision: "web-new" }
      })
      .put(0, "pods", member(0, status), member(1, unready))
      .write(late_ms, "delete", "pods", terminating(member(0, status)), externalActor)
      .check("stateful-set.ordered-deletion")
  }
  expect(outcome(unready)).toBe("unavailable-pods-updated-first")
  expectNearMiss("unavailable-pods-updated-first", outcome(running)).toContain("No view")
  expect(outcome(unready, { podManagementPolicy: "OrderedReady" })).toContain("No view")
  expect(outcome(unready, { updateStrategy: { type: "OnDelete" } })).toContain("No view")
})

it("a Ready pod is deleted out of order by the change of 1.37 only within minReadySeconds", () => {
  const outcome = (minReadySeconds: number) => {
    const set = statefulSet(2)
    const rolling = { podManagementPolicy: "Parallel", updateStrategy: { type: "RollingUpdate" }, minReadySeconds }
    const status = { observedGeneration: 1, updateRevision: "web-new" }
    const { metadata, ...pod } = terminating(member(0))
    const deleted = { ...pod, metadata: { ...metadata, deletionTimestamp: timeOf(epoch_ms + late_ms + 30_000) } }
    return new Outcomes({ isExternal: true })
      .led()
      .put(0, "statefulsets", { ...set, spec: { ...set.spec, ...rolling }, status })
      .put(0, "pods", member(0), member(1, unready))
      .write(late_ms, "delete", "pods", deleted, externalActor)
      .check("stateful-set.ordered-deletion")
  }
  expect(outcome(70)).toBe("unavailable-pods-updated-first")
  expect(outcome(50)).toContain("No view")
})

it("a StatefulSet controller of 1.37 deletes the highest available pods only within maxUnavailable", () => {
  const outcome = (release: string, maxUnavailable: number, lowest: object, deleted: number) => {
    const set = statefulSet(3)
    const pods = [member(0, lowest), member(1), member(2)].map(({ metadata, ...pod }) => ({
      ...pod,
      metadata: { ...metadata, labels: { ...metadata.labels, "controller-revision-hash": "web-old" } }
    }))
    const updateStrategy = { type: "RollingUpdate", rollingUpdate: { partition: 0, maxUnavailable } }
    const spec = { ...set.spec, podManagementPolicy: "Parallel", updateStrategy }
    return new Outcomes({ isExternal: true, limits: { release } })
      .led()
      .put(0, "statefulsets", { ...set, spec, status: { observedGeneration: 1, updateRevision: "web-new" } })
      .put(0, "pods", ...pods)
      .write(late_ms, "delete", "pods", terminating(pods[deleted]), externalActor)
      .check("stateful-set.ordered-deletion")
  }
  expect(outcome("1.37", 2, running, 1)).toBe("held")
  expect(outcome("1.37", 2, running, 0)).toContain("No view")
  expect(outcome("1.36", 2, running, 1)).toContain("No view")
  expect(outcome("1.37", 1, unready, 0)).toBe("held")
  expect(outcome("1.37", 1, unready, 2)).toContain("No view")
  expect(outcome("1.36", 1, unready, 2)).toBe("held")
})
