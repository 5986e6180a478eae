/** The rules of docs/reference/meaning.md that the generator of library/meaning.test.ts does not reach. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { always, eventually, holds, Inconclusive, leadsTo, scenario, sometimes, Violated } from "#properties/library.ts"
import { copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { newDirectory } from "#properties/testing/cli.ts"
import { runDetails } from "#properties/testing/run-details.ts"

const containers = (image = "web:1", fields = {}) => [{ name: "main", image, ...fields }]
const pod = (name, spec = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { containers: containers(), ...spec }
})
const workload = (kind, image, spec = {}) => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name: "web" },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: "web" } },
    template: { metadata: { labels: { app: "web" } }, spec: { containers: containers(image) } },
    ...spec
  }
})
const cronJob = (schedule, command, spec = {}) => ({
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: { name: "report" },
  spec: {
    schedule,
    jobTemplate: {
      spec: {
        backoffLimit: 0,
        template: { spec: { restartPolicy: "Never", containers: containers("c:1", { command }) } }
      }
    },
    ...spec
  }
})
const cordon = { patch: { target: "node/node-a1", patch: { spec: { unschedulable: true } } } }

/** "held", or the verdict with its message. */
const verdictOf = async ({ expectation, ...given }, property) => {
  const expectations = expectation && [{ name: "claim", ...expectation }]
  const only = [property?.id ?? "expect.claim*"]
  const options = { properties: property ? [property] : [], out: newDirectory() }
  try {
    await scenario({ cluster: { nodes: 1 }, only, expectations, ...given }, options)
    return "held"
  } catch (error) {
    if (error instanceof Violated || error instanceof Inconclusive) return `${error._tag}: ${error.message}`
    throw error
  }
}
const about = { id: "mine.claim", says: "the claim", each: "pods" }

it.each([
  [180_000, /^held/],
  [10_000, /^Violated/]
])("a deadline of %i ms pauses while its component is down, and then counts", async (within_ms, verdict) => {
  const isOrphan = ({ spec }, { now }) => spec.nodeName !== undefined && now.nodes.named(spec.nodeName) === undefined
  const property = leadsTo({ ...about, needs: ["nodes"], by: "controller-manager", within_ms, while: isOrphan })
  const crash = { inject: { type: "process.crash", process: "controller-manager/0", restart_ms: 900_000 } }
  const steps = [{ apply: pod("p") }, { advance: "10s" }, crash, { delete: "node/node-a1" }, { advance: "20m" }]
  expect(await verdictOf({ steps }, property)).toMatch(verdict)
})

describe("a property is evaluated again", () => {
  const steps = [{ apply: pod("p") }, { advance: "1m" }, cordon, { advance: "5m" }, { uncordon: "node-a1" }]
  const isCordoned = ({ spec }, { now }) => now.nodes.named(spec.nodeName ?? "")?.spec.unschedulable === true

  it("when another object changes, and the report shows what it read", async () => {
    const verdict = await verdictOf({ steps }, always({ ...about, check: (...read) => !isCordoned(...read) }))
    expect(verdict).toMatch(/^Violated[^]*Pod default\/p[^]*spec\.unschedulable/)
    expect(await verdictOf({ steps }, sometimes({ ...about, while: isCordoned }))).toBe("held")
  })

  it("but not if it is about the change itself", async () => {
    const isBinding = ({ spec }, { previous }) => spec.nodeName !== previous?.spec.nodeName
    const check = (...read) => !isCordoned(...read)
    expect(await verdictOf({ steps }, always({ ...about, while: isBinding, check }))).toBe("held")
    expect(await verdictOf({ steps }, always({ ...about, each: "pods.updated", check }))).toBe("held")
  })

  it("although `related` omits the object", async () => {
    const property = leadsTo({ ...about, while: isCordoned, related: { nodes: () => [] }, within_ms: 60_000 })
    expect(await verdictOf({ steps }, property)).toMatch(/^Violated/)
  })

  it("when the time or the containers change", async () => {
    const isYoungerThan =
      (age_ms) =>
      ({ metadata }, { at_ms, history }) =>
        history.epoch_ms + at_ms - Date.parse(metadata.creationTimestamp) < age_ms
    expect(await verdictOf({ steps }, always({ ...about, check: isYoungerThan(120_000) }))).toMatch(/^Violated/)
    expect(await verdictOf({ steps }, always({ ...about, check: isYoungerThan(7_200_000) }))).toBe("held")
    const isIdle = ({ metadata }, { history }) => history.containers.onNode(metadata.name).length === 0
    expect(await verdictOf({ steps }, always({ ...about, each: "nodes", check: isIdle }))).toMatch(/^Violated/)
  })

  it("and is inconclusive if it reads Endpoints without asking for them", async () => {
    const claim = { ...about, check: (_, { now }) => now.endpoints.all().length === 0 }
    const service = {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "web" },
      spec: { selector: { app: "web" }, ports: [{ port: 80 }] }
    }
    const given = { manifests: [workload("Deployment"), service], steps: [{ advance: "1s" }] }
    expect(await verdictOf(given, always(claim))).toMatch(/^Inconclusive.*"needs"/)
    expect(await verdictOf(given, always({ ...claim, needs: ["endpoints"] }))).toMatch(/^Violated/)
  })
})

describe("an `always` expectation", () => {
  const ofPods = (expression) => ({ select: { kind: "Pod" }, always: expression })
  const ofDeployment = (expression) => ({ select: { kind: "Deployment" }, always: expression })
  const rollOut = { setImage: { target: "deployment/web", image: "web:2" } }
  const pinned = '!object.spec.containers[0].image.endsWith(":latest")'

  it.each([
    ["a later pod that is replaced", ofPods(pinned), "web:latest"],
    ["a later pod that never starts", ofPods(pinned), "missing/web:latest"],
    ["a later set", ofPods('objects.all(p, p.spec.containers[0].image == "web:2")'), "web:1"],
    ["a later status", ofDeployment("object.status.readyReplicas == 3"), "web:1"]
  ])("is violated by %s", async (_, expectation, image) => {
    const scale = { scale: { target: "deployment/web", replicas: 3 } }
    const steps = [{ apply: workload("Deployment", image) }, { advance: "20s" }, rollOut, { advance: "20s" }, scale]
    expect(await verdictOf({ expectation, steps })).toMatch(/^Violated: Safety violation: expect\.claim\n/)
  })

  it("is violated by a later object that the user corrects", async () => {
    const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c" }, data: { level: "debug" } }
    const expectation = { select: { kind: "ConfigMap", name: "c" }, always: 'object.data.level != "debug"' }
    const correct = { patch: { target: "configmap/c", patch: { data: { level: "info" } } } }
    const steps = [{ apply: settings }, { advance: "20s" }, correct]
    expect(await verdictOf({ expectation, steps })).toMatch(/^Violated/)
  })

  it("is violated by pods that run together only briefly", async () => {
    const job = (parallelism) => {
      const { jobTemplate } = cronJob("", ["sleep", "10"]).spec
      const spec = { ...jobTemplate.spec, parallelism, completions: 4 }
      return { apiVersion: "batch/v1", kind: "Job", metadata: { name: "j" }, spec }
    }
    const expectation = ofPods('size(objects.filter(p, p.status.phase in ["Pending", "Running"])) <= 2')
    const steps = [{ advance: "2m" }]
    expect(await verdictOf({ expectation, steps: [{ apply: job(4) }, ...steps] })).toMatch(/^Violated/)
    expect(await verdictOf({ expectation, manifests: [job(4)], steps })).toMatch(/^Violated/)
    expect(await verdictOf({ expectation, manifests: [job(2)], steps })).toBe("held")
  })

  it.each([
    ["Deployment", ofDeployment("object.status.unavailableReplicas == 0")],
    ["StatefulSet", ofPods("objects.all(p, ready(p))")]
  ])("is violated by a starting %s once %j has been true", async (kind, expectation) => {
    const given = { expectation, manifests: [workload(kind, "web:1")], steps: [{ advance: "1s" }] }
    expect(await verdictOf(given)).toMatch(/^Violated/)
  })

  it.each([
    ["Deployment", ofDeployment("object.status.availableReplicas == 2")],
    ["StatefulSet", ofPods("size(objects.filter(p, ready(p))) == 2")],
    ["StatefulSet", ofPods("ready(object)")]
  ])("lets a %s start under $always", async (kind, expectation) => {
    const slow = workload(kind, "web:1", { minReadySeconds: 200 })
    const steps = [{ advance: "1s" }, { advance: "10m" }]
    expect(await verdictOf({ expectation, manifests: [slow], steps })).toBe("held")
    expect(await verdictOf({ expectation, steps: [{ apply: slow }, ...steps] })).toBe("held")
  })
})

describe("a CronJob", () => {
  const noJobFails = { select: { kind: "Job" }, eventually: '!condition(object, "Failed")' }
  const jobsComplete = { select: { kind: "Job" }, eventually: 'condition(object, "Complete")' }
  const steps = [{ advance: "1s" }]

  it("has one scheduled run before the verdict", async () => {
    const hourly = (command) => ({ manifests: [cronJob("20 * * * *", command)], expectation: noJobFails, steps })
    expect(await verdictOf(hourly(["false"]))).toMatch(/^Violated/)
    expect(await verdictOf(hourly(["true"]))).toBe("held")
  })

  it("has no exempt Job until one has finished", async () => {
    const replacing = (seconds) => [cronJob("*/2 * * * *", ["sleep", seconds], { concurrencyPolicy: "Replace" })]
    expect(await verdictOf({ manifests: replacing("600"), expectation: jobsComplete, steps })).toMatch(/^Violated/)
    expect(await verdictOf({ manifests: replacing("60"), expectation: jobsComplete, steps })).toBe("held")
  })

  it("that runs after the limit leaves undecided only what concerns its work", async () => {
    const given = { manifests: [workload("Deployment"), cronJob("0 20 * * *", ["false"])], steps }
    const claim = { ...about, check: ({ status }) => status.phase !== "Failed" }
    expect(await verdictOf(given, eventually(claim))).toMatch(/^Inconclusive.*next scheduled run of CronJob/)
    const isWeb = ({ metadata }) => metadata.labels?.app === "web"
    expect(await verdictOf(given, eventually({ ...claim, while: isWeb }))).toBe("held")
  })
})

it("a claim that names an Event which Plimsoll does not write is inconclusive", async () => {
  const given = { manifests: [pod("p")], steps: [{ advance: "1s" }] }
  const never = (reason) => ({ select: { kind: "Event" }, always: `object.reason != "${reason}"`, from: "start" })
  expect(await verdictOf({ ...given, expectation: never("FailedMount") })).toMatch(/^Inconclusive.*FailedMount/)
  expect(await verdictOf({ ...given, expectation: never("Scheduled") })).toMatch(/^Violated/)
  expect(await verdictOf({ ...given, expectation: never("BackOff") })).toBe("held")
  const mounts = always({ ...about, each: "events", check: ({ reason }) => reason !== "FailedMount" })
  expect(await verdictOf(given, mounts)).toMatch(/^Inconclusive.*FailedMount/)
  const step = { expect: { select: { kind: "Event" }, that: 'objects.exists(e, e.reason == "FailedMount")' } }
  await expect(scenario({ ...given, steps: [step] }, { out: newDirectory() })).rejects.toThrow(Inconclusive)
})

it("a deadline that began in no wait is inconclusive, although each wait has ended", async () => {
  const waiting = { ...about, while: ({ spec }) => spec.nodeName === undefined, within_ms: 60_000 }
  const given = { steps: [{ apply: pod("p") }] }
  expect(await verdictOf(given, leadsTo({ ...waiting, from_ms: () => 1e12 }))).toMatch(/^Inconclusive.*never began/)
  expect(await verdictOf(given, leadsTo({ ...waiting, from_ms: () => 0 }))).toBe("held")
})

it.each([
  [{ duringFault: true }, /unknown key "duringFault"; the nearest key is "duringFaults"/],
  [{ duringFaults: "false" }, /true or false/],
  [{ needs: ["node"] }, /"node", which is no resource; the nearest name is "nodes"/],
  [{ unless: [{ name: "slow", when: () => true, atMost: 5 }] }, /unknown key "atMost"/]
])("a declaration with %j is refused", (fields, message) => {
  expect(() => leadsTo({ ...about, while: () => true, within_ms: 1, ...fields })).toThrow(message)
})

it("fast-check skips an input of `holds` that has no case, and fails if no input has one", async () => {
  const objects = [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c" } }, pod("p")]
  const inputs = objects.map((apply) => inputOfScenario({ cluster: { nodes: 1 }, steps: [{ apply }] }))
  const checked = (values) =>
    runDetails(fc.property(fc.constantFrom(...values), holds([always({ ...about, check: () => true })])), {
      examples: [[inputs[0]]],
      numRuns: 2,
      maxSkipsPerRun: 3,
      seed: 1
    })
  expect(await checked([inputs[1]])).toMatchObject({ failed: false, numSkips: 1 })
  expect(await checked([inputs[0]])).toMatchObject({ failed: true, numRuns: 0 })
})

it("`holds` refuses properties of which it can check none", () => {
  expect(() => holds([sometimes({ ...about, while: () => true })])).toThrow(/check\(\)/)
})

it("`check -f` deletes the pod of a stuck StatefulSet only for its own properties", async () => {
  const directory = copyOfCases("defaults/claims")
  const claim = { name: "two", select: { kind: "StatefulSet" }, eventually: "object.status.readyReplicas == 2" }
  writeFileSync(join(directory, "two.yaml"), JSON.stringify({ expectations: [claim] }))
  const check = (...flags) =>
    inDirectory(directory, "check", "-f", "db.yaml", "--runs", "12", "--seed", "1", "--jobs", "1", ...flags)
  expect(await check()).toMatchObject({ status: 0, stdout: expect.stringContaining("stuck-rollback") })
  const { status, stdout } = await check("--properties", "two.yaml")
  expect([status, stdout.trimEnd().split("\n").at(-1)]).toEqual([2, "violated: expect.two does not hold"])
})

describe("in a recording", () => {
  const judged = async (claim, edit = (text) => text) => {
    const directory = copyOfCases("defaults/recordings")
    const file = join(directory, "scaled.ndjson")
    writeFileSync(file, edit(readFileSync(file, "utf8")))
    const expectation = { name: "claim", select: { kind: "Deployment" }, ...claim }
    writeFileSync(join(directory, "claim.yaml"), JSON.stringify({ expectations: [expectation] }))
    return (await inDirectory(directory, "judge", file, "--properties", "claim.yaml", "--only", "expect.claim")).status
  }

  it("an assumption matters only if the recording may have broken it before a violation", async () => {
    const single = "object.spec.replicas == 1"
    expect(await judged({ always: single, assume: { never: ["drain"] } })).toBe(1)
    expect(await judged({ always: single, assume: { faults: [] } })).toBe(5)
    expect(await judged({ always: "object.spec.replicas >= 1", assume: { never: ["scale"] } })).toBe(0)
  })

  it("an old object has started", async () => {
    expect(await judged({ always: "object.spec.replicas == 2" })).toBe(1)
  })
})
