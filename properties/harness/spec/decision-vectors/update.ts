/** Regenerates the stored vectors of some decision charts. Those that they have now are samples too. */
import { existsSync, writeFileSync } from "node:fs"
import { gzipSync } from "fflate"
import { decisionVectorsFile, type Stored, storedDecisionVectors } from "#harness/spec/decision-vectors.ts"
import { generate } from "#harness/spec/decision-vectors/generate.ts"
import type { Harvest, Sample } from "#harness/spec/decision-vectors/harvest.ts"
import { rareSamples } from "#harness/spec/decision-vectors/rare-samples.ts"
import { type Decider, deciders } from "#harness/spec/decisions.ts"

const samplesIn = ({ work, writes }: Stored): ReadonlyArray<Sample> => [
  ...writes.map(({ view, write }) => ({ view, write })),
  ...work.map(({ view }) => ({ view }))
]

export const updateDecisionVectors = (
  chosen: ReadonlyArray<Decider>,
  harvests: Readonly<Record<string, Harvest>>,
  { isFresh, log }: { readonly isFresh: boolean; readonly log: (line: string) => void }
): void => {
  const all = new Map(existsSync(decisionVectorsFile) ? storedDecisionVectors() : [])
  for (const decider of chosen) {
    const stored = isFresh ? undefined : all.get(decider.name)
    const fresh = harvests[decider.name]!
    const samples = [
      ...fresh.samples,
      ...rareSamples(decider.name, fresh.samples),
      ...(stored === undefined ? [] : samplesIn(stored))
    ]
    const collections = { ...stored?.collections, ...fresh.collections }
    const vectors = generate(decider, { samples, collections })
    all.set(decider.name, vectors)
    log(`${decider.name}: ${vectors.writes.length} vectors of writes, ${vectors.work.length} of work`)
    if (vectors.missing.length > 0) log(`  no pair for ${vectors.missing.join(", ")}`)
  }
  const names = deciders()
    .map(({ name }) => name)
    .filter((name) => all.has(name))
    .toSorted()
  const text = names.map((name) => `${JSON.stringify(all.get(name))}\n`).join("")
  // Unlike node:zlib, fflate writes the same bytes on every platform.
  writeFileSync(decisionVectorsFile, gzipSync(Buffer.from(text), { level: 9, mtime: 0 }))
}
