import { execFileSync } from "node:child_process"
import { rmSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import {
  annotated,
  budget,
  checkObjects,
  hookJob,
  manifest,
  service,
  workload,
  writeObjects
} from "#properties/testing/manifest-check.ts"

const directory = newDirectory()
afterAll(() => rmSync(directory, { recursive: true }))
const upgrade = (old, current, ...flags) =>
  checkObjects(directory, current, "--from", writeObjects(join(directory, "old.yaml"), old), ...flags)

const storage = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } }
const container = { volumeMounts: [{ name: "data", mountPath: "/data" }] }
const database = (name) =>
  workload(name, {
    kind: "StatefulSet",
    container,
    spec: { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: storage }] }
  })
const store = (claimName, type = "Recreate", labels = {}) => [
  workload("store", {
    container,
    labels,
    spec: { strategy: { type } },
    pod: { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] }
  }),
  manifest("v1", "PersistentVolumeClaim", claimName, storage)
]
const versioned = (version, selector = { version }) => [
  workload("web", { labels: { version } }),
  service("web", selector)
]

it.each([
  [
    "an immutable field",
    [workload("web")],
    [workload("web", { labels: { a: "b" }, spec: { selector: { matchLabels: { a: "b" } } } })],
    "app.step-succeeds web"
  ],
  ["a selector that drops traffic", versioned("1"), versioned("2"), "app.backends-kept web"],
  [
    "a renamed Deployment",
    versioned("1"),
    [workload("site", { labels: { version: "1" } }), versioned("1")[1]],
    "app.backends-kept web"
  ],
  ["a renamed claim", store("old"), store("new"), "app.claims-kept old"],
  ["a renamed StatefulSet", [database("db")], [database("postgres")], "app.claims-kept postgres"]
])("finds %s, and writes a scenario that shows it", async (_, old, current, expected) => {
  const {
    failed,
    findings: [finding]
  } = await upgrade(old, current)
  expect(failed).toEqual([expected])
  expect(finding).toMatchObject({
    isExisting: false,
    steps: [expect.stringContaining("old.yaml"), expect.stringMatching(/--prune.*app.yaml/)]
  })
  expect((await inProcess("run", finding.scenario, "--out", directory)).stdout).toContain(
    `violation: ${finding.property}`
  )
})

it("holds for a new version that adds a claim and removes a workload, under faults", async () => {
  const [old, current] = ["1", "2"].map((version) => versioned(version, { app: "web" }))
  const { claims, sentence, verdict } = await upgrade(
    [...old, database("db"), workload("gone"), service("gone")],
    [...current, database("db"), ...store("data")],
    "--runs",
    "3",
    "--faults",
    "all"
  )
  expect(verdict, sentence).toBe("held")
  expect(claims.filter(({ id }) => id.endsWith("-kept"))).toMatchObject([{ status: "held" }, { status: "held" }])
})

it("holds for a version that repairs the old one, although the rollback breaks it again", async () => {
  const old = [workload("web", { container: { image: "example.com/app:" } })]
  expect(await upgrade(old, [workload("web")])).toMatchObject({ verdict: "held", findings: [] })
})

it("tells new findings from those of a git revision", async () => {
  const old = [workload("a"), budget("a"), workload("b")]
  writeObjects(join(directory, "app.yaml"), old)
  for (const command of [
    "init",
    "add app.yaml",
    "-c user.name=test -c user.email=test@example.com commit --no-gpg-sign -m old"
  ]) {
    execFileSync("git", command.split(" "), { cwd: directory, stdio: "ignore" })
  }
  const check = (objects, ...flags) => checkObjects(directory, objects, "--from", "HEAD", ...flags)
  expect(await check(old)).toMatchObject({ exitCode: 2, findings: [{ isExisting: true }] })
  expect(await check(old, "--fail-on", "new")).toMatchObject({ exitCode: 0, findings: [{ isExisting: true }] })
  expect((await check([...old, budget("b")], "--fail-on", "new")).failed).toEqual(["app.drain-finishes b"])
  await expect(checkObjects(directory, old, "--from", "mian")).rejects.toThrow("git has no such revision")
})

it("is inconclusive if an allowed failure of a hook keeps the upgrade from being applied", async () => {
  const objects = [hookJob("pre-upgrade", ["false"]), workload("web")]
  expect(await upgrade(objects, objects, "--fail-on", "new")).toMatchObject({ verdict: "unknown", failed: [] })
})

it("still prunes after a waived refusal", async () => {
  const changed = workload("web", { labels: { a: "b" }, spec: { selector: { matchLabels: { a: "b" } } } })
  const waived = annotated(changed, { "plimsoll/waive.app.step-succeeds": "it is replaced by hand" })
  expect((await upgrade([workload("web"), ...store("data")], [waived])).failed).toEqual(["app.claims-kept data"])
})
