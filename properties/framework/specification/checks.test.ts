/** The three checks on runs in which a controller has a planted bug, each beside the same run without it. */
import { describe, expect, it } from "vitest"
import { writesOf } from "#impl/controllers/job/writes.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Run } from "#harness/run.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const podSpec = { restartPolicy: "Never", containers: [{ name: "main", image: "job:1" }] }
const job = { type: "job.create", id: 1, at_ms: 20_000, name: "batch-0", spec: { template: { spec: podSpec } } }
const inputOf = (faults = [], operations = [job]) => ({ ...smallRun(faults), operations, safety_ms: 200_000 })

const ran = (input, parts = {}, prefix = "job.") => {
  const run = new Run(input, { properties: properties.filter(({ id }) => id.startsWith(prefix)), parts })
  while (run.step());
  return { ...run.result(), cases: run.cases() }
}
const withPods = (edit) => ({
  job: {
    writes: (...given) => {
      const planned = writesOf(...given)
      const writes = planned.writes.map((write) =>
        write.verb === "create" ? { ...write, object: edit(write.object) } : write
      )
      return { ...planned, writes }
    }
  }
})

describe("allowed", () => {
  it("checks each write in the one view that the facts give", () => {
    const { cases, verdict } = ran(inputOf())
    expect([verdict, cases["job.pod-has-owner-and-finalizer"]]).toEqual(["held", { premises: 1, exempted: {} }])
    const untracked = withPods((pod) => ({ ...pod, metadata: { ...pod.metadata, finalizers: [] } }))
    expect(ran(inputOf(), untracked).broken).toMatchObject({
      kind: "safety",
      id: "job.pod-has-owner-and-finalizer",
      message: expect.stringContaining("In its view")
    })
  })
})

describe("prompt", () => {
  const lostWakeUp = { job: { handlesAdd: () => false } }
  const restart = (at_ms) => ({ type: "process.crash", id: 1, at_ms, process: "controller-manager/0", restart_ms: 500 })
  const promptly = (input, parts?) => ran(input, parts, "job.pods-managed-promptly")

  it("reports work that is never done", () => {
    const { broken } = promptly(inputOf(), lostWakeUp)
    expect(broken).toMatchObject({ kind: "liveness", message: expect.stringContaining("still not done") })
    expect(broken.obligation.repaired_ms).toBeUndefined()
  })

  it("reports a late repair in mid-run, with its time", () => {
    const scaled = { type: "job.scale", id: 2, at_ms: 50_000, name: "batch-0", parallelism: 2 }
    const input = inputOf([], [job, scaled])
    const { broken } = promptly(input, lostWakeUp)
    expect(broken.message).toContain("it was done late")
    expect(Math.round(broken.obligation.repaired_ms / 1_000)).toBe(50)
    expect(promptly(input).verdict).toBe("held")
  })

  it("keeps its clock running during a fault that does not reach the controller", () => {
    const input = inputOf([{ type: "nic.fail", id: 1, at_ms: 10_000, machine: "worker-1", state: "down" }])
    const { broken, cases } = promptly({ ...input, safety_ms: 400_000 }, lostWakeUp)
    expect(broken.at_ms).toBeLessThan(400_000)
    const { faulty_ms, running_ms } = cases["job.pods-managed-promptly"].clock
    expect(running_ms).toBe(faulty_ms)
  })

  it("stops its clock while a fault keeps the controller from working", () => {
    const pause = { type: "process.pause", id: 1, at_ms: 19_000, process: "controller-manager/0", duration_ms: 100_000 }
    for (const fault of [pause, restart(19_900)]) {
      const { cases, verdict } = promptly(inputOf([fault]))
      const { clock, exempted } = cases["job.pods-managed-promptly"]
      expect([verdict, exempted]).toEqual(["held", { "clock-stopped": 1 }])
      expect(clock.running_ms).toBeLessThan(clock.faulty_ms)
    }
  })
})

describe("a guarantee", () => {
  const malformed = withPods((pod) => ({ ...pod, spec: { ...pod.spec, serviceAccountName: "none" } }))

  it("takes no refusal that the controller has caused for an obstacle", () => {
    expectNearMiss("missing-service-account", ran(inputOf(), malformed).broken).toMatchObject({
      kind: "liveness",
      id: "job.missing-pods-created"
    })
  })

  it("counts the same refusal as an obstacle if the user's template causes it", () => {
    const { cases, verdict } = ran(
      inputOf([], [{ ...job, spec: { template: { spec: { ...podSpec, serviceAccountName: "none" } } } }])
    )
    expect([verdict, cases["job.missing-pods-created"].exempted]).toEqual(["held", { "missing-service-account": 1 }])
  })
})

describe("a case", () => {
  const template = { containers: [{ name: "main", image: "web:1" }] }
  const deployment = { type: "deployment.create", id: 1, at_ms: 5_000, name: "web", replicas: 1, template }
  const exercised = (operation) => {
    const { cases } = ran({ ...smallRun([]), operations: [operation], safety_ms: 30_000 }, {}, "")
    return Object.keys(cases).filter((id) => cases[id].premises > 0)
  }

  it("needs work that was due, or a condition that applied", () => {
    const ids = exercised(deployment)
    expect(ids).toEqual(expect.arrayContaining(["deployment.converges", "kubelet.container-started-promptly"]))
    const idle = /^(service|route|ephemeral-volume|attach-detach|pod-gc|namespace|cloud-[a-z-]+)\./
    expect(ids.filter((id) => idle.test(id))).toEqual([])
  })

  it("of a deadline is a write that did its own work", () => {
    // The pod's image does not exist, so the ReplicaSet's status is written, but no pod becomes available.
    const ids = exercised({ ...deployment, template: { containers: [{ name: "main", image: "missing/web:1" }] } })
    expect(ids).toContain("replica-set.converges-promptly")
    expect(ids).not.toContain("replica-set.ready-pod-becomes-available")
  })

  it("of a Lease needs an external process that holds one", () => {
    const pod = (name) => objectOf("Pod", name, {}, ownedBy("ReplicaSet", "web"))
    const lease = objectOf("Lease", "kube-controller-manager", {}, { namespace: "kube-system" })
    const heldBy = (writer) =>
      new Outcomes({ isExternal: true, replaced: "replicaset-controller" })
        .put(0, "leases", lease)
        .writtenBy(writer)
        .put(1_000, "pods", pod("web-1"))
        .writtenBy("external/manager")
        .check("leader-election.writer-holds-lease")
    expect(heldBy("kube-controller-manager")).toBe("untested")
    expect(heldBy("external/manager")).toBe("held")
  })
})
