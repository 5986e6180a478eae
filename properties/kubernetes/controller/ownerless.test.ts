/** A rule that checks the owner reference of a new object must also apply to an object without one. */
import { expect, it } from "vitest"
import { externalActor } from "#properties/framework/history/clients.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const resources = ["statefulsets", "daemonsets"]
const created = (property, [of, subject], [resource, dependent]) =>
  new Outcomes({ isExternal: true, resources })
    .led()
    .put(0, "nodes", objectOf("Node", "one"))
    .put(100_000, of, subject)
    .write(101_000, "create", resource, dependent, externalActor)
    .check(property)

const labels = { app: "web" }
const template = { metadata: { labels }, spec: { containers: [] } }
const spec = { replicas: 1, selector: { matchLabels: labels }, template }

it("an ephemeral claim without an owner is a violation", () => {
  const volumes = [{ name: "tmp", ephemeral: { volumeClaimTemplate: { spec: {} } } }]
  const pod = objectOf("Pod", "web", { spec: { containers: [], volumes } })
  const verdictWith = (metadata) =>
    created(
      "ephemeral-volume.claim-matches-template",
      ["pods", pod],
      ["persistentvolumeclaims", objectOf("PersistentVolumeClaim", "web-tmp", {}, metadata)]
    )
  expect(verdictWith(ownedBy("Pod", "web"))).toBe("held")
  expect(verdictWith({})).toContain("has the pod as its controller")
})

it.each([
  ["replica-set.pod-matches-template", "replicasets", "ReplicaSet"],
  ["stateful-set.ordered-creation", "statefulsets", "StatefulSet"]
])("%s: a pod without an owner is a violation", (property, of, kind) => {
  const owner = objectOf(kind, "web", { spec: { ...spec, updateStrategy: { type: "OnDelete" } } })
  const verdictOf = (name) => created(property, [of, owner], ["pods", objectOf("Pod", name, template, { labels })])
  expect(verdictOf("other-0")).toBe("untested")
  expect(verdictOf("web-0")).toContain("The condition refersToOwner")
})

it("a Job's pod without an owner is a violation", () => {
  const job = objectOf("Job", "web", { apiVersion: "batch/v1", spec: { ...spec, parallelism: 1, backoffLimit: 6 } })
  const finalizers = ["batch.kubernetes.io/job-tracking"]
  const verdictWith = (metadata) =>
    created(
      "job.pod-has-owner-and-finalizer",
      ["jobs", job],
      ["pods", objectOf("Pod", "web-x7k2p", template, { labels, finalizers, generateName: "web-", ...metadata })]
    )
  expect(verdictWith(ownedBy("Job", "web"))).toBe("held")
  expect(verdictWith({})).toContain("The condition refersToOwner")
})

it("a DaemonSet's pod without an owner is a violation", () => {
  const annotations = { "deprecated.daemonset.template.generation": "1" }
  const set = objectOf("DaemonSet", "web", { spec: { ...spec, updateStrategy: { type: "OnDelete" } } }, { annotations })
  const term = { matchFields: [{ key: "metadata.name", operator: "In", values: ["one"] }] }
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } } }
  const current = { ...labels, "controller-revision-hash": "abc", "pod-template-generation": "1" }
  const verdictWith = (metadata) => {
    const fields = { spec: { containers: [], affinity } }
    const pod = objectOf("Pod", "web-x7k2p", fields, { labels: current, generateName: "web-", ...metadata })
    return created("daemon-set.new-pod-for-eligible-node", ["daemonsets", set], ["pods", pod])
  }
  expect(verdictWith(ownedBy("DaemonSet", "web"))).toBe("held")
  expect(verdictWith({})).toContain("The condition refersToOwner")
})

it("a Deployment's ReplicaSet without an owner is a violation", () => {
  const deployment = objectOf("Deployment", "web", { spec: { ...spec, strategy: { type: "Recreate" } } })
  const hashed = { ...labels, "pod-template-hash": "abc" }
  const fields = {
    spec: { replicas: 1, selector: { matchLabels: hashed }, template: { ...template, metadata: { labels: hashed } } }
  }
  const annotations = {
    "deployment.kubernetes.io/revision": "1",
    "deployment.kubernetes.io/desired-replicas": "1",
    "deployment.kubernetes.io/max-replicas": "1"
  }
  const verdictWith = (metadata) =>
    created(
      "deployment.writes-match-cache",
      ["deployments", deployment],
      ["replicasets", objectOf("ReplicaSet", "web-abc", fields, { labels: hashed, annotations, ...metadata })]
    )
  expect(verdictWith(ownedBy("Deployment", "web"))).toBe("held")
  expect(verdictWith({})).toContain("The condition refersToOwner")
})
