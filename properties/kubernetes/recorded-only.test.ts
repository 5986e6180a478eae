/** Checks the properties of the controllers that only real clusters have against real recordings. */
import { describe, expect, it } from "vitest"
import { ExternalChecker } from "#harness/modes/judge/check/checker.ts"
import type { Verdict } from "#harness/modes/judge/check/verdict.ts"
import { historyInFiles, newFacts } from "#harness/recordings/read.ts"
import { Segmenter, type Sink } from "#harness/recordings/read/segments.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { everything } from "#properties/framework/required-events.ts"
import { lastStateProperties } from "#properties/kubernetes/api-server/last-state.ts"
import { controllers } from "#properties/kubernetes/controllers.ts"
import { recordedOnly as watchOnly } from "#properties/kubernetes/recorded-only.ts"
import { realFile, recordings } from "#traces/fixtures/real.ts"

/** Without the properties that need the events of a simulated controller, or a scenario that was not recorded. */
const unrecorded = /ordered-deletion|matches-revision|retention|expectations|failed-pod|max-unavailable/
const ofSets = ["statefulset", "daemonset", "replicationcontroller", "endpointslice-mirroring"]
  .flatMap((name) => controllers[`${name}-controller`]!)
const recordedOnly = [...ofSets.filter(({ id }) => !unrecorded.test(id)), ...watchOnly]

const onEvent = async (file: string, sink: Sink): Promise<void> => {
  const segments = new Segmenter(sink)
  for await (const piece of historyInFiles([realFile(file)],
    newFacts())) for (const heard of piece) segments.onEvent(heard)
  segments.end()
}
const times = new Map<string, number>()
const reached = new Set<string>()

/** The ids, or their prefixes, of the properties whose premise no recording has. */
const withoutPremise = [
  "stateful-set.min-ready-seconds-respected",
  "stateful-set.on-delete-update-completes",
  "stateful-set.claim-owned-only-by-policy",
  "stateful-set.claims-created",
  "stateful-set.needed-claim-not-deleted",
  "stateful-set.scaled-down-claim-deleted",
  "stateful-set.current-pod-not-deleted",
  "stateful-set.current-revision-kept",
  "daemon-set.availability-kept",
  "replication-controller.",
  "endpoint-slice-mirroring."
]

describe("a real Kubernetes", () => {
  it.each(recordings)("satisfies the properties of its controllers: %s", async (file) => {
    // The recordings end quiescent, so `eventually` properties are checked however short that period was.
    const judge = new ExternalChecker({ charts: {}, properties: [...recordedOnly, ...lastStateProperties], rest_ms: 0 })
    await onEvent(file, judge)
    const verdicts: ReadonlyArray<Verdict> = judge.verdicts(new Set(everything))
    for (const one of verdicts) times.set(one.id, (times.get(one.id) ?? 0) + one.times)
    expect(verdicts.filter(({ verdict }) => verdict === "broken")).toEqual([])
    let monitors = new Monitors(recordedOnly)
    await onEvent(file, {
      begin: () => { monitors = new Monitors(recordedOnly) },
      line: (line) => { monitors.onEvent([line]) },
      end: () => { for (const id of monitors.reached) reached.add(id) },
      forget: () => {}, disturbed: () => {}
    })
  })
  it("exercises every property and every situation whose scenario was recorded", () => {
    const demands = recordedOnly.filter(({ kind }) => kind !== "sometimes").map(({ id }) => id)
    const unexercised = demands.filter((id) => times.get(id) === 0)
    expect(unexercised.filter((id) => !withoutPremise.some((prefix) => id.startsWith(prefix)))).toEqual([])
    expect(times.get(lastStateProperties[0]!.id)).toBeGreaterThan(100)
    const situations = recordedOnly.filter(({ kind }) => kind === "sometimes").map(({ id }) => id)
    expect(situations.filter((name) => !reached.has(name))).toEqual([
      "replication-controller.dependent-created", "replication-controller.creation-failed",
      "replication-controller.dependent-deleted", "replication-controller.adopted-or-released",
      "endpoint-slice-mirroring.slice-updated"
    ])
  })
})
