/**
 * The stories of recorded clusters come to the same end in ours. A further one is a
 * line: its name, and what parts for a reason.
 */
import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { Conformance } from "#properties/harness/check/conformance.ts"
import { differences } from "#properties/harness/run/end-state.ts"
import { endingOf, retell, storyOf } from "#properties/testing/rerun-recording.ts"
import { recordedLines, recordedSteps } from "#properties/testing/recordings.ts"

interface Story {
  readonly name: string
  /** What may be otherwise here, for a reason. */
  readonly mayPart?: RegExp
}
const stories: ReadonlyArray<Story> = [
  { name: "adoption" }, { name: "scale" }, { name: "grace" }, { name: "gates" }, { name: "kcm-failover" },
  { name: "unschedulable" }, { name: "finalizers" }, { name: "namespace" }, { name: "job" },
  // There a pod goes when its grace is over, and the recording ends before; a kubelet waits for its containers only.
  // How many pods were on the nodes that died is chance.
  { name: "node-dead-default", mayPart: /^(created|removed) pods|terminating|readyReplicas 8 replicas 8/ },
  { name: "cascade" }, { name: "rolling-update" }, { name: "recreate" }, { name: "pdb-drain" }, { name: "preemption" },
  { name: "deploy-5" }
]

describe("the story of a real cluster", () => {
  it.each(stories)("comes to the same end here: $name", ({ name, mayPart }) => {
    const file = `${name}.ndjson.gz`
    const story = storyOf(recordedSteps(file))
    const judge = new Conformance({ charts })
    const refused: Array<string> = []
    const told = retell(story, (line) => {
      const disagreement = judge.line(line)
      if (disagreement !== undefined) refused.push(disagreement.message)
    })
    expect(told.lacks).toBeUndefined()
    expect([...told.surprises, ...refused]).toEqual([])
    const parted = differences(endingOf(recordedLines(file), story[0]!.at_ms), told.ending)
    expect(parted.filter((sentence) => mayPart?.test(sentence) !== true)).toEqual([])
    expect(told.ending.created.size).toBeGreaterThan(0)
  })
})
