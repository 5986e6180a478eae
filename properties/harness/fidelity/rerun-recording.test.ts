/**
 * The scenarios of recorded clusters reach the same end state in the simulator. Each row names a recording, with any
 * justified differences.
 */
import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { Conformance } from "#properties/harness/check/conformance.ts"
import { differences } from "#properties/harness/run/end-state.ts"
import { endStateOf, rerun, scenarioOf } from "#properties/testing/rerun-recording.ts"
import { recordedLines, recordedSteps } from "#properties/testing/recordings.ts"

interface Story {
  readonly name: string
  /** The differences that are expected. */
  readonly mayPart?: RegExp
}
const stories: ReadonlyArray<Story> = [
  { name: "adoption" }, { name: "scale" }, { name: "grace" }, { name: "gates" }, { name: "kcm-failover" },
  { name: "unschedulable" }, { name: "finalizers" }, { name: "namespace" }, { name: "job" },
  // The simulated kubelet removes a pod once its containers stop, but the recording ends before the pod's grace period
  // does. The number of pods on the dead nodes is random.
  { name: "node-dead-default", mayPart: /^(created|removed) pods|terminating|readyReplicas 8 replicas 8/ },
  { name: "cascade" }, { name: "rolling-update" }, { name: "recreate" }, { name: "pdb-drain" }, { name: "preemption" },
  { name: "deploy-5" }
]

describe("the scenario of a real cluster", () => {
  it.each(stories)("reaches the same end state: $name", ({ name, mayPart }) => {
    const file = `${name}.ndjson.gz`
    const story = scenarioOf(recordedSteps(file))
    const judge = new Conformance({ charts })
    const refused: Array<string> = []
    const told = rerun(story, (line) => {
      const disagreement = judge.line(line)
      if (disagreement !== undefined) refused.push(disagreement.message)
    })
    expect(told.lacks).toBeUndefined()
    expect([...told.surprises, ...refused]).toEqual([])
    const parted = differences(endStateOf(recordedLines(file), story[0]!.at_ms), told.ending)
    expect(parted.filter((sentence) => mayPart?.test(sentence) !== true)).toEqual([])
    expect(told.ending.created.size).toBeGreaterThan(0)
  })
})
