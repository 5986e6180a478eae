/** The Deployment controller's checks on runs with a planted bug, each beside the same run without it. */
import { expect, it } from "vitest"
import { rolled } from "#impl/controllers/deployment/scaling.ts"
import type { Parts } from "#impl/controllers/deployment.ts"
import { checkRun } from "#properties/testing/outcomes.ts"

const template = (image: string) => ({ containers: [{ name: "main", image }] })
const strategy = { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
const rollout = [
  { type: "deployment.create", name: "web", replicas: 3, template: template("server:1"), strategy },
  { type: "deployment.update", name: "web", template: template("server:2") }
]
/** Changes each size by twice the step. */
const hasty = (direction: number): Partial<Parts> => ({
  rolled: (deployment, sets) =>
    rolled(deployment, sets).map(([set, size]) => [
      set,
      Math.max(0, Math.sign(size - set.spec.replicas) === direction ? size + direction : size)
    ])
})

it.each<readonly [string, string, Partial<Parts>]>([
  ["deployment.writes-match-cache", "one of its planned sizes", hasty(1)],
  ["deployment.max-surge-respected", "expected at most 4", hasty(1)],
  ["deployment.max-unavailable-respected", "expected at least 3", hasty(-1)],
  [
    "deployment.status-matches-recent-replica-sets",
    "In its view",
    { split: (_, owned) => ({ current: undefined, old: owned }) }
  ],
  ["deployment.progress-reported", "done late", { handlesAdd: () => false }]
])("%s reports: %s", (id, message, deployment) => {
  expect(checkRun(id, rollout)).toBe("held")
  expect(checkRun(id, rollout, { deployment })).toContain(message)
})
