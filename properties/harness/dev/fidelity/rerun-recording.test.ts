/**
 * The scenarios of recorded clusters reach the same end state in the simulator. Each row names a recording, with any
 * justified differences.
 */
import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { differences } from "#harness/run/end-state.ts"
import { endStateOf, rerun, scenarioOf } from "#properties/testing/rerun-recording.ts"
import { recordedLines, recordedSteps } from "#properties/testing/recordings.ts"

interface Scenario {
  readonly name: string
  /** The differences that are expected. */
  readonly expectedDifferences?: RegExp
}
const scenarios: ReadonlyArray<Scenario> = [
  { name: "adoption" }, { name: "scale" }, { name: "grace" }, { name: "gates" }, { name: "kcm-failover" },
  { name: "unschedulable" }, { name: "finalizers" }, { name: "namespace" }, { name: "job" },
  // The simulated kubelet removes a pod once its containers stop, but the recording ends before the pod's grace period
  // does. The number of pods on the dead nodes is random.
  { name: "node-dead-default", expectedDifferences: /^(created|removed) pods|terminating|readyReplicas 8 replicas 8/ },
  { name: "cascade" }, { name: "rolling-update" }, { name: "recreate" }, { name: "pdb-drain" }, { name: "preemption" },
  { name: "deploy-5" }, { name: "statefulset" }, { name: "daemonset" }
]

describe("the scenario of a real cluster", () => {
  it.each(scenarios)("reaches the same end state: $name", ({ name, expectedDifferences }) => {
    const file = `${name}.ndjson.gz`
    const steps = scenarioOf(recordedSteps(file))
    const conformance = new Conformance({ charts })
    const conformanceFailures: Array<string> = []
    const result = rerun(steps, (line) => {
      const disagreement = conformance.line(line)
      if (disagreement !== undefined) conformanceFailures.push(disagreement.message)
    })
    expect(result.lacks).toBeUndefined()
    expect([...result.surprises, ...conformanceFailures]).toEqual([])
    const endStateDifferences = differences(endStateOf(recordedLines(file), steps[0]!.at_ms), result.ending)
    expect(endStateDifferences.filter((sentence) => expectedDifferences?.test(sentence) !== true)).toEqual([])
    expect(result.ending.created.size).toBeGreaterThan(0)
  })
})
