import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const directory = newDirectory()
afterAll(() => rmSync(directory, { recursive: true }))

const judged = (events) => {
  const lines = events.map((event, seq) => {
    const at_ms = 10 * seq
    return { seq, at_ms, clock_ms: at_ms, actor: "kube-proxy/a", chart: "kube-proxy.proxier", entity: "a", event }
  })
  const header = { plimsoll: "trace", format: 4, version: "0.4.0", why: "a proxier without informers" }
  const file = join(directory, "trace.ndjson")
  const records = [header, ...lines, { plimsoll: "end", lines: lines.length }]
  writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(""))
  return inProcess("judge", file, "--out", directory)
}

it("kube-proxy's rules without the events of its informers are inconclusive", async () => {
  const began = [{ type: "proxier.initialized" }, { type: "proxier.syncBegan", full: true }]
  expect((await judged(began)).status).toBe(0)
  const { status, stdout } = await judged([...began, { type: "proxier.synced", rules: [] }])
  expect(status).toBe(5)
  expect(stdout).toMatch(/the writes of kube-proxy \(proxier\.synced\) cannot be checked without/)
})
