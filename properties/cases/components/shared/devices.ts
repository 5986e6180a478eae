/** The ResourceClaims of the cases of the scheduler and of the claim controller. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { deleteProtection } from "#model/objects/devices.ts"
import { adminAccessLabel } from "#model/objects/devices/claims.ts"
import { createDeviceClaim, gpuDriver } from "#harness/generate/sessions/device-objects.ts"
import { type Fields, patch, type Steps } from "#harness/generate/sessions/steps.ts"
import { caseId } from "#properties/cases/case.ts"
import { counted, own } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"

export const claims = "resourceclaims"
export const gpuClass = own("gpu")

export const request = (exactly: Fields = {}, name = "gpu"): Fields => ({
  name,
  exactly: { deviceClassName: gpuClass, ...exactly }
})
export const oneDevice: Fields = { requests: [request()] }

export const allowsAdmins: SessionStep = patch("namespaces", caseId, {
  metadata: { labels: { [adminAccessLabel]: "true" } }
})

export const onlyNode = (name: string): Fields => ({
  nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: [name] }] }]
})

/** The first device of the pool that has the node's name. */
export const allocationOn = (node: string): Fields => ({
  devices: { results: [{ request: "gpu", driver: gpuDriver, pool: node, device: "gpu-0" }] },
  nodeSelector: onlyNode(node),
  // kube-scheduler adds a missing timestamp with a reservation, which the API server refuses as a change.
  allocationTimestamp: "2026-01-01T00:00:00Z"
})

/** A consumer that no default component removes. */
export const otherConsumer: Fields = { apiGroup: "example.com", resource: "trainings", name: "other", uid: "other" }

export const setStatus = (name: string, status: Fields): SessionStep =>
  patch(claims, name, { status }, { subresource: "status" })

/** A claim as a scheduler leaves it. */
export const allocatedClaim = (name: string, node: string, reservedFor: ReadonlyArray<Fields>): Steps => [
  createDeviceClaim(name, oneDevice, { finalizers: [deleteProtection] }),
  setStatus(name, { allocation: allocationOn(node), reservedFor })
]

export const claimWith = (status: Fields, metadata: Fields = {}): Counts =>
  counted(claims, 1, { metadata: { name: "gpu", ...metadata }, status })

export const reservedOnlyFor = (...names: ReadonlyArray<string>): Counts =>
  claimWith({ allocation: {}, reservedFor: { $only: names.map((name) => ({ name })) } })
