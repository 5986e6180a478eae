import { afterAll, expect, it } from "vitest"
import { judged, pod, recorded, Scratch } from "#properties/testing/judge-inputs.ts"

const scratch = new Scratch()
afterAll(() => scratch.remove())

it.each([
  ["Pending Unknown Pending", []],
  ["Running Unknown Unknown Running Succeeded", []],
  ["Running Unknown Failed", []],
  ["Unknown Pending", []],
  ["Running Unknown Pending", ["pod.phase-monotonic"]],
  ["Succeeded Unknown", ["pod.pod", "pod.phase-monotonic"]]
])("the phases %s violate %j", async (phases, ids) => {
  const [first, ...later] = phases
    .split(" ")
    .map((phase, index) => pod("p", 100 + index, phase, { labels: { step: `${index}` } }))
  const { violations } = await judged(
    scratch.write(
      recorded(
        [first],
        later.map((object) => ({ object }))
      )
    )
  )
  expect(violations).toEqual(ids.map((id) => `${id} pods shop/p`))
})
