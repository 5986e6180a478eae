import { expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { parseFaults, parseRequirements } from "#harness/manifests/application/flags.ts"
import { prepare } from "#harness/manifests/application/prepare.ts"
import { unreachedReasons } from "#harness/modes/manifests/reach.ts"
import { resilienceOf } from "#harness/modes/manifests/resilience.ts"
import { runInputFor, withSimpleControlPlane } from "#harness/manifests/application/run-input.ts"
import { runStages } from "#harness/modes/manifests/stages.ts"
import { runTrial } from "#harness/manifests/application/trial.ts"
import { readManifestsSync } from "#harness/manifests/render.ts"

it("drains a workload that the first drain has missed, and says so if none reached it", async () => {
  const { application } = prepare(readManifestsSync([packageFile("traces/fixtures/claims/web.yaml")], () => {}, {}))
  const budget = parseFaults("none")
  const run = async ({ seed, steps }) => {
    const outcome = runTrial(withSimpleControlPlane(runInputFor(application, steps, seed), {}))
    if (steps.length > 0) return outcome
    // The pods are not where the deployment's run has left them.
    const empty = application.topology.workers.find(({ name }) => !outcome.placement[0].nodes.includes(name))
    return { ...outcome, placement: outcome.placement.map((placed) => ({ ...placed, nodes: [empty.name] })) }
  }
  const plan = { application, budget, run, seed: 1, runs: 0, width: 1, requirements: [], limit_ms: Infinity }
  const stop = new AbortController().signal
  const { single } = await runStages({ ...plan, progress: () => {}, traceFile: (name) => name }, { stop })

  const { replicas } = resilienceOf(single).find(({ subject }) => subject === "Deployment default/web").under.drain
  expect(replicas.fewest).toBeLessThan(replicas.before)
  expect(unreachedReasons(single, parseRequirements(["available:rollout"], budget))).toEqual([])
  expect(unreachedReasons(single.slice(0, -1), [])).toEqual(["no drain reached a pod of Deployment default/web"])
})
