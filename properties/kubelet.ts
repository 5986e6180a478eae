/**
 * Properties of kubelets and the pods on their nodes. Safety is checked against committed objects and container runtime
 * events, never against a kubelet's own reports alone.
 */
import { admission } from "#properties/kubelet/admission.ts"
import { claimMounts } from "#properties/kubelet/claim-mounts.ts"
import { containerSpec } from "#properties/kubelet/container-spec.ts"
import { devices } from "#properties/kubelet/devices.ts"
import { evictions } from "#properties/kubelet/evictions.ts"
import { graces } from "#properties/kubelet/graces.ts"
import { hooks } from "#properties/kubelet/hooks.ts"
import { identity } from "#properties/kubelet/identity.ts"
import { imageWaits } from "#properties/kubelet/image-waits.ts"
import { initialisation } from "#properties/kubelet/initialisation.ts"
import { liveness } from "#properties/kubelet/liveness.ts"
import { mirrors } from "#properties/kubelet/mirrors.ts"
import { mounts } from "#properties/kubelet/mounts.ts"
import { nodeImages } from "#properties/kubelet/node-images.ts"
import { nodeStatus } from "#properties/kubelet/node-status.ts"
import { order } from "#properties/kubelet/order.ts"
import { patches } from "#properties/kubelet/patches.ts"
import { preemption } from "#properties/kubelet/preemption.ts"
import { pressure } from "#properties/kubelet/pressure.ts"
import { probeRequests } from "#properties/kubelet/probe-requests.ts"
import { probes } from "#properties/kubelet/probes.ts"
import { quiescence } from "#properties/kubelet/quiescence.ts"
import { reasons } from "#properties/kubelet/reasons.ts"
import { records } from "#properties/kubelet/records.ts"
import { references } from "#properties/kubelet/references.ts"
import { registration } from "#properties/kubelet/registration.ts"
import { rejections } from "#properties/kubelet/rejections.ts"
import { shutdown } from "#properties/kubelet/shutdown.ts"
import { starts } from "#properties/kubelet/starts.ts"
import { staticPods } from "#properties/kubelet/static-pods.ts"
import { statusWrites } from "#properties/kubelet/status-writes.ts"
import { status } from "#properties/kubelet/status.ts"
import { stops } from "#properties/kubelet/stops.ts"
import { terminationReasons } from "#properties/kubelet/termination-reasons.ts"
import { volumes } from "#properties/kubelet/volumes.ts"
import { type Property, sharing, type Traits } from "#properties/framework/property.ts"
import { refusals } from "#properties/framework/obstacles/refusals.ts"

const traits: Traits = { releasedBy: ["pods/status"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  ...identity, ...status, ...admission, ...rejections, ...graces, ...liveness, ...order, ...initialisation, ...hooks,
  ...probes, ...probeRequests, ...staticPods, ...mirrors, ...evictions, ...pressure, ...preemption, ...shutdown,
  ...starts, ...statusWrites, ...containerSpec, ...reasons, ...terminationReasons, ...nodeStatus,
  ...nodeImages, ...registration, ...stops, ...imageWaits, ...quiescence, ...records, ...devices, ...volumes, ...mounts,
  ...claimMounts, ...patches, ...references, ...refusals
])
