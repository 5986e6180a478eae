import { expect, it } from "vitest"
import { differenceFromTemplate } from "#model/controller/template.ts"

const followsTemplate = (pod, template) => differenceFromTemplate(pod, template) === undefined

const withGrace = (terminationGracePeriodSeconds) => ({
  metadata: { annotations: {}, finalizers: [], labels: {} },
  spec: { containers: [], terminationGracePeriodSeconds }
})

it("only a grace period of 1 follows a template with a negative one", () => {
  const follows = [1, 0, 2, 30].map((seconds) => followsTemplate(withGrace(seconds), withGrace(-1)))
  expect(follows).toEqual([true, false, false, false])
})

it("a grace period of 1 does not follow a template with 0", () => {
  expect(followsTemplate(withGrace(1), withGrace(0))).toBe(false)
})
