/** Work that kube-controller-manager leaves undone or delays, each with its cause and without it. */
import { expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import { managedByController } from "#model/objects/volume-constants.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const labels = { app: "web" }
const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "web:1" }] } }
const creationTimestamp = timeOf(epoch_ms)
const lease = objectOf("Lease", "kube-controller-manager", {
  spec: { holderIdentity: "one", leaseDurationSeconds: 9_999 }
})
const external = (): Outcomes => new Outcomes({ isExternal: true }).put(0, "leases", lease)
const held = (outcomes: Outcomes, at_ms: number, resource: string): Outcomes => {
  const fault = { id: 1, type: "watch.hold", process: "controller-manager/external", resource }
  return outcomes.event(at_ms, "world", { type: "fault.injected", fault })
}
const podOf = (kind: string, name: string) =>
  objectOf("Pod", name, {}, { ...ownedBy(kind, "web"), labels, creationTimestamp, generateName: "web-" })

it("a ready pod on an Unknown Node is known only if the leader is newer than that condition", () => {
  const node = (status: string) => objectOf("Node", "one", { status: { conditions: [{ type: "Ready", status }] } })
  const ready = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }
  const marked = (): Outcomes =>
    external()
      .led()
      .put(0, "nodes", node("True"))
      .put(0, "pods", objectOf("Pod", "web", { spec: { nodeName: "one" }, status: ready }))
      .put(60_000, "nodes", node("Unknown"))
  const id = "node-lifecycle.silent-node-marked-unknown"
  const taken = { ...lease, spec: { ...lease.spec, holderIdentity: "two" } }
  expect(marked().put(61_000, "leases", taken).check(id)).toContain("pod-marking-lost")
  expectNearMiss("pod-marking-lost", marked().check(id)).toContain("is still ready")
})

it("an attached volume that its Node lacks is known only if a fault delayed the controller at the removal", () => {
  const name = "kubernetes.io/csi/disk^one"
  const annotations = { [managedByController]: "true" }
  const node = (volumesAttached: Array<object>) =>
    objectOf("Node", "one", { status: { volumesAttached } }, { annotations })
  const claimRef = { namespace: "default", name: "data", uid: "data" }
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }]
  const attachment = {
    spec: { nodeName: "one", source: { persistentVolumeName: "disk" } },
    status: { attached: true }
  }
  const unlisted = (start: Outcomes): string =>
    start
      .put(0, "nodes", node([{ name }]))
      .put(
        0,
        "persistentvolumes",
        objectOf("PersistentVolume", "disk", {
          spec: { claimRef, accessModes: ["ReadWriteOnce"], csi: { driver: "disk", volumeHandle: "one" } }
        })
      )
      .put(
        0,
        "persistentvolumeclaims",
        objectOf("PersistentVolumeClaim", "data", {
          spec: { volumeName: "disk" },
          status: { phase: "Bound" }
        })
      )
      .put(0, "pods", objectOf("Pod", "web", { spec: { nodeName: "one", volumes } }))
      .put(0, "volumeattachments", objectOf("VolumeAttachment", "disk-one", attachment))
      .put(2_000, "nodes", node([]))
      .event(3_000, "world", { type: "fault.ended", fault: { id: 1, type: "watch.hold" } })
      .check("attach-detach.converges-promptly", 900_000)
  expect(unlisted(held(external().led(), 0, "nodes"))).toContain("attachment-not-listed")
  expect(unlisted(external().led())).toContain("volumesAttached of one lack it")
})

it("a CronJob whose schedule was changed may wait for its next time", () => {
  const cronJob = (schedule: string, generation: number) =>
    objectOf("CronJob", "backup", { spec: { schedule, jobTemplate: { spec: { template } } } }, { generation })
  const after = (waited_ms: number): string =>
    external()
      .led()
      .put(0, "cronjobs", cronJob("0 0 1 6 *", 1))
      .put(700_000, "cronjobs", cronJob("*/10 * * * *", 2))
      .check("cron-job.due-job-started", waited_ms)
  expect(after(400_000)).not.toContain("has started no Job")
  expect(after(600_000)).toContain("has started no Job")
})

it("the pod of a replaced Job may keep its finalizer only if the delayed controller has listed the Jobs again", () => {
  const job = (uid: string) => objectOf("Job", "web", { spec: { suspend: true, template } }, { uid })
  const tracked = podOf("Job", "web-a")
  Object.assign(tracked.metadata, {
    finalizers: ["batch.kubernetes.io/job-tracking"],
    deletionTimestamp: creationTimestamp
  })
  const replaced = (start: Outcomes): string =>
    start
      .put(0, "jobs", job("web"))
      .drop(1_000, "jobs", job("web"))
      .put(1_000, "jobs", job("second"))
      .put(1_500, "pods", tracked)
      .list(2_000, "jobs")
      .event(3_000, "world", { type: "fault.ended", fault: { id: 1, type: "watch.hold" } })
      .check("job.orphan-finalizer-removed", 900_000)
  expect(replaced(held(external().led(), 0, "jobs"))).toBe("missed-by-relist")
  expectNearMiss("missed-by-relist", replaced(external().led())).toContain("still has the job-tracking finalizer")
})

it("a quota that has replaced an equal one may wait for the resync only if the controller has listed again", () => {
  const quota = (uid: string) => objectOf("ResourceQuota", "quota", { spec: { hard: { pods: "3" } } }, { uid })
  const replaced = (start: Outcomes, waited_ms: number): string =>
    start
      .put(0, "resourcequotas", quota("first"))
      .drop(1_000, "resourcequotas", quota("first"))
      .put(1_000, "resourcequotas", quota("second"))
      .list(2_000, "resourcequotas")
      .event(3_000, "world", { type: "fault.ended", fault: { id: 1, type: "watch.hold" } })
      .check("resource-quota.hard-limits-published", waited_ms)
  expect(replaced(held(external().led(), 0, "resourcequotas"), 250_000)).toBe("awaits-resync")
  expect(replaced(held(external().led(), 0, "resourcequotas"), 900_000)).toContain("status.hard differs")
  expect(replaced(external().led(), 250_000)).toContain("status.hard differs")
})
