import { describe, expect, it } from "vitest"
import { surgeNotes, unreplacedNotes } from "#harness/modes/manifests/rollout-notes.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { workload } from "#properties/testing/manifest-check.ts"

// A row may read the files that an earlier one wrote.
describe("a report says what to do", () => {
  const directory = copyOfCases("reports")
  it.each(casesOf("reports"))("$name", async ({ args, codes, output }) => {
    const { status, stderr, stdout } = await inDirectory(directory, ...args)
    expect(stdout + stderr).toMatch(output)
    expect(codes).toContain(status)
  })
})

const withSpec = (object, spec) => ({ ...object, spec: { ...object.spec, ...spec } })

describe("the nodes that a rollout needs", () => {
  const apart = (term = {}) => {
    const labelSelector = { matchLabels: workload("web").spec.template.metadata.labels }
    const required = [{ topologyKey: "kubernetes.io/hostname", labelSelector, ...term }]
    const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: required }
    return workload("web", { pod: { affinity: { podAntiAffinity } } })
  }

  it("are one more than its replicas if no old pod may stop first", () => {
    expect(surgeNotes([withSpec(apart(), { replicas: 3 })])).toEqual([expect.stringContaining("needs 4 nodes")])
    const strategy = { rollingUpdate: { maxUnavailable: 0 } }
    expect(surgeNotes([withSpec(apart(), { replicas: 5, strategy })])[0]).toContain("needs 6 nodes")
  })

  it.each([
    ["25% of four replicas may be unavailable", withSpec(apart(), { replicas: 4 })],
    ["one may be unavailable", withSpec(apart(), { strategy: { rollingUpdate: { maxUnavailable: 1 } } })],
    ["the strategy is Recreate", withSpec(apart(), { strategy: { type: "Recreate" } })],
    ["each revision is kept apart alone", apart({ matchLabelKeys: ["pod-template-hash"] })],
    ["the term selects other pods", apart({ labelSelector: { matchLabels: { app: "other" } } })]
  ])("are not named if %s", (_, object) => {
    expect(surgeNotes([object])).toEqual([])
  })
})

it("an upgrade under OnDelete is said to replace no pod, if it changes the template", () => {
  const version = (hostname, type) =>
    withSpec({ ...workload("db", { pod: { hostname } }), kind: "StatefulSet" }, { updateStrategy: { type } })
  const old = [version("a", "OnDelete")]
  expect(unreplacedNotes(old, [version("b", "OnDelete")])[0]).toContain("replaces no pod")
  expect([...unreplacedNotes(old, old), ...unreplacedNotes(old, [version("b", "RollingUpdate")])]).toEqual([])
})
