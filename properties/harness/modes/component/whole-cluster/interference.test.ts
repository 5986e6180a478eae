import { expect, it } from "vitest"
import { admittedIn, whyFailureIsVoid, whyPassIsVoid } from "#harness/modes/component/whole-cluster/interference.ts"
import { checkLabel } from "#harness/modes/component/whole-cluster/names.ts"

const change = (resource, object, isDeleted = false) => ({ resource, object: { metadata: {}, ...object }, isDeleted })
const pod = (main = {}) => change("pods", { kind: "Pod", spec: { containers: [{ name: "main", ...main }] } })
const quota = (labels) => change("resourcequotas", { kind: "ResourceQuota", metadata: { name: "team", labels } })
const observed = (component, changes) => {
  const one = { id: "one", component, given: [] }
  return { one, changes, foreignPod: undefined, rehearsed: admittedIn(one, [pod()]) }
}
const withRequests = pod({ resources: { requests: { cpu: "100m" } } })

it.each([
  ["a default request", withRequests, "containers.resources.requests.cpu=100m"],
  ["a refused pod", change("events", { reason: "FailedCreate", message: "denied by policy" }), "denied by policy"],
  ["a quota of the cluster's", quota(), "ResourceQuota team"],
  ["a deleted Node", change("nodes", { kind: "Node" }, true), "deleted a Node"]
])("no component is blamed after %s", (_, added, reason) => {
  expect(whyFailureIsVoid(observed("job-controller", [pod(), added]))).toContain(reason)
})

it("a failure counts if the case has only its own objects", () => {
  expect(whyFailureIsVoid(observed("job-controller", [pod(), quota({ [checkLabel]: "check" })]))).toBeUndefined()
})

it("a default request voids a pass only for a component that reads it", () => {
  expect(whyPassIsVoid(observed("scheduler", [withRequests]))).toContain("requests.cpu")
  expect(whyPassIsVoid(observed("job-controller", [withRequests]))).toBeUndefined()
})
