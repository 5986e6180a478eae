/**
 * Where `model-check -f` says held for a generated manifest, no simulated run of the same changes may have a violation.
 * PLIMSOLL_CASES and PLIMSOLL_SEED choose the manifests. Each test's annotation has the verdict.
 */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { prepare } from "#harness/manifests/application/prepare.ts"
import { runInputFor, withSimpleControlPlane } from "#harness/manifests/application/run-input.ts"
import { runTrial } from "#harness/manifests/application/trial.ts"
import { object, workload } from "#properties/testing/applications.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { controllers, placements } from "#properties/testing/searched-workloads.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const requesting = (cpu) => ({ resources: { requests: { cpu } } })
const sometimes = (...values) => fc.constantFrom(...values, ...values.map(() => undefined))
const placement = fc.constantFrom("anywhere", "anywhere", ...Object.keys(placements))

const inputs = fc.record({
  controller: fc.constantFrom(...Object.keys(controllers)),
  replicas: fc.constantFrom(1, 2, 2, 3),
  cpu: fc.constantFrom("100m", "100m", "1", "2"),
  placement,
  oldPlacement: fc.oneof({ weight: 3, arbitrary: fc.constant(undefined) }, placement),
  neighbourCpu: sometimes("100m", "1500m", "3"),
  budget: sometimes({ maxUnavailable: 1 }, { maxUnavailable: "50%" }, { minAvailable: 1 }),
  expected: sometimes("available:node", "recovers:node", "available:rollout"),
  nodes: fc.constantFrom(3, 3, 4),
  zones: fc.constantFrom("a", "ab", "abc"),
  seed: fc.nat(1_000_000)
})

const objectsOf = ({ budget, controller, cpu, neighbourCpu, replicas }, placed) => {
  const { kind, spec } = controllers[controller]
  const sized = kind === "DaemonSet" ? spec : { ...spec, replicas }
  const selector = { matchLabels: { app: "web" } }
  return [
    neighbourCpu && workload("other", { container: requesting(neighbourCpu), spec: { replicas: 2 } }),
    workload("web", { kind, spec: sized, container: requesting(cpu), pod: placements[placed] }),
    budget && kind !== "DaemonSet" && object("policy/v1", "PodDisruptionBudget", "web", { ...budget, selector })
  ].filter(Boolean)
}

const clusterOf = ({ nodes, zones }) => ({ zones: [...zones], nodes: [{ count: nodes, cpu: 4, memory: "16Gi" }] })

const modelCheck = (input) => {
  const directory = newDirectory()
  const fileOf = (name, value) => {
    writeFileSync(join(directory, name), JSON.stringify(value))
    return join(directory, name)
  }
  const listOf = (placed) => ({ apiVersion: "v1", kind: "List", items: objectsOf(input, placed) })
  const flags = [
    ["-f", fileOf("new.yaml", listOf(input.placement))],
    ["--cluster", fileOf("cluster.yaml", clusterOf(input))],
    input.oldPlacement ? ["--from", fileOf("old.yaml", listOf(input.oldPlacement))] : [],
    input.expected ? ["--expect", input.expected] : []
  ]
  return inProcess("model-check", ...flags.flat(), "--states-max", "20000", "--out", directory)
}

const applicationOf = (input, placed) => {
  const manifests = objectsOf(input, placed).map((one) => ({ object: one, file: "web.yaml", lineOf: () => 1 }))
  return prepare(manifests, { cluster: clusterOf(input) }).application
}

/** The changes that the manual promises, written without the search's own list. */
function* changesOf(input, { objects, topology }) {
  const { kind } = controllers[input.controller]
  const target = { resource: `${kind.toLowerCase()}s`, kind, namespace: "default", name: "web" }
  yield { under: "rollout", steps: [{ type: "restart", target }] }
  yield { under: "rollout", steps: [{ type: "restart", target }] }
  if (input.oldPlacement) yield { under: "upgrade", steps: [{ type: "apply", objects, prune: true }] }
  if (kind !== "DaemonSet") yield { steps: [{ type: "scale", target, replicas: input.replicas + 1 }] }
  for (const { name: node } of topology.workers) {
    const outage = [{ type: "loseNode", node }, { type: "advance", by_ms: 420_000 }, { type: "settle" }]
    yield { under: "node", steps: [...outage, { type: "heal" }] }
    if (input.budget) yield { steps: [{ type: "drain", node }] }
  }
}

/** Each run has a seed of its own. */
const simulatedViolations = (input) => {
  const application = applicationOf(input, input.placement)
  const [name, condition] = input.expected?.split(":") ?? []
  return [...changesOf(input, application)].flatMap(({ steps, under }, index) => {
    const deployed = under === "upgrade" ? applicationOf(input, input.oldPlacement) : application
    const requires = name && under === condition ? [name] : []
    const run = runInputFor(deployed, [...steps, { type: "settle" }], input.seed + index, { requires })
    const { violations } = runTrial(withSimpleControlPlane(run, {}))
    return violations.map(({ broken }) => `${steps[0].type}: ${broken.id}: ${broken.message}`)
  })
}

const seed = Number(process.env.PLIMSOLL_SEED ?? 1)
const sample = drawValues(fc.noBias(inputs), { seed, numRuns: Number(process.env.PLIMSOLL_CASES ?? 3) })

it.for(sample)("generated manifest %#", async (input, { annotate }) => {
  const { status, stderr, stdout } = await modelCheck(input)
  expect([0, 1, 2, 5], JSON.stringify(input) + stderr).toContain(status)
  await annotate(`${JSON.stringify(input)}\n${stdout.trimEnd().split("\n\n").at(-1)}`)
  if (status !== 0) return
  const isClaimed = (violation) => !violation.startsWith("scale:") || !stdout.includes("default/web was not scaled up")
  expect(simulatedViolations(input).filter(isClaimed), JSON.stringify(input)).toEqual([])
})

it("the simulated runs show a rollout that is stuck", () => {
  const input = { controller: "surging", replicas: 2, cpu: "1", placement: "apart", nodes: 2, zones: "a", seed }
  expect(simulatedViolations(input)[0]).toMatch(/^restart: app.rollout-finishes/)
})
