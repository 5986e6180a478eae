import { expect, it } from "vitest"
import { differenceText, endDifferences, firstDifference } from "#harness/external/on-kubernetes/differences.ts"
import { statesOf, Versions } from "#harness/external/on-kubernetes/object-states.ts"

const pod = (suffix: string, phase: string, nodeName = "a") => ({
  kind: "Pod",
  metadata: { namespace: "shop", generateName: "web-", name: `web-${suffix}`, uid: suffix },
  spec: { nodeName },
  status: { phase, podIP: `10.0.0.${suffix.charCodeAt(0)}` }
})
/** One commit in each second. */
const commits = (...objects: Array<object>) =>
  objects.map((object, index) => ({
    at_ms: index * 1_000,
    event: { type: "object.updated", resource: "pods", object }
  }))
const versionsOf = (lines, from_ms: number) => {
  const versions = new Versions(from_ms)
  lines.forEach(versions.onEvent)
  return versions
}

it("generated names, addresses and the chosen node make no difference", () => {
  const simulated = versionsOf(commits(pod("bbbbb", "Running")), 5_000)
  expect(endDifferences([simulated], statesOf(commits(pod("ccccc", "Running", "b"))))).toEqual([])
})

it("a field differs unless one of the simulated runs has it at the end or later", () => {
  const real = statesOf(commits(pod("ccccc", "Pending")))
  const lines = commits(pod("bbbbb", "Pending"), pod("bbbbb", "Running"))
  expect(endDifferences([versionsOf(lines, 5_000)], real).map(differenceText)).toEqual([
    "Pod shop/web-*: status.phase is Running in the simulator, and Pending on Kubernetes"
  ])
  expect(endDifferences([versionsOf(lines, 5_000), versionsOf(lines, 500)], real)).toEqual([])
})

it("another number of objects is one difference", () => {
  const real = statesOf(commits(pod("ccccc", "Running"), pod("ddddd", "Running")))
  const differences = endDifferences([versionsOf(commits(pod("bbbbb", "Running")), 5_000)], real)
  expect(differences).toEqual([{ object: "Pod shop/web-*", field: "count", simulated: "1", real: "2" }])
})

it("the first difference is a simulated state that Kubernetes never has", () => {
  const real = commits(pod("ccccc", "Pending"), pod("ccccc", "Running"))
  expect(firstDifference(commits(pod("bbbbb", "Pending")), real, [])).toBeUndefined()
  expect(firstDifference(commits(pod("bbbbb", "Failed")), real, [])).toMatchObject({
    field: "status.phase",
    real: "Running"
  })
})
