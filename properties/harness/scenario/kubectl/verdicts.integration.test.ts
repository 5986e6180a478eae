/** Which results of the real kubectl count, and on which clock its timers run. */
import { rmSync, writeFileSync } from "node:fs"
import { delimiter, join } from "node:path"
import { afterAll, expect, it, vi } from "vitest"
import { executablePath } from "#harness/processes/executable.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { newDirectory } from "#properties/testing/cli.ts"

const directory = copyOfCases("kubectl")
const bin = newDirectory()
afterAll(() => [directory, bin].forEach((path) => rmSync(path, { recursive: true })))

it.each(casesOf("kubectl"))("$name", async ({ args, codes, output }) => {
  const { status, stderr, stdout } = await inDirectory(directory, ...args)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout + stderr).toMatch(output)
})

const run = async (...steps) => {
  const written = steps.map((step) => (typeof step === "string" ? { kubectl: step } : step))
  const scenario = { cluster: { nodes: 1 }, only: ["app.step-succeeds"], steps: written }
  writeFileSync(join(directory, "s.json"), JSON.stringify(scenario))
  const { status, stderr, stdout } = await inDirectory(directory, "run", "s.json")
  return { status, text: stdout + stderr }
}
const ended = (status, text) => ({ status, text: expect.stringContaining(text) })
const held = ended(0, "held: ")
const failing = (command, fields = {}) => ({ kubectl: { command, fails: true, ...fields } })
const printing = (command, prints) => ({ kubectl: { command, prints } })
const web = "create deployment web --image web:1"
const pod = (name, fields = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, ...fields },
  spec: { containers: [{ name: "main", image: "web:1" }] }
})

it.each([
  ["get pods --wach", "unknown flag"],
  [failing("get podz"), "podz"],
  [failing("get nodes -o yml"), "yml"],
  [failing("apply -f held-pod.yaml -f absent.yaml"), "absent.yaml"],
  [failing("delete -f held-pod.yaml -f absent.yaml"), "absent.yaml"],
  [failing("apply -f -", { stdin: "a: [" }), "error"],
  [failing("patch node node-a1 -p 'a: ['"), "unable to parse"]
])("%j is bad input", async (step, text) => {
  const result = await run(step)
  expect(result).toEqual(ended(64, "the cluster did not cause this failure"))
  expect(result.text).toContain(text)
})

it("counts the failures that the cluster causes", async () => {
  const names = { kind: "Note", plural: "notes" }
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }]
  const definition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "notes.example.com" },
    spec: { group: "example.com", scope: "Namespaced", names, versions }
  }
  const result = await run(
    web,
    "apply -f held-pod.yaml",
    failing("get notes"),
    failing("apply -f -", { stdin: { apiVersion: "example.com/v1", kind: "Note", metadata: { name: "a" } } }),
    { kubectl: { command: "apply -f -", stdin: definition } },
    failing("apply -f -", { stdin: pod("Invalid_Name") }),
    failing("apply -f -", { stdin: { ...pod("a"), unknown: 1 } }),
    failing(`patch deployment web -p '{"spec":{"replicas":-1}}'`),
    failing("label deployment web app=other"),
    failing("rollout undo deployment/web"),
    failing("rollout resume deployment/web"),
    failing("scale deployment/web --current-replicas 5 --replicas 2"),
    failing("wait deployment/web --for condition=Never --timeout 0"),
    failing("wait pod -l app=none --for condition=Ready"),
    failing("drain node-a1"),
    { loseControlPlane: {} },
    failing("get pods")
  )
  expect(result).toEqual(held)
})

it.each([
  ["KILL", true],
  ["KILL", false],
  ["TERM", true]
])("is inconclusive if kubectl gets SIG%s while it waits (fails: %s)", async (signal, fails) => {
  // The process replaces itself with kubectl, and gets the signal two seconds later.
  const killer = `case "$*" in *Never*) (sleep 2; kill -s ${signal} $$) >/dev/null 2>&1 & ;; esac`
  writeFileSync(join(bin, "kubectl"), `#!/bin/sh\n${killer}\nexec '${executablePath("kubectl")}' "$@"\n`, {
    mode: 0o755
  })
  vi.stubEnv("PATH", bin + delimiter + process.env.PATH)
  const waiting = { kubectl: { command: "wait deployment/web --for condition=Never --timeout 60h", fails } }
  const falseClaim = { expect: { select: { kind: "Deployment" }, that: "false" } }
  const result = await run(web, waiting, falseClaim).finally(() => vi.unstubAllEnvs())
  expect(result).toEqual(ended(5, "kubectl was killed"))
})

it("polls, retries and ends watches in simulated time", async () => {
  const moved = { ...pod("held"), spec: { ...pod("held").spec, nodeName: "elsewhere" } }
  const result = await run(
    "apply -f held-pod.yaml",
    failing("apply --force --timeout 30m -f -", { stdin: moved }),
    failing("replace --force -f held-pod.yaml"),
    printing("get pods --watch --request-timeout 5m", "held"),
    printing("get pod held", " 40m"),
    printing("describe pod held", " 40m ")
  )
  expect(result).toEqual(held)
})

it("goes on waiting through an outage of the control plane", async () => {
  const slow = pod("slow", { annotations: { "plimsoll/run-time": "10m" } })
  const result = await run(
    { kubectl: { command: "apply -f -", stdin: { ...slow, spec: { ...slow.spec, restartPolicy: "Never" } } } },
    { loseControlPlane: { for: "3m", atWrite: 6 } },
    "wait pod/slow --for jsonpath={.status.phase}=Succeeded --timeout 30m"
  )
  expect(result).toEqual(held)
})

it("has no timeout of its own for a rollout that makes progress", async () => {
  const container = { name: "main", image: "web:1", readinessProbe: { tcpSocket: { port: 80 } } }
  const metadata = { labels: { app: "db" }, annotations: { "plimsoll/startup": "6m" } }
  const template = { metadata, spec: { containers: [container] } }
  const spec = { replicas: 3, serviceName: "db", selector: { matchLabels: metadata.labels }, template }
  const stdin = { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "db" }, spec }
  expect(await run({ kubectl: { command: "apply -f -", stdin } }, "rollout status statefulset/db")).toEqual(held)
})

it.each([
  "scale deployment/web --replicas 1000000",
  `patch deployment web --type json -p '[{"op":"replace","path":"/spec/replicas","value":1000000}]'`,
  "autoscale deployment/web --min 1000000 --max 1000000",
  "create deployment other --image web:1 --replicas 20000"
])("kubectl %s exceeds the limit of pods", async (command) => {
  expect(await run(web, command)).toEqual(ended(64, "pods exceed the limit of 20,000"))
})

it("counts the pods of a Job that a CronJob owns", async () => {
  const result = await run(
    "create cronjob load --image web:1 --schedule @yearly",
    `patch cronjob load -p '{"spec":{"jobTemplate":{"spec":{"parallelism":1}}}}'`,
    "create job once --from cronjob/load",
    `patch job once -p '{"spec":{"parallelism":1000000}}'`
  )
  expect(result).toEqual(ended(64, "Job once: 1,000,000 pods exceed"))
})

it("does not count the pods of a dry run", async () => {
  expect(await run(`${web} --replicas 1000000 --dry-run=server`)).toEqual(held)
})
