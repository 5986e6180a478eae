import { execFileSync } from "node:child_process"
import { describe, expect, it } from "vitest"
import { stepText } from "#harness/run/script/narration.ts"
import { runInputFor } from "#harness/manifests/application/run-input.ts"
import { runTrial, type TrialOptions } from "#harness/manifests/application/trial.ts"
import { packageFile } from "#harness/package-files.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { scenarioAt } from "#harness/scenario.ts"
import { sometimes } from "#properties/framework/property.ts"

const read = (given: object, command: ReadonlyArray<string> = []) => {
  const text = JSON.stringify({ cluster: { nodes: 1 }, manifests: "web.yaml", ...given })
  return scenarioAt(parseDocuments(text, "s.yaml")[0]!, packageFile("traces/fixtures/claims"), { command })
}

/** With a short deadline, to keep the tests cheap. The run goes on after a violation. */
const play = (given: object, choice?: TrialOptions["choice"]) => {
  const { application, checks, steps } = read(given)
  return runTrial({ ...runInputFor(application, steps, 1, checks), healed_ms: 60_000 }, { choice, measuring: [] })
}

const web = "deployment/web"
const pods = (app: string) => ({ kind: "Pod", labels: { app } })
const jobs = { kind: "Job" }
const allReady = "objects.all(p, ready(p))"
const none = "size(objects) == 0"
const some = "size(objects) >= 1"
const scaleToZero = [{ scale: { target: web, replicas: 0 } }, { wait: { select: pods("web"), for: "delete" } }]
const object = (apiVersion: string, kind: string, name: string, spec = {}) => ({
  apiVersion,
  kind,
  metadata: { name },
  spec
})

describe("an expectation", () => {
  const outcomeOf = (claim: object) => play({ expectations: [{ name: "a", ...claim }], steps: scaleToZero })

  it.each([
    [{ select: pods("wbe"), always: allReady }, 'the nearest label is "app=web"'],
    [{ select: { kind: "Deployment", name: "wbe" }, eventually: none }, 'the nearest name is "web"'],
    [{ select: { kind: "Pod", namespace: "defualt" }, always: none }, 'with a Pod is "default"'],
    [{ select: { kind: "Node", namespace: "default" }, always: none }, "a Node has no namespace"],
    [{ select: jobs, eventually: allReady, within: "1s" }, "no Job was observed"],
    [{ select: jobs, eventually: some, optional: true }, "no Job was observed"],
    [{ select: pods("web"), always: "objects.all(p, false)", from: "first-true" }, "never true of a selected object"]
  ])("has no premise: %j", (claim, reason) => {
    const { cases, violations } = outcomeOf(claim)
    expect(violations).toEqual([])
    expect(cases["expect.a"]).toMatchObject({ premises: 0, whyUnexercised: expect.stringContaining(reason) })
  })

  it.each([
    { select: { ...jobs, namespace: "default" }, always: none },
    { select: { kind: "Ingress" }, eventually: none },
    { select: pods("web"), eventually: none },
    { select: { kind: "Deployment" }, eventually: some, within: "1s" }
  ])("holds with a premise: %j", (claim) => {
    const { cases, violations } = outcomeOf(claim)
    expect(violations).toEqual([])
    expect(cases["expect.a"]!.premises).toBeGreaterThan(0)
  })

  it.each([
    [{ select: jobs, eventually: some, within: "1s" }, "expect.a"],
    [{ select: { kind: "Ingress" }, eventually: some }, "expect.a"],
    [{ select: jobs, always: some, from: "start" }, "expect.a.reached"],
    [{ select: pods("web"), always: none }, "expect.a"]
  ])("is violated: %j", (claim, id) => expect(outcomeOf(claim).violations).toMatchObject([{ broken: { id } }]))

  it("may name an unknown kind only if it is optional, or a controller may define the kind", () => {
    const claim = { name: "a", select: { kind: "Ketle" }, always: none }
    const given = { manifests: "kettle.yaml", expectations: [claim] }
    expect(() => read(given)).toThrow('the nearest kind is "Kettle"')
    expect(read(given, ["operator"]).checks.expectations).toHaveLength(1)
    expect(read({ expectations: [{ ...claim, optional: true }] }).checks.expectations).toHaveLength(1)
  })

  it("has no premise if a definition that appears during the run lacks its field", () => {
    const expectations = ["size", "sise"].map((name) => ({
      where: "e.yaml:1",
      expectation: { name, select: { kind: "Kettle" }, always: `object.spec.?${name}.orValue(0) < 9` }
    }))
    const { cases } = runTrial(runInputFor(read({ manifests: "kettle.yaml" }).application, [], 1, { expectations }))
    expect(cases["expect.size"]!.premises).toBe(1)
    expect(cases["expect.sise"]!.whyUnexercised).toContain('Kettle has no field "spec.sise"')
  })
})

it("counts the cases of a user's sometimes and of a selected chart", () => {
  const properties = [true, false].map((isReached) =>
    sometimes(`mine.${isReached}`, "it occurs", () => () => isReached)
  )
  const { cases } = play({}, { properties, only: ["mine.*", "hardware.machine"] })
  expect(cases["mine.true"]!.premises).toBeGreaterThan(0)
  expect(cases).toMatchObject({ "mine.false": { premises: 0 }, "hardware.machine": { premises: 0 } })
})

it("counts finished drains and deleted Jobs, and no default property that had nothing to apply to", () => {
  const exercised = (given: object) =>
    Object.entries(play(given).cases).flatMap(([id, { premises }]) => (premises > 0 ? id : []))
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", image: "backup" }] } }
  const steps = [{ delete: "job/a" }, { drain: "node-a1" }]
  expect(exercised({ manifests: "kettle.yaml" })).toEqual(["app.step-succeeds"])
  expect(exercised({ manifests: object("batch/v1", "Job", "a", { template }), steps })).toEqual([
    "app.pod-scheduled",
    "app.drain-finishes",
    "app.job-starts",
    "app.job-ends",
    "app.step-succeeds"
  ])
})

describe("a requirement", () => {
  const reapply = ["apply", { advance: "3s" }]

  it.each([
    ["available", { manifests: "bare-pod.yaml", steps: reapply }, "Pod default/web does not count"],
    ["steady", { steps: ["settle"] }, "no step disrupted"],
    ["no-failed-requests", { steps: reapply }, "no Service"],
    ["recovers", { steps: [{ loseRegistry: "1s" }, "settle"] }, "no settle step waited during a fault"]
  ])("%s has no premise with %j", (name, given, reason) => {
    const count = play({ ...given, requirements: [name] }).cases[`app.${name}`]
    expect(count).toMatchObject({ premises: 0, whyUnexercised: expect.stringContaining(reason) })
  })

  it("has a premise if it applies", () => {
    const requirements = ["available", "steady", "no-failed-requests", "recovers"]
    const { cases } = play({ manifests: "web-service.yaml", requirements, steps: ["loseRegistry", "settle"] })
    for (const name of requirements) expect(cases[`app.${name}`]!.premises).toBeGreaterThan(0)
  })

  it("applies to a workload that a step creates", () => {
    const steps = [{ apply: "web.yaml" }, "settle", { deletePod: web }]
    const { violations } = play({ manifests: "kettle.yaml", requirements: ["available"], steps })
    expect(violations).toMatchObject([{ broken: { id: "app.available" } }])
  })
})

describe("a step", () => {
  it("is reported if it asserts or does nothing", () => {
    const { undecided, violations, warnings } = play({
      steps: [
        { wait: { target: "deployment/wbe", for: "delete" } },
        { expect: { select: jobs, that: allReady } },
        { expect: { select: pods("wbe"), that: allReady, optional: true } },
        { expect: { select: jobs, that: none } },
        { expect: { target: "secret/db", that: none } },
        { apply: "secret.yaml" },
        ...scaleToZero,
        { deletePod: web },
        { patch: { target: web, patch: [{ op: "add", path: "/spec/replica", value: 1 }] } }
      ]
    })
    expect(violations).toEqual([])
    expect(undecided).toEqual([expect.stringMatching(/step 2 .*name is "web"/), expect.stringContaining("step 3 ")])
    expect(warnings).toMatchObject([
      { id: "step.no-effect" },
      { subject: "Deployment default/web", field: "spec.replica" }
    ])
  })

  it.each([
    [[{ advance: "40h" }, { wait: { target: web, for: "delete", timeout: "40h" } }]],
    [[{ loseRegistry: "40h" }, "settle", { loseRegistry: "40h" }]],
    [[{ scale: { target: web, replicas: 1e6 } }]],
    [[{ patch: { target: web, patch: { spec: { replicas: 1e6 } } } }]],
    [[{ patch: { target: "job/a", patch: [{ op: "add", path: "/spec/parallelism", value: 1e6 }] } }]],
    [[{ apply: "million-replicas.yaml" }]]
  ])("is refused beyond a limit: %j", (steps) => expect(() => read({ steps })).toThrow(/yaml:\d+: .*limit/))

  const target = "secret/db"
  it.each([
    { expect: { target, that: "size(object.data) == 2 && size(object.metadata) > 0" } },
    { expect: { target, that: `object.data['password'] != '${btoa("marmalade-42")}'` } },
    { expect: { target, that: "object.data.password" } },
    { expect: { target, that: "object.data[object.data.password] == ''" } },
    { patch: { target, patch: { stringData: { new: "marmalade-43" }, immutable: 1 } } },
    { patch: { target, patch: [{ op: "test", path: "/data/password", value: "marmalade" }] } }
  ])("prints no value of a Secret: %j", (step) => {
    const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "marmalade" }
    const given = {
      manifests: "secret.yaml",
      steps: [{ patch: { target, patch: { metadata: { annotations } } } }, step]
    }
    const commands = read(given).steps.map((played) => stepText(played, ""))
    const { undecided, violations } = play(given)
    const messages = [...violations.map(({ broken }) => broken.message), ...undecided]
    expect(messages).not.toEqual([])
    expect([...messages, ...commands].join()).not.toMatch(/marmalade|bWFybWFs/)
  })

  it("is printed so that a shell passes the simulated arguments", () => {
    const patch = { spec: { note: "it's $(echo x) o'clock" } }
    const { steps } = read({ manifests: "kettle.yaml", steps: [{ patch: { target: "kettle/a b", patch } }] })
    const script = `kubectl() { printf '%s\\n' "$@"; }; ${stepText(steps[0]!, "")}`
    const words = execFileSync("sh", ["-c", script], { encoding: "utf8" }).trim().split("\n")
    expect(words).toEqual(["patch", "kettles.shop.example/a b", "--type", "merge", "-p", JSON.stringify(patch)])
  })
})

describe("manifests", () => {
  it.each([false, true])("get warnings for references to nothing; misspelt: %s", (isMisspelt) => {
    const name = isMisspelt ? "wbe" : "web"
    const pod = object("v1", "Pod", "db", { containers: [{ ports: [{ containerPort: 8080 }] }] })
    const { warnings } = read({
      cluster: { programs: [{ image: `example.com/${name}` }, { image: "later" }] },
      steps: [{ setImage: { target: web, image: "later:2" } }],
      manifests: [
        "web.yaml",
        { ...pod, metadata: { name: "db", labels: { app: "db" } } },
        object("autoscaling/v1", "HorizontalPodAutoscaler", "a", { scaleTargetRef: { kind: "Deployment", name } }),
        object("policy/v1", "PodDisruptionBudget", "a", { selector: { matchLabels: { app: name } } }),
        object("v1", "Service", "a", {
          selector: { app: "db" },
          ports: [{ port: 80, targetPort: isMisspelt ? 8008 : 8080 }]
        })
      ]
    })
    const fields = ["spec.scaleTargetRef", "spec.selector", "spec.ports[0].targetPort", "programs[0].image"]
    expect(warnings.map(({ field }) => field)).toEqual(isMisspelt ? fields : [])
  })

  it.each([
    ["ServiceMonitor", "site", "frontend", true],
    ["Database", "site", "wbe", true],
    ["Database", "web", "frontend", true],
    ["Database", "web", "orders-primary", false],
    ["Database", "site", "postgres", true]
  ])("with a %s have the Service %s for app=%s checked: %s", (kind, name, app, isChecked) => {
    const service = object("v1", "Service", name, { selector: { app } })
    const { application } = read({ manifests: ["web.yaml", service, object("shop.example/v1", kind, "orders")] })
    expect(application.uncheckedServices).toHaveLength(isChecked ? 0 : 1)
  })

  it("may reuse a built-in kind's name, but not in a misspelt group", () => {
    const withGroup = (group: string) => read({ manifests: object(`${group}/v1`, "NetworkPolicy", "a") })
    expect(withGroup("projectcalico.org").kindsWithoutDefinition).toEqual(["NetworkPolicy"])
    for (const group of ["network.k8s.io", "networking.k8.io", "networking.io"]) {
      expect(() => withGroup(group)).toThrow('its apiVersion is "networking.k8s.io/v1"')
    }
  })
})
