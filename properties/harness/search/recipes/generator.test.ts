import { describe, expect, it } from "vitest"
import { always, identified } from "#properties/framework/property.ts"
import { disturbancesIn } from "#harness/checks/users/assumptions.ts"
import { Random } from "#harness/generate/directed/random.ts"
import { run } from "#harness/run.ts"
import { fastest, inputOfScenario } from "#harness/search/guided/scenario-input.ts"
import { actions } from "#harness/search/recipes/actions.ts"
import { deviceFeatures } from "#harness/search/recipes/device-features.ts"
import { RecipeGenerator } from "#harness/search/recipes/generator.ts"
import { features, Interests } from "#harness/search/recipes/interests.ts"
import { peerFeatures } from "#harness/search/recipes/peer-features.ts"
import { scenarioOf } from "#harness/search/recipes/recipe.ts"
import { timerStarts } from "#harness/search/recipes/timers.ts"

const random = new Random(1, "tables")

const withNeeds = (entry, kind) =>
  Object.fromEntries(
    (entry.needs ?? []).flatMap((name) => [
      ...Object.entries(withNeeds(features[name], kind)),
      [name, random.sample(features[name].values(kind))]
    ])
  )

const linesOf = (recipe) => {
  const lines = []
  const input = inputOfScenario(scenarioOf({ seed: 1, nodes: 2, zones: 2, start: "20s", happenings: [], ...recipe }))
  run({ ...fastest(input, []), healed_ms: 1_000 }, { properties: [], waitsFor: [], record: (line) => lines.push(line) })
  return lines
}
const failedSteps = (lines) =>
  lines.filter(
    ({ event }) => event.type === "step.rejected" || (event.type === "step.ended" && event.outcome === "failed")
  )

const propertyWith = (declaration) =>
  identified(always({ id: "any", says: "", each: "pods", check: () => true, ...declaration }))

const recipesFor = (property, count) => {
  const generator = new RecipeGenerator(new Interests(property))
  return Array.from({ length: count }, (_, index) => {
    const own = new Random(1, `recipe ${index}`)
    return generator.vary(generator.generate(own), own)
  })
}

describe("the tables", () => {
  it.each(Object.entries(actions))(
    "the action %s does only what an assumption can see in its entry",
    (name, action) => {
      const [kind] = action.kinds ?? ["Deployment"]
      const steps = random.sample(action.values(kind)).map((step) => ("advance" in step ? { advance: "2s" } : step))
      const start = kind === "CronJob" ? "70s" : "20s"
      // No action scales to four replicas, so each changes the workload.
      const size = name === "scale" ? { replicas: { spec: { replicas: 4 } } } : {}
      const lines = linesOf({
        kind,
        features: { ...withNeeds(action, kind), ...size, labelled: { nodes: { labels: { disk: "ssd" } } } },
        start,
        happenings: [{ type: "action", name, steps }]
      })
      const done = disturbancesIn(lines)
      expect(action.does).toEqual(expect.arrayContaining(done))
      expect(done.length > 0).toBe(action.does.length > 0)
    }
  )

  it.each(Object.entries(peerFeatures))("with %s, the API server accepts both workloads", (name, feature) => {
    const own = { ...withNeeds(feature, "Deployment"), [name]: random.sample(feature.values("Deployment")) }
    const lines = linesOf({ kind: "Deployment", features: own })
    const names = lines.flatMap(({ event }) => (event.type === "object.created" ? event.object.metadata.name : []))
    expect(failedSteps(lines)).toEqual([])
    expect(names).toEqual(expect.arrayContaining(["web", "peer"]))
  })

  it.each(Object.entries(deviceFeatures))("with %s, a pod runs with an allocated device", (name, feature) => {
    for (const fragment of random.samples(feature.values("Deployment"), 6)) {
      const lines = linesOf({ kind: "Deployment", features: { [name]: fragment } })
      const statuses = lines.flatMap(({ event }) => (event.type === "object.updated" ? event.object.status : []))
      expect(failedSteps(lines)).toEqual([])
      expect(statuses).toContainEqual(expect.objectContaining({ allocation: expect.anything() }))
      expect(statuses).toContainEqual(expect.objectContaining({ phase: "Running" }))
    }
  })

  it.each(Object.entries(timerStarts))("the steps of %s reach their event", (name, timer) => {
    const [kind] = timer.kinds ?? ["Deployment"]
    const { steps } = random.sample(timer.values(kind))
    const happenings = [{ type: "action", name, steps }]
    expect(failedSteps(linesOf({ kind, features: withNeeds(timer, kind), start: "0s", happenings }))).toEqual([])
  })
})

describe("the generator", () => {
  it("uses one to three zones, and sometimes two workloads", () => {
    const recipes = recipesFor(propertyWith({}), 60)
    expect(new Set(recipes.map(({ zones }) => zones))).toEqual(new Set([1, 2, 3]))
    expect(new Set(recipes.map(({ features: own }) => "peer" in own))).toEqual(new Set([true, false]))
  })

  it("generates nothing that the property assumes away", () => {
    const excluded = /"(?:inject|partition|loseZone|killContainers|loseRegistry|loseControlPlane)":\{|"force":true/
    const textsFor = (assume) => recipesFor(propertyWith({ assume }), 150).map((one) => JSON.stringify(scenarioOf(one)))
    const texts = textsFor({ faults: ["lose-node"], never: ["force-delete"] })
    expect(texts.filter((text) => excluded.test(text))).toEqual([])
    expect(texts.some((text) => text.includes("loseNode"))).toBe(true)
    expect(textsFor(undefined).some((text) => excluded.test(text))).toBe(true)
  })

  it("ignores the comments of a callback", () => {
    const withSource = (body) => propertyWith({ check: new Function("pod", body) })
    const plain = recipesFor(withSource("return pod.spec !== undefined"), 10)
    const commented = withSource("/* 17 StatefulSet */ return pod.spec !== undefined // ttlSecondsAfterFinished")
    expect(recipesFor(commented, 10)).toEqual(plain)
    expect(recipesFor(withSource("return pod.spec.ttlSecondsAfterFinished !== 17"), 10)).not.toEqual(plain)
  })
})
