import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { always, identified } from "#properties/framework/property.ts"
import { disturbancesIn } from "#harness/checks/users/assumptions.ts"
import { run } from "#harness/run.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { readBatch } from "#harness/search/real-runs/batches.ts"
import { judged } from "#harness/search/real-runs/violations.ts"
import { copyOfCases, inDirectory } from "#properties/testing/cases.ts"

/** A forced deletion violates it, and so does a grace period of 0. */
const graceful = (assume) => {
  const cwd = copyOfCases("meaning")
  const text = `import { always } from "plimsoll"
    export const graceful = always({
      id: "my.graceful", says: "a user's deletion of a running pod has a grace period", each: "pods.updated",
      while: (pod, { line, previous }) => line.event.writer === "kubectl" && pod.status.phase === "Running" &&
        pod.metadata.deletionTimestamp !== undefined && previous.metadata.deletionTimestamp === undefined &&
        pod.spec.terminationGracePeriodSeconds > 0,
      check: ({ metadata }) => metadata.deletionGracePeriodSeconds > 0, ${assume}
    })`
  writeFileSync(join(cwd, "mine.mjs"), text)
  return cwd
}
const fixed = ["--properties", "mine.mjs", "--only", "my.*", "--no-examples", "--seed", "1", "--jobs", "1"]
const search = (cwd, runs, ...flags) => inDirectory(cwd, "check", ...fixed, "--runs", runs, ...flags)

describe("the search", () => {
  it("prints the assumption that excludes a counterexample, under which the property then holds", async () => {
    const refuted = await search(graceful(""), "300")
    const [line] = /assume: \{.*\}/.exec(refuted.stdout)
    expect([refuted.status, line]).toEqual([1, 'assume: { never: ["force-delete"] }'])
    const { status, stdout } = await search(graceful(line), "60")
    expect(status).toBe(0)
    expect(stdout).toMatch(/Assumed +my.graceful: no force-delete/)
    expect(stdout).toMatch(/^held: .*assuming no force-delete/m)
  })

  it("takes assumptions from the flags, and is inconclusive if they leave no run", async () => {
    const { status, stdout } = await search(
      graceful(""),
      "20",
      "--faults",
      "none",
      "--never",
      "delete-pod,drain",
      "--json"
    )
    const { faults, report } = JSON.parse(stdout)
    expect([status, faults]).toEqual([5, {}])
    expect(report.claims[0].assume).toEqual({ faults: [], never: ["delete-pod", "drain"] })
  })

  it("has devices under assumptions too", async () => {
    const cwd = copyOfCases("meaning")
    const text = `import { always } from "plimsoll"
      export const exclusive = always({
        id: "my.exclusive", says: "an allocated claim has one consumer", each: "resourceclaims", assume: { faults: [] },
        while: ({ status }) => status?.allocation !== undefined,
        check: ({ status }) => (status.reservedFor ?? []).length <= 1
      })`
    writeFileSync(join(cwd, "mine.mjs"), text)
    const { status, stdout } = await search(cwd, "100", "--shrink-seconds", "0")
    expect(status).toBe(1)
    expect(stdout).toMatch(/my.exclusive: violated in run/)
  })

  it("names an unknown assumption", async () => {
    const { status, stderr } = await search(graceful('assume: { never: ["forced-delete"] }'), "1")
    expect([status, stderr]).toEqual([64, expect.stringContaining('the nearest name is "force-delete"')])
  })
})

it.each(["--faults=none", "--never=force-delete"])("%s needs properties of the user's", async (flag) => {
  const { status, stderr } = await inDirectory(graceful(""), "check", flag)
  expect([status, stderr]).toEqual([64, expect.stringContaining("give --properties FILE")])
})

it("a scenario is judged up to the step that breaks an assumption", async () => {
  const cwd = graceful("")
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p" },
    spec: { containers: [{ name: "c", image: "c:1" }] }
  }
  const statusWith = async (steps, assume) => {
    const expectation = { name: "plain", select: { kind: "Pod" }, always: "!has(object.metadata.annotations)", assume }
    const scenario = { cluster: { nodes: 1 }, manifests: [pod], expectations: [expectation], steps }
    writeFileSync(join(cwd, "s.yaml"), JSON.stringify(scenario))
    return (await inDirectory(cwd, "run", "s.yaml")).status
  }
  const label = { patch: { target: "pod/p", patch: { metadata: { annotations: { a: "b" } } } } }
  const outage = [{ loseRegistry: "5s" }, { advance: "1s" }]
  expect(await statusWith([...outage, label], { faults: ["registry"] })).toBe(1)
  expect(await statusWith([label, ...outage], { faults: [] })).toBe(1)
  expect(await statusWith([...outage, label], { faults: [] })).toBe(5)
})

it("a recording that breaks an assumption is not judged", () => {
  const [recording] = readBatch("attachment-not-listed")
  const violationsWith = (assume) =>
    judged(recording, [identified(always({ id: "no", says: "", each: "pods", check: () => false, assume }))]).violations
  expect(violationsWith({ never: ["clock-jump"] })).toHaveLength(1)
  expect(violationsWith({ faults: [], never: ["delete-pod", "force-delete", "scale", "edit"] })).toEqual([])
})

describe("a user's write", () => {
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } }
  }
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }]
  const spec = { volumes, containers: [{ name: "c", image: "c:1" }] }
  const manifests = [claim, { apiVersion: "v1", kind: "Pod", metadata: { name: "p" }, spec }]
  const patch = (target, changes) => ({ patch: { target, type: "merge", patch: changes } })
  const release = patch("persistentvolumeclaim/data", { metadata: { finalizers: null } })
  const forcedDeletion = { delete: { target: "pod/p", force: true } }
  const taints = [{ key: "a", effect: "NoSchedule" }]

  it.each([
    [
      ["delete-volume", "finalizer"],
      [{ delete: "persistentvolumeclaim/data" }, release]
    ],
    [["finalizer", "edit"], [release]],
    [["delete-volume"], [{ delete: "persistentvolumeclaim/data" }]],
    [
      ["delete-pod", "force-delete"],
      [{ delete: "pod/p" }, forcedDeletion]
    ],
    [["drain", "edit-node"], [patch("node/node-a1", { spec: { unschedulable: true, taints } })]]
  ])("counts as %j", (names, steps) => {
    const lines = []
    const input = inputOfScenario({ seed: 1, cluster: { nodes: 1 }, manifests, steps })
    run(fastest(input, []), { properties: [], waitsFor: [], record: (line) => lines.push(line) })
    expect(disturbancesIn(lines)).toEqual(names)
  })
})
