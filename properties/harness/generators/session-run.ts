/** A written input for tests: one generated session in a small cluster with two zones and storage. */
import { nth } from "#properties/harness/generators.ts"
import type { Scene } from "#properties/harness/generators/operations/operation-kind.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { sessions } from "#properties/harness/generators/sessions.ts"
import { legacyResources } from "#properties/harness/generators/sessions/legacy.ts"
import { smallRun } from "#properties/testing/small-run.ts"

export const sessionRun = (topic: string, seed: number): RunInput => {
  const small = smallRun([])
  const first = small.topology.workers[0]!
  const workers = [first, { ...first, name: "worker-2", zone: "zone-b" }]
  const topology = {
    ...small.topology,
    workers,
    store: "abstract",
    leaderElect: false,
    hasStorage: true,
    resources: legacyResources
  } as const
  const steps = nth(sessions[topic]!({ topology } as unknown as Scene), seed, 0)
  return { ...small, seed, topology, operations: [{ type: "api.session", id: 1, at_ms: 10_000, topic, steps }] }
}
