import * as fc from "fast-check"
import { expect, it } from "vitest"
import { sizesOf } from "#model/controllers/deployment/sizes.ts"
import { isExcessiveShare } from "#properties/known-defects/guessed-share.ts"
import { objectOf } from "#properties/testing/outcomes.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const upTo = (max) => fc.integer({ min: 1, max })
const template = (image) => ({ metadata: { labels: {} }, spec: { containers: [{ name: "main", image }] } })

const views = fc
  .record({
    replicas: upTo(6),
    maxSurge: fc.nat(2),
    reported: fc.nat(8),
    sets: fc.array(fc.record({ size: upTo(5), total: fc.nat(8) }), { minLength: 2, maxLength: 4 })
  })
  .map(({ maxSurge, replicas, reported, sets }) => ({
    deployment: objectOf("Deployment", "web", {
      spec: {
        replicas,
        paused: true,
        template: template("new"),
        strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge, maxUnavailable: 1 } }
      },
      status: { replicas: reported }
    }),
    sets: sets.map(({ size, total }, index) => {
      const annotations = total === 0 ? {} : { "deployment.kubernetes.io/max-replicas": `${total}` }
      const spec = { replicas: size, template: template(`old-${index}`) }
      return objectOf("ReplicaSet", `set-${index}`, { spec }, { annotations })
    })
  }))

it("the cause covers each size with which the rules exceed the limit, and no larger size", () => {
  let excesses = 0
  for (const view of drawValues(views, { numRuns: 2_000, seed: 1 })) {
    const { replicas, strategy } = view.deployment.spec
    const sizes = sizesOf(view.deployment, view.sets)
    const total = [...sizes.values()].reduce((sum, [size]) => sum + size, 0)
    for (const set of view.sets) {
      const [planned] = sizes.get(set.metadata.uid)
      const isCovered = (size) => isExcessiveShare(view, { ...set, spec: { ...set.spec, replicas: size } })
      if (total <= replicas + strategy.rollingUpdate.maxSurge || planned <= set.spec.replicas) continue
      excesses++
      expect([isCovered(planned), isCovered(planned + 1)]).toEqual([true, false])
    }
  }
  expect(excesses).toBeGreaterThan(100)
})
