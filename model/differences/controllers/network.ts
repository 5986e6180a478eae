/** The differences of the controllers of Services and their endpoints. */
import {
  isNewManager,
  isRemoval,
  onAny,
  onChange,
  onEvent,
  onRecreation
} from "#model/differences/controllers/detectors.ts"
import type { Detector, Difference } from "#model/differences/difference.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { cleanupFinalizer } from "#model/limits/controllers/service.ts"
import type { Endpoints } from "#model/objects/endpoints.ts"

/** maxRetries of both controllers. */
const retries_max = 15

const isManaged = ({ metadata }: ApiObject): boolean =>
  metadata.labels?.["endpoints.kubernetes.io/managed-by"] === "endpoint-controller"

const isMirroredDifferently = (endpoints: ApiObject): boolean => {
  const { metadata, subsets = [] } = endpoints as unknown as Endpoints
  return !isManaged(endpoints) && (subsets.length > 1 || metadata.finalizers?.includes("orphan") === true)
}

const leftAtStart = onEvent(
  (line, stored) =>
    isNewManager(line) &&
    stored.all("endpoints").some((one) => !isManaged(one) && stored.get("services", keyOf(one)) === undefined),
  ["endpoints", "services"]
)

const createdWithoutService = onChange(
  "endpoints",
  ({ object, type }, stored) =>
    type === "object.created" && isManaged(object) && stored.get("services", keyOf(object)) === undefined,
  ["services"]
)

/** The controller removes its finalizer only from a Service that is terminating or has another type. */
const losesProtection = onChange("services", (change) => {
  const { metadata, spec } = change.object
  if (spec.type !== "LoadBalancer" || !isRemoval(change)) return false
  const isUnprotected = metadata.deletionTimestamp === undefined && !metadata.finalizers?.includes(cleanupFinalizer)
  return isUnprotected && (change.object.status.loadBalancer?.ingress ?? []).length > 0
})

const manyFailures = (): Detector => {
  const failures = new Map<string, number>()
  return ({ entity, event }) => {
    if (event.type !== "sync.ended" || !/^(?:endpoint_slice|ipaddresses):/.test(entity)) return false
    failures.set(entity, event.outcome === "failed" ? (failures.get(entity) ?? 0) + 1 : 0)
    return failures.get(entity)! > retries_max
  }
}

export const networkDifferences: ReadonlyArray<Difference> = [
  {
    name: "mirrored-subsets",
    says:
      "Kubernetes regroups the addresses of Endpoints by port before it mirrors them, and itself deletes the " +
      "slices of deleted Endpoints. The simulator mirrors each subset, and leaves the slices to the garbage " +
      "collector.",
    fields: ["endpointslices"],
    effect: "adds",
    when: "a user's Endpoints have several subsets, or orphan their slices",
    detector: onChange("endpoints", ({ object }) => isMirroredDifferently(object))
  },
  {
    name: "retries-without-limit",
    says:
      "Kubernetes drops a Service or a ServiceCIDR from its queue after 15 failed syncs. The simulator retries " +
      "without a limit.",
    fields: ["endpointslices", "servicecidrs status"],
    effect: "lacks",
    when: "the writes for one Service or ServiceCIDR fail 15 times in a row",
    detector: manyFailures
  },
  {
    name: "endpoint-of-namesake",
    says:
      "Kubernetes can keep the endpoint of a pod for its namesake, if only a new list shows the replacement. The " +
      "simulator compares the UIDs.",
    fields: ["endpointslices endpoints[].targetRef"],
    effect: "lacks",
    when: "a pod is replaced by a namesake with the same address while the controller's watch is broken",
    needs: ["stale-cache", "control-plane", "partition", "pause"],
    detector: onRecreation("pods")
  },
  {
    name: "endpoints-without-service",
    says:
      "Kubernetes deletes all Endpoints without a Service when its controller starts. The simulator deletes only " +
      "those with the controller's label, and at any time.",
    fields: ["endpoints"],
    effect: "adds",
    when: "Endpoints have no Service",
    detector: onAny(leftAtStart, createdWithoutService)
  },
  {
    name: "service-cidr-status-updated",
    says: "Kubernetes writes the status of a ServiceCIDR with server-side apply. The simulator updates it.",
    fields: ["servicecidrs metadata.managedFields"],
    effect: "adds",
    when: "the status of a user's ServiceCIDR changes",
    detector: onChange(
      "servicecidrs",
      ({ object, type }) => type === "object.updated" && object.metadata.name !== "kubernetes"
    )
  },
  {
    name: "balancer-without-finalizer",
    says:
      "Kubernetes deletes the load balancer of a Service that was removed without the finalizer. The simulator " +
      "leaves it.",
    fields: ["traffic"],
    effect: "adds",
    when: "a Service with a load balancer is deleted after its finalizer was removed",
    detector: losesProtection
  }
]
