/** A rollback from a bad image, in a simulated cluster with all properties. */
import { expect, it } from "vitest"
import { knownDefectsIn } from "#harness/report/known-defects.ts"
import { judging } from "#harness/options/checks.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { Run } from "#harness/run.ts"

const defectsOf = (spec: object, images: ReadonlyArray<string>) => {
  const run = new Run(decodeRunInput({
    seed: 1, swarm: [], faults: [], choices: [], safety_ms: 60_000, core_ms: 0, healed_ms: 600_000,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, resources: ["statefulsets"],
      workers: [{ name: "worker-1", zone: "a", capacity: { cpu: "2", memory: "4Gi" } }] },
    operations: [{ id: 0, at_ms: 5_000, type: "statefulSet.create", name: "db", image: "server:1", spec },
      ...images.map((image, i) =>
        ({ id: i + 1, at_ms: 20_000 * (i + 1), type: "statefulSet.update", name: "db", image }))
    ]
  }), judging().options)
  while (run.step());
  expect(run.result().broken?.message).toBeUndefined()
  return knownDefectsIn(run.cases()).map(({ count, source }) => [source, count])
}

it("reports the stuck rollback only if an OrderedReady StatefulSet's template was corrected", () => {
  const rollback = ["missing/server:1", "server:1"]
  expect(defectsOf({}, rollback)).toEqual([["kubernetes/kubernetes#67250", 1]])
  expect(defectsOf({}, ["missing/server:1"])).toEqual([])
  expect(defectsOf({ podManagementPolicy: "Parallel" }, rollback)).toEqual([])
})
