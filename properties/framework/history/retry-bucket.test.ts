import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { regressions } from "#harness/cli/commands/regressions.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { run } from "#harness/run.ts"

const only = properties.filter(({ id }) => id === "replica-set.no-spurious-sync")
const violatedIn = (lines) => new Monitors(only).onEvent(lines.map((line, seq) => ({ ...line, seq })))[0]?.id

it("a retry may come after its key's back-off only if other keys of its queue have used up the tokens", () => {
  const [, { input }] = [...regressions()].find(([file]) => file.includes("retries-wait-for-queue-tokens"))
  const lines = []
  run(decodeRunInput(input), { properties: only, record: (line) => lines.push(line) })
  const isOfOtherSet = ({ entity }) => entity.startsWith("replicaset:") && entity !== "replicaset:shop/web-29"
  expect(violatedIn(lines)).toBeUndefined()
  expect(violatedIn(lines.filter((line) => !isOfOtherSet(line)))).toBe("replica-set.no-spurious-sync")
})
