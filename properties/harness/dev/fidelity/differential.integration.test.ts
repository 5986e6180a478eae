/** Compares the simulated API server with a real one. PLIMSOLL_CASES and PLIMSOLL_SEED choose the requests. */
import { spawnSync } from "node:child_process"
import { rmSync } from "node:fs"
import * as fc from "fast-check"
import { afterAll, beforeAll, expect, it } from "vitest"
import { describeChange, generateChanges } from "#harness/dev/fidelity/differential/changes.ts"
import { decisionOf, realServerFlags, responsesTo, type Send } from "#harness/dev/fidelity/differential/responses.ts"
import { type Answered, steppedServer, type SteppedServer } from "#harness/dev/fidelity/stepped-server.ts"
import { newDirectory } from "#properties/testing/cli.ts"
import { ControlPlane } from "#properties/testing/control-plane.ts"
import { manifestEndingIn, yamlCases } from "#properties/testing/kubectl-yaml.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const count = Number(process.env["PLIMSOLL_CASES"] ?? 1_000)
const seed = Number(process.env["PLIMSOLL_SEED"] ?? 1)
const directory = newDirectory()
let plane: ControlPlane
let simulated: SteppedServer

beforeAll(async () => {
  plane = await ControlPlane.prepare(directory)
  await plane.startWithoutControllers(realServerFlags)
  simulated = await steppedServer(Date.now())
}, 300_000)

afterAll(async () => {
  simulated?.close()
  await plane?.stop()
  rmSync(directory, { recursive: true })
})

const toReal: Send = async (method, path, body) => {
  const { code, content, warning } = await plane.exchange(method, path, body)
  return { code, warning, answer: content.startsWith("{") ? JSON.parse(content) : content }
}
const toSimulated: Send = (method, path, body) =>
  simulated.send({ at_ms: 0, method, path, body, type: method === "PATCH" ? "application/json-patch+json" : "" })

/** The fields whose rules differ between the real server, 1.34, and 1.36. */
const changedSince134 = / \S*(initContainers\.0\.(restartPolicyRules|resizePolicy)|serviceAccountTokenInSecrets)\S* = /

const warningsOf = ({ warning }: Answered): string =>
  warning
    .split(/(?:, )?299 - /)
    .toSorted()
    .join()

it("gives the same decision and field paths for 99.5% of the changes", async () => {
  const changes = generateChanges(seed, count)
  const real = await responsesTo(changes, toReal)
  const own = await responsesTo(changes, toSimulated)
  const pairs = changes.map((change, i) => ({ change, expected: real[i]!, found: own[i]! }))
  const differing = pairs.filter(({ expected, found }) => decisionOf(expected) !== decisionOf(found))
  const byVersion = differing.filter(({ change }) => changedSince134.test(describeChange(change))).length
  const accepted = pairs.filter(({ expected }) => expected.code < 400)
  const otherWarnings = accepted.filter(({ expected, found }) => warningsOf(expected) !== warningsOf(found))
  const lines = differing.map(
    ({ change, expected, found }) =>
      `${describeChange(change)}\n  real      ${decisionOf(expected)}\n  simulated ${decisionOf(found)}\n`
  )
  process.stdout.write(
    `${lines.join("")}Seed ${seed}: ${count - differing.length} of ${count} responses agree, ` +
      `and ${byVersion} differ in fields that 1.36 validates differently. ` +
      `The real server rejected ${count - accepted.length}. Of the rest, ${otherWarnings.length} differ in warnings.\n`
  )
  expect((differing.length - byVersion) / count).toBeLessThanOrEqual(0.005)
  expect(otherWarnings.length / accepted.length).toBeLessThanOrEqual(0.02)
  expect(Math.min(accepted.length, count - accepted.length) / count).toBeGreaterThan(0.3)
}, 3_600_000)

it("applies JSON patches alike", async () => {
  const collection = "/apis/apps/v1/namespaces/default/controllerrevisions"
  const metadata = { name: "patched", labels: { a: "b" }, annotations: { "a/b": "a/b" }, finalizers: ["a/a", "a/b"] }
  const indexes = ["0", "1", "2", "3", "-", "-1", "-2", "-3", "-4", "01", "x"].map((index) => `finalizers/${index}`)
  const pointers = fc
    .constantFrom("labels/a", "labels/c", "labels/c/d", "annotations/a~1b", "annotations/c", ...indexes)
    .map((pointer) => `/metadata/${pointer}`)
  const operations = fc.record({
    op: fc.constantFrom("add", "remove", "replace", "move", "copy", "test"),
    path: pointers,
    from: pointers,
    value: fc.constantFrom("b", "a/b", "a/c", null, undefined)
  })
  const outcomes = async (send: Send) => {
    await send("POST", collection, { metadata, revision: 1, data: {} })
    const results = []
    for (const operation of drawValues(operations, { seed, numRuns: 300 })) {
      const response = await send("PATCH", `${collection}/patched?dryRun=All`, [operation]).catch((error) => {
        // kube-apiserver 1.34 can panic on a test without a value, and then closes the connection.
        // Source: Patch.test in gopkg.in/evanphx/json-patch.v4, v4.12.0.
        const isPanic = operation.op === "test" && operation.value === undefined && error.code === "ECONNRESET"
        if (send !== toReal || !isPanic) throw error
      })
      if (response === undefined) {
        results.push(undefined)
        continue
      }
      const { answer, code } = response
      const { annotations, finalizers, labels } = (answer as { metadata: typeof metadata }).metadata
      results.push({ operation, code, annotations, finalizers, labels })
    }
    return results
  }
  const real = await outcomes(toReal)
  const expected = real.filter((outcome) => outcome !== undefined)
  expect(new Set(expected.map(({ code }) => code))).toEqual(new Set([200, 422]))
  expect((await outcomes(toSimulated)).filter((_, index) => real[index] !== undefined)).toEqual(expected)
}, 300_000)

it.each(yamlCases)("kubectl reads %j as the unit test expects", (text, value) => {
  const words = ["--kubeconfig", plane.kubeconfig("admin"), "label", "--local", "-f", "-", "-o", "json", "a=b"]
  const { status, stdout } = spawnSync("kubectl", words, { input: manifestEndingIn(text), encoding: "utf8" })
  expect(status).toBe(value === undefined ? 1 : 0)
  if (value !== undefined) expect(JSON.parse(stdout).a).toEqual(value)
})
