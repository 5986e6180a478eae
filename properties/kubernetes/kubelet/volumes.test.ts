/** The files of a volume with several sources, each of which the kubelet reads at a different time. */
import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

/** The ConfigMaps a and b each count from 1 to `versions`, in a file of their name. */
const readAfter = (versions, content) => {
  const names = ["a", "b"]
  const sources = names.map((name) => ({ configMap: { name } }))
  const pod = objectOf("Pod", "web", { spec: { containers: [], volumes: [{ name: "files", projected: { sources } }] } })
  const outcomes = new Outcomes().put(0, "pods", pod)
  for (let version = 1; version <= versions; version++) {
    for (const name of names) {
      outcomes.put(0, "configmaps", objectOf("ConfigMap", name, { data: { [name]: `${version}` } }))
    }
  }
  return outcomes
    .event(1, "storage/n", { type: "files.read", podUid: "web", volume: "files", content })
    .check("kubelet.projected-files-correct")
}
const violation = "no version of its sources has that"

it("a volume may combine versions that never existed together, but has no value that a source never had", () => {
  expect(readAfter(3, "a=1\nb=3")).toBe("held")
  expect(readAfter(3, "a=1\nb=4")).toContain(violation)
})

it("its files go unchecked only if the versions have more than 1,000 combinations", () => {
  expect(readAfter(31, "a=0\nb=1")).toBe("several-objects")
  expectNearMiss("several-objects", readAfter(30, "a=0\nb=1")).toContain(violation)
})
