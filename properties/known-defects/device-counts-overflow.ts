/**
 * Before 1.37, the allocator adds up the device counts of a claim's requests in a 64-bit integer. A sum that overflows
 * passes the limit of 32 devices, and kube-scheduler panics when it reserves that much memory. It panics again after
 * each restart, so it binds no further pod.
 */
import { deviceClaimsOf, type DeviceRequest } from "#model/objects/devices.ts"
import { approximated } from "#model/objects/large-integers.ts"
import { isActive } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const smallestCountOf = ({ exactly, firstAvailable = [] }: DeviceRequest): number =>
  Math.min(...(exactly === undefined ? firstAvailable : [exactly]).map(({ count = 1 }) => Number(approximated(count))))

const overflows = (requests: ReadonlyArray<DeviceRequest>): boolean =>
  requests.reduce((sum, request) => sum + smallestCountOf(request), 0) >= 2 ** 63

const cause = (_: Finding, { now }: History): boolean =>
  now.pods
    .all()
    .filter((pod) => isActive(pod) && !pod.spec.nodeName)
    .flatMap(deviceClaimsOf)
    .some((key) => overflows(now.resourceclaims.named(key)?.spec.devices?.requests ?? []))

export const deviceCountsOverflow: KnownDefect = {
  name: "device-counts-overflow",
  says: "the scheduler panics after each start while a pod's claim has device counts whose sum overflows",
  requires: "A pod without a node has a claim whose counts add up to 2^63 or more",
  source: "fixed by kubernetes/kubernetes#141307",
  fixedIn: "1.37",
  scenario: "examples/known-defects/device-counts-overflow.scenario.yaml",
  isSimulated: false,
  components: ["scheduler"],
  breaks: [
    "operator.keeps-running",
    "scheduler.feasible-pod-scheduled",
    "scheduler.binds-promptly",
    "scheduler.converges",
    "scheduler.pod-with-bound-claims-scheduled"
  ],
  cause
}
