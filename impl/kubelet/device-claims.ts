/**
 * Prepares a pod's devices before its sandbox is created.
 *
 * Source: prepareResources in pkg/kubelet/cm/dra/manager.go, v1.36.
 * Deviates: The kubelet repeats a failed preparation of devices after 10 s. Kubernetes waits for the pod's next sync,
 * which comes within 90 s. Every driver is installed, and needs no time to prepare or release a device.
 * (row device-drivers)
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import { messageOf } from "#impl/client/errors.ts"
import type { Machine } from "#impl/ports.ts"
import { claimNameFor, entriesOf, isReservedFor } from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"

/** Returns the reason if the pod cannot have its devices yet. */
export const prepareDevices = Effect.fnUntraced(function* (
  client: Client["Service"],
  machine: Machine["Service"],
  pod: Pod
) {
  const { name: podName, namespace, uid } = pod.metadata
  for (const entry of entriesOf(pod)) {
    const name = claimNameFor(pod, entry)
    if (name === undefined) return `pod "${namespace}/${podName}": ResourceClaim not created yet`
    const read = yield* Effect.result(client.get("resourceclaims", namespace, name))
    if (read._tag === "Failure") return `fetch ResourceClaim ${name}: ${messageOf(read.failure)}`
    if (!isReservedFor(read.success, pod)) return `pod ${podName} (${uid}) is not allowed to use ResourceClaim ${name}`
    const results = read.success.status.allocation?.devices?.results ?? []
    const failed = results.find(({ device, pool }) => pool === machine.name && machine.hasDeviceFailed(device))
    if (failed !== undefined)
      return `NodePrepareResources failed for ResourceClaim ${name}: ${failed.device} has failed`
  }
  return undefined
})
