/** The properties of expansion, topology and ephemeral claims, on correct and on wrong histories. */
import { expect, it } from "vitest"
import { driver, provisionedBy } from "#model/objects/volume-constants.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { broken, Commits, named } from "#properties/testing/history.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const object = (name, fields, metadata = {}) => ({ metadata: { name, uid: name, ...metadata }, ...fields })

it("a claim may report only the capacity of its volume", () => {
  const after = (storage) => {
    const commits = new Commits()
    const claim = (size) =>
      object("data", { spec: { volumeName: "disk" }, status: { phase: "Bound", capacity: { storage: size } } })
    return broken(named(properties, "storage.capacity-follows-volume"), [
      commits.put(1, "persistentvolumes", object("disk", { spec: { capacity: { storage } } })),
      commits.put(2, "persistentvolumeclaims", claim("1Gi")),
      commits.put(3, "persistentvolumeclaims", claim("2Gi"))
    ])
  }
  expect(after("2Gi")).toBeUndefined()
  expect(after("1Gi")).toContain("its volume is smaller")
})

it("a volume may be reachable only where its class allows", () => {
  const within = (values) => {
    const commits = new Commits()
    const allowedTopologies = [{ matchLabelExpressions: [{ key: "rack", values: ["a"] }] }]
    const nodeSelectorTerms = [{ matchExpressions: [{ key: "rack", operator: "In", values }] }]
    const spec = { storageClassName: "near", nodeAffinity: { required: { nodeSelectorTerms } } }
    return broken(named(properties, "storage.volume-in-allowed-topology"), [
      ...["a", "b"].map((rack) =>
        commits.put(1, "nodes", object(rack, { spec: {}, status: {} }, { labels: { rack } }))
      ),
      commits.put(2, "storageclasses", object("near", { allowedTopologies })),
      commits.put(3, "persistentvolumes", object("disk", { spec }, { annotations: { [provisionedBy]: driver } }))
    ])
  }
  expect(within(["a"])).toBeUndefined()
  expect(within(["a", "b"])).toContain("is reachable from b")
})

it("an ephemeral claim must match its template", () => {
  const createdWith = (storageClassName) => {
    const volumes = [{ name: "tmp", ephemeral: { volumeClaimTemplate: { spec: { storageClassName: "fast" } } } }]
    const ownerReferences = [
      { apiVersion: "v1", kind: "Pod", name: "web", uid: "web", controller: true, blockOwnerDeletion: true }
    ]
    const claim = objectOf("PersistentVolumeClaim", "web-tmp", { spec: { storageClassName } }, { ownerReferences })
    return new Outcomes()
      .put(1, "pods", objectOf("Pod", "web", { spec: { containers: [], volumes } }))
      .write(2, "create", "persistentvolumeclaims", claim)
      .check("ephemeral-volume.claim-matches-template")
  }
  expect(createdWith("fast")).toBe("held")
  expect(createdWith("slow")).toContain("that its volumeClaimTemplate gives")
})
