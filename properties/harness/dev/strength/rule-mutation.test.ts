/** The built-in scopes notice a wrong rule. rule-scopes.test.ts shows that they hold with the right rules. */
import { execFileSync } from "node:child_process"
import { globSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { ruleScopes } from "#model/composition.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { searchRules } from "#harness/model-check/explore/composition.ts"

it("each broken function violates the guarantee that it serves", () => {
  const args = [`${import.meta.dirname}/rule-mutation.ts`, "functions"]
  const lines = execFileSync(process.execPath, args, { encoding: "utf8" }).trim().split("\n")
  const rows = lines.slice(0, -1).map((line) => line.split(/ +/))
  expect(Object.fromEntries(rows.map((row) => [row[0], row.at(-1)]))).toEqual({
    "surge-too-high": "deployment.limits-surge",
    "availability-too-low": "workload.keeps-ready-pods",
    "recreate-keeps-old-pods": "app.rollout-finishes",
    "recreate-ignores-terminating-pods": "deployment.recreate-never-overlaps",
    "own-request-ignored": "placement.one-pod-per-node",
    "taints-ignored": "placement.avoids-excluded-nodes",
    "skew-too-high": "placement.stays-spread",
    "daemon-set-deletes-too-many": "workload.keeps-ready-pods",
    "budget-counts-terminating-pods": "workload.keeps-ready-pods",
    "terminating-endpoint-ready": "endpoint-slice.marks-terminating-pods",
    "partition-ignored": "stateful-set.keeps-partition"
  })
})

it.each([
  ["deployment-surge", "hasPlannedSize", "deployment.limits-surge"],
  ["deployment-status", "refersToOwner", "deployment.owns-replica-sets"],
  ["replica-set-scale-down", "ranksFirst", "replica-set.deletes-unready-first"],
  ["replica-set-scale-down", "followsTemplate", "workload.pods-follow-template"],
  ["stateful-set-scale-down", "followsHealthyPods", "stateful-set.creates-in-order"],
  ["stateful-set-scale-down", "isHighest", "stateful-set.deletes-in-order"],
  ["stateful-set-scale-down", "isGraceful", "stateful-set.deletes-gracefully"],
  ["stateful-set-partition", "followsUpdatedPods", "stateful-set.deletes-in-order"],
  ["daemon-set-selector", "isEligible", "workload.limits-active-pods"],
  ["daemon-set-surge", "isWithinMaxSurge", "daemon-set.limits-surge"],
  ["daemon-set-on-delete", "isRolledOut", "workload.keeps-ready-pods"],
  ["job-parallelism", "isSurplus", "job.keeps-finished-pods"],
  ["job-parallelism", "delistsUntrackedPods", "job.counts-true-successes"],
  ["pod-affinity", "respectsAffinity", "placement.stays-together"],
  ["pod-affinity", "respectsAntiAffinity", "placement.one-pod-per-node"],
  ["node-selector", "respectsCordon", "placement.avoids-excluded-nodes"],
  ["host-ports", "hasFreePorts", "placement.one-pod-per-node"],
  ["terminating-endpoints", "dropsNoEndpoint", "endpoint-slice.keeps-terminating-pods"],
  ["taint-eviction", "isSilent", "node-lifecycle.spares-healthy-nodes"],
  ["taint-eviction", "keepsOtherTaints", "node-lifecycle.keeps-settings"],
  ["pod-status", "setsReady", "workload.keeps-ready-pods"]
])("%s without %s violates %s", (name, without, id) => {
  const scope = { ...ruleScopes.find((other) => other.name === name), without }
  const { verdicts } = runBlocking(searchRules(scope, { states_max: 2_000 }))
  expect(verdicts.find(({ violation }) => violation !== undefined)?.property.id).toBe(id)
})

it("the guarantees import no function of the rules", () => {
  const directory = "model/composition/guard-scopes/guarantees"
  const source = globSync(`${directory}/*.ts`)
    .map((file) => readFileSync(file, "utf8"))
    .join("\n")
  const imported = Array.from(source.matchAll(/^import (?!type )[^"]*"(.+)"/gm), ([, path]) => path)
  expect(new Set(imported)).toEqual(new Set([`#${directory}/terms.ts`]))
})
