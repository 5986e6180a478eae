import * as fc from "fast-check"
import { always, eventually, properties, type RunInput } from "plimsoll"
import { controllerHolds, controllerInput, type Step } from "plimsoll/controller"
import { expect, it } from "vitest"
import { type Website, websiteController, websites } from "./website.ts"

// Few names, so that steps meet the same objects.
const name = fc.constantFrom("blog", "shop")
const spec = fc.record({ content: fc.string({ maxLength: 8 }) })
const create = fc.tuple(name, spec).map(([name, spec]): Step =>
  ({ verb: "create", resource: websites, object: { metadata: { name }, spec } }))
const step = fc.oneof(
  create, create,
  fc.tuple(name, spec).map(([name, spec]): Step => ({ verb: "patch", resource: websites, name, patch: { spec } })),
  name.map((name): Step => ({ verb: "delete", resource: websites, name })))

const onePage = always({
  id: "website.one-page", says: "a Website never has two ConfigMaps", each: "configmaps.created",
  check: ({ metadata }, { now }) => (metadata.ownerReferences ?? []).every(({ uid }) =>
    now.configmaps.by("owner", uid).length === 1) || "is the second one of its Website"
})
const published = eventually({
  id: "website.published", says: "every Website has its content in a ConfigMap, and reports that", each: websites,
  check: (object, { now }) => {
    const { metadata, spec, status } = object as Website
    const [page] = now.configmaps.by("owner", metadata.uid)
    return page?.data?.["index.html"] === spec.content && status?.observedGeneration === metadata.generation
  }
})

it("the controller holds under faults, and so does the cluster", { timeout: 120_000 }, async () => {
  const controller = websiteController()
  const holds = controllerHolds(controller, [onePage, published, ...properties])
  await fc.assert(fc.property(controllerInput(controller, { step }), holds), { seed: 1, numRuns: 5 })
})

it("finds that generated names create a second ConfigMap, and shrinks the run", { timeout: 120_000 }, async () => {
  const controller = websiteController({ generatesNames: true })
  const holds = controllerHolds(controller, [onePage, published])
  const property = fc.property(controllerInput(controller, { step }), holds)
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<[RunInput]>>()
  const plugins = [() => ({ onAllRunsComplete: resolve })]
  await expect(fc.assert(property, { seed: 1, numRuns: 50, plugins })).rejects.toThrow()
  const result = await promise
  expect(String(result.errorInstance)).toContain("a Website never has two ConfigMaps")
  const [{ faults, operations }] = result.counterexample!
  expect(operations).toMatchObject([{ type: "any.create", object: { spec: { content: "" } } }])
  expect(faults).toHaveLength(1)
})

it("writes the same events for the same seed", { timeout: 120_000 }, async () => {
  const controller = websiteController()
  const eventsOfRuns = async (): Promise<string> => {
    const events: Array<string> = []
    const holds = controllerHolds(controller, [published], { record: (line) => events.push(JSON.stringify(line)) })
    await fc.assert(fc.property(controllerInput(controller, { step }), holds), { seed: 2, numRuns: 2 })
    return events.join("\n")
  }
  const first = await eventsOfRuns()
  const second = await eventsOfRuns()
  expect(first).toContain("website-controller/0")
  expect(second === first).toBe(true)
})
