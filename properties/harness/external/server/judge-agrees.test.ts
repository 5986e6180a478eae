/** `judge` on the trace of a session reaches the verdict of that session. */
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished, vi } from "vitest"
import { judgeFiles } from "#harness/modes/judge/check.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { headerOf, judging } from "#harness/options/checks.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import { packageFile } from "#harness/package-files.ts"
import { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { SessionFiles } from "#harness/external/server/session-files.ts"
import { sessionInput } from "#harness/modes/serve/session-input.ts"
import { withoutComponent } from "#harness/external/server/without.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const spec = { containers: [{ name: "main", image: "nginx" }] }
const template = { metadata: { labels: { app: "web" } }, spec }
const create = (resource: string, apiVersion: string, kind: string, fields: object = {}): object => ({
  verb: "create",
  resource,
  object: { apiVersion, kind, metadata: { name: "web" }, ...fields }
})
const namespace = [
  { ...create("namespaces", "v1", "Namespace"), namespace: "" },
  { verb: "delete", resource: "namespaces", namespace: "", name: "web" }
]
const pod = create("pods", "v1", "Pod", { spec })
const deployment = create("deployments", "apps/v1", "Deployment", {
  spec: { selector: { matchLabels: { app: "web" } }, template }
})
const jobTemplate = { spec: { template: { spec: { ...spec, restartPolicy: "Never" } } } }
const cronJob = create("cronjobs", "batch/v1", "CronJob", { spec: { schedule: "* * * * *", jobTemplate } })
const configMap = create("configmaps", "v1", "ConfigMap")
const hasData = { select: { kind: "ConfigMap", name: "web" }, eventually: "has(object.data)" }
const watch = { event: { type: "operator.continued", cause: "no open watch" } }
const crash = { event: { type: "operator.violated", id: "operator.keeps-running", message: "it exited" } }
const api = sessionInput(1, { profile: "api" })
const controllers = sessionInput(1, { profile: "controllers" })
const withoutScheduler = { ...withoutComponent(sessionInput(1), "scheduler"), healed_ms: 0 }

interface Session {
  readonly name: string
  readonly input?: RunInput
  /** Requests, faults, events of a process, and waits. */
  readonly steps: ReadonlyArray<object>
  readonly expectation?: object
  /** Writes the trace without the session's end, as release 0.2.0 did. */
  readonly isOld?: true
  readonly verdict: string
}

const sessions: ReadonlyArray<Session> = [
  { name: "a deleted namespace", steps: namespace, verdict: "held" },
  { name: "an old trace", steps: namespace, isOld: true, verdict: "held" },
  { name: "the controllers profile", input: controllers, steps: namespace, verdict: "held" },
  { name: "the api profile", input: api, steps: [deployment], verdict: "held" },
  { name: "an old trace of the api profile", input: api, steps: [deployment], isOld: true, verdict: "held" },
  { name: "a CronJob", steps: [cronJob, { wait_s: 70 }], verdict: "held" },
  {
    name: "a lost node",
    verdict: "held",
    steps: [deployment, { fault: { type: "machine.powerLoss", machine: "node-a1" } }, { wait_s: 60 }]
  },
  {
    name: "a safety violation",
    input: api,
    steps: [configMap],
    verdict: "safety",
    expectation: { select: hasData.select, always: "has(object.data)", from: "start" }
  },
  { name: "an unmet expectation", input: api, steps: [configMap], expectation: hasData, verdict: "liveness" },
  {
    name: "a deadline after the last event",
    input: api,
    steps: [configMap],
    verdict: "liveness",
    expectation: { ...hasData, within: "2m" }
  },
  {
    name: "a deadline after the end",
    input: api,
    steps: [configMap],
    verdict: "unknown",
    expectation: { ...hasData, within: "10h" }
  },
  { name: "no replacement", input: withoutScheduler, steps: [{ wait_s: 5 }], verdict: "unknown" },
  { name: "a replacement without work", input: withoutScheduler, steps: [watch, { wait_s: 20 }], verdict: "held" },
  { name: "a replacement that exits", input: withoutScheduler, steps: [watch, crash], verdict: "safety" },
  { name: "an idle replacement", input: withoutScheduler, steps: [watch, pod, { wait_s: 900 }], verdict: "liveness" }
]

const perform = async (cluster: LiveCluster, step: object): Promise<void> => {
  if ("wait_s" in step) return cluster.advance(step.wait_s * 1_000)
  if ("fault" in step) return cluster.inject(step.fault)
  if ("event" in step) return cluster.note(step.event)
  const user = { name: "test", groups: ["system:masters"] }
  expect(await cluster.send("kubectl", { namespace: "default", user, ...step }).result).not.toHaveProperty("status")
}

it.each(sessions)(
  "agrees on $name: $verdict",
  async ({ expectation, input = sessionInput(1), isOld, steps, verdict }) => {
    const directory = newDirectory()
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const properties = expectation && join(directory, "expectations.yaml")
    if (properties) writeFileSync(properties, JSON.stringify({ expectations: [{ name: "data", ...expectation }] }))
    const choice = await loadChoice({ properties })
    const epoch_ms = Date.UTC(2099, 0, 1)
    const dated = { ...input, topology: { ...input.topology, epoch_ms } }
    const files = new SessionFiles(directory, "session", dated)
    const checks = judging(undefined, choice).options
    vi.setSystemTime(epoch_ms + 10_000)
    onTestFinished(() => void vi.useRealTimers())
    const cluster = new LiveCluster({
      input: dated,
      checks,
      files,
      onViolation: () => {},
      onFailure: expect.unreachable
    })
    for (const step of steps) await perform(cluster, step)
    const { input: whole, result } = await cluster.finish()
    files.finish(headerOf(isOld ? { ...whole, until_ms: undefined } : whole, result.broken, { why: "a test" }))
    expect(result.verdict, result.broken?.message).toBe(verdict)

    const judged = await judgeFiles([files.trace], choice)
    const found = judged.verdicts.flatMap(({ breach, id }) => (breach ? [[id, breach.kind, breach.at]] : []))
    const served = result.all.map(({ at_ms, id, kind }) => [id, kind, new Date(epoch_ms + at_ms).toISOString()])
    expect(new Set(found)).toEqual(new Set(served))
    if (served.length === 0) expect(judged.undecided).toEqual(result.undecided)
  }
)

it("does not require quiescence of a run that ended when its application had settled", async () => {
  const { verdicts } = await judgeFiles([packageFile("traces/fixtures/releases/f586f01a/written/resilience.ndjson.gz")])
  expect(verdicts.filter(({ verdict }) => verdict === "broken")).toEqual([])
  expect(verdicts.find(({ id }) => id === "cluster.quiesces")?.verdict).toBe("not judged")
})
