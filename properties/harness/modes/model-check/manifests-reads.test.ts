/** `model-check -f` learns what a property in TypeScript reads by watching its callbacks, wherever the read is. */
import { expect, it } from "vitest"
import { object, workload } from "#properties/testing/applications.ts"
import { inProcess } from "#properties/testing/cli.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"

const web = workload("web", { spec: { replicas: 1 } })
const budget = object("policy/v1", "PodDisruptionBudget", "web", {
  maxUnavailable: 1,
  selector: { matchLabels: { app: "web" } }
})

const modelCheck = (declaration: string, items: ReadonlyArray<object>, helper = "undefined") => {
  enterFileTree({
    "app.yaml": JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    "mine.ts": `
      import { always, sometimes } from "plimsoll"
      const helper = ${helper}
      const about = { id: "mine.claim", says: "it is true", each: "pods" }
      export const claim = ${declaration}`
  })
  return inProcess("model-check", "-f", "app.yaml", "--faults", "none", "--properties", "mine.ts")
}

const throughHelper = "always({ ...about, check: (pod, context) => helper(pod, context) })"

it.each([
  ["a partly modelled field", '(pod) => pod.status.phase !== "Unknown"', [web], 5, /reads the field phase/],
  ["whether a field exists", '(pod) => !("nominatedNodeName" in pod.status)', [web], 5, /nominatedNodeName/],
  ["a copy of a status", "(_, { now }) => !{ ...now.deployments.all()[0].status }.collisionCount", [web], 5, /\.\*/],
  [
    "a label that the search leaves out",
    '(_, { now }) => now.nodes.all().every(({ metadata }) => metadata.labels["kubernetes.io/arch"] !== "s390x")',
    [web],
    5,
    /reads Node metadata.labels.kubernetes.io\/arch/
  ],
  [
    "a partly modelled field of another kind",
    "(_, { now }) => now.deployments.all().every(({ status }) => (status.availableReplicas ?? 0) < 9)",
    [workload("web", { spec: { replicas: 1, minReadySeconds: 5 } })],
    5,
    /reads the field availableReplicas/
  ],
  [
    "a status that needs does not name",
    "(_, { now }) => now.deployments.all().every(({ status }) => (status.readyReplicas ?? 0) < 2)",
    [web],
    1,
    /rollout: .* stopped at a violation/
  ],
  [
    "a kind that needs does not name",
    "(_, { now }) => now.poddisruptionbudgets.all().every(({ status }) => status.currentHealthy < 2)",
    [web, budget],
    1,
    /Search +mine.claim after/
  ],
  [
    "the previous version",
    "(pod, { previous }) => previous === undefined || pod.metadata.deletionTimestamp === undefined",
    [web],
    1,
    /Search +mine.claim after/
  ],
  [
    "the pods of two workloads",
    "(_, { now }) => now.pods.all().length < 9",
    [web, workload("other", { spec: { replicas: 1 } })],
    0,
    /^held/m
  ]
])("a helper reads %s", async (_, helper, items, status, text) => {
  expect(await modelCheck(throughHelper, items, helper)).toMatchObject({ status, stdout: expect.stringMatching(text) })
})

it("takes no word of a callback for a read", async () => {
  const check = '({ spec }) => spec.containers.length === 1 || "has two containers now, in each phase"'
  expect(await modelCheck(`always({ ...about, check: ${check} })`, [web])).toMatchObject({ status: 0 })
})

it.each([
  [2, 0, /^held/m],
  [9, 5, /mine.claim was never exercised: no state or step had its premise/]
])("decides whether there are sometimes %i pods", async (count, status, text) => {
  const declaration = `sometimes({ ...about, while: (_, { now }) => now.pods.all().length === ${count} })`
  expect(await modelCheck(declaration, [web])).toMatchObject({ status, stdout: expect.stringMatching(text) })
})
