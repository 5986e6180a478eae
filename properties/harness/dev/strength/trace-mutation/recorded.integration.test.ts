/** Mutants of the recordings of real clusters. */
import { describe, expect, it } from "vitest"
import { Chance } from "#impl/sim/draws.ts"
import { charts } from "#model/cluster.ts"
import { properties as all } from "#properties/kubernetes/all.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { mutationTestRecordings } from "#harness/detection/trace-mutation/recorded.ts"
import type { RecordedLine } from "#harness/detection/trace-mutation/recorded-history.ts"
import { realRecords, recordings } from "#traces/fixtures/real.ts"

const judging = { charts, properties: [...all, ...recordedOnly] }

describe("of the mutants of real recordings", () => {
  it("most are detected", () => {
    const chance = new Chance(2)
    const files = recordings.map((file) => ({ file, lines: realRecords<RecordedLine>(file) }))
    const { scores } = mutationTestRecordings(files, { ...judging, perKind: 8,
      pick: (n) => chance.stream("teeth", "mutant").below(n) })
    const sums = Object.values(scores)
    const lies = sums.reduce((sum, { equivalent, mutants }) => sum + mutants - equivalent, 0)
    const caught = sums.reduce((sum, one) => sum + one.rejected, 0)
    expect(lies).toBeGreaterThan(80)
    expect(caught / lies).toBeGreaterThan(0.85)
  })
})
