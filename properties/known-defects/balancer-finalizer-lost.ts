/**
 * The service controller removes its finalizer from a Service that has meanwhile become a LoadBalancer again. Its next
 * sync reads a cached version that still has the finalizer, and a change of the finalizers causes no further sync. So
 * the new load balancer has no protection, and stays for good if the controller restarts during the Service's deletion.
 */
import { hasFinalizer, isBalanced } from "#model/controllers/service.ts"
import { cloudManager } from "#properties/kubernetes/cloud-controller-manager/component.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const uid = objectOf(finding, history, "services")?.metadata.uid
  if (uid === undefined || !history.views.isExternal(cloudManager)) return false
  const { services } = history.now
  const versions = services.versions(uid).flatMap(({ object }) => object ?? [])
  const lastHeld = versions.findLastIndex(hasFinalizer)
  const released = lastHeld < 0 ? undefined : versions[lastHeld + 1]
  return services.get(uid) === undefined && released !== undefined && isBalanced(released)
}

export const balancerFinalizerLost: KnownDefect = {
  name: "balancer-finalizer-lost",
  says: "a Service that soon becomes a LoadBalancer again loses its finalizer, so its load balancer can outlive it",
  requires: "The Service is gone, and it needed a load balancer when it lost its finalizer",
  source: "cloud-provider controllers/service addFinalizer",
  scenario: "examples/known-defects/balancer-finalizer-lost.input.json",
  isSimulated: false,
  components: ["cloud-controller-manager"],
  breaks: ["service.load-balancers-follow-services", "service.load-balancers-converge"],
  cause
}
