import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const givesUp = `export default [{
  kind: "always", id: "test.gives-up", says: "is never decided", invariants: [], hears: ["run.started"],
  make: (history, giveUp) => () => giveUp("it gave up")
}]`

it("an inconclusive run is saved by check and by merge, and the reported command replays it", async () => {
  const out = newDirectory()
  const file = join(newDirectory(), "gives-up.mjs")
  writeFileSync(file, givesUp)
  const flags = ["--seed", "1", "--runs", "1", "--about", "jobs", "--no-examples", "--jobs", "1", "--shard", "1/1"]
  const checked = await inProcess("check", ...flags, "--properties", file, "--out", out)
  expect(checked.status).toBe(5)
  expect(checked.stdout).toContain(`run 1: npx plimsoll replay ${join(out, "inconclusive-run-1.ndjson")}`)

  const merged = await inProcess("merge", out, "--properties", file, "--out", newDirectory(), "--json")
  const { inconclusive } = JSON.parse(merged.stdout)
  expect(inconclusive).toMatchObject(
    ["search run 1", "run 1"].map((name) => ({ name, reasons: ["test.gives-up: it gave up"] }))
  )
  const replayed = await inProcess(...inconclusive[0].replay.split(" ").slice(2))
  expect(replayed.stdout).toMatch(/^inconclusive: ran .*\n +test.gives-up: it gave up/)
})
