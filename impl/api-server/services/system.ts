/**
 * Creates the ServiceCIDR `kubernetes`, from which cluster IPs are allocated, and the Service `default/kubernetes`,
 * which stands for the API servers. Spec: model/api-server.ts.
 *
 * That Service has the first address of the CIDR, no selector, and a port `https` 443 -> 6443.
 * Deviates: The `kubernetes` Service is reconciled every minute instead of every 10 s. (row own-service-repair)
 * Source: kubernetes pkg/controlplane/controller/{defaultservicecidr,kubernetesservice}, v1.36.
 */
import { Effect } from "effect"
import { keyFor } from "#impl/api-server/codec.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import { publishAddress } from "#impl/api-server/services/own-endpoints.ts"
import { Repair } from "#impl/api-server/services/repair.ts"
import type { ApiFailed } from "#impl/api-server/status.ts"
import { create, update } from "#impl/api-server/writes.ts"
import { nextBackoff_ms } from "#impl/backoff.ts"
import { systemNamespaces_ms, systemServicesRetry_ms } from "#model/limits/api-server.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { parseRange, showAddress } from "#model/objects/ip.ts"
import type { ServiceCIDR } from "#model/objects/service-cidr.ts"
import { timeOf } from "#model/objects/time.ts"

const name = "kubernetes"
const securePort = 6443
export interface Flags {
  /** --service-cluster-ip-range; kubeadm's default, v1.36. */
  readonly serviceRange?: string
  /** --secure-port. */
  readonly securePort?: number
}

export const defaultServiceRange = "10.96.0.0/12"
const rangeOf = ({ serviceRange = defaultServiceRange }: Flags) => ({
  apiVersion: "networking.k8s.io/v1", kind: "ServiceCIDR", metadata: { name }, spec: { cidrs: [serviceRange] }
}) as const
const serviceOf = (flags: Flags) => {
  const range = parseRange(rangeOf(flags).spec.cidrs[0])!
  const clusterIP = showAddress({ family: range.family, value: range.first + 1n })
  return {
    apiVersion: "v1", kind: "Service",
    metadata: { name, namespace: "default", labels: { component: "apiserver", provider: "kubernetes" } },
    spec: {
      type: "ClusterIP", clusterIP, ipFamilyPolicy: "SingleStack", sessionAffinity: "None",
      ports: [{ name: "https", protocol: "TCP", port: 443, targetPort: flags.securePort ?? securePort }]
    }
  } as const
}

const succeedsOrExists = <E extends ApiFailed>(write: Effect.Effect<unknown, E>): Effect.Effect<boolean> => write.pipe(
  Effect.as(true), Effect.catch((failure) => Effect.succeed(failure.status.reason === "AlreadyExists")))

const deadline = (context: ServerContext): number => context.process.monotonic_ms() + requestTimeout_ms

/** Sets the Ready condition, unless it exists. */
const markReady = (context: ServerContext, { status, ...found }: ServiceCIDR): Effect.Effect<boolean> => {
  if ((status.conditions ?? []).some(({ type }) => type === "Ready")) return Effect.succeed(true)
  const conditions = [{ type: "Ready", status: "True", reason: "", message: "Kubernetes default Service CIDR is ready",
    lastTransitionTime: timeOf(context.process.wall_ms()) }] as const
  return succeedsOrExists(update(context,
    { verb: "update", resource: "servicecidrs", subresource: "status", namespace: "", name,
    object: { ...found, status: { conditions } } }, deadline(context)))
}

/** Creates the objects that the caches lack. Returns true if all exist. */
const makeMissing = (context: ServerContext, flags: Flags): Effect.Effect<boolean> => Effect.gen(function* () {
  const { servicecidrs, services } = context.cachers
  const found = servicecidrs.cache.get(keyFor("servicecidrs", "", name)) as ServiceCIDR | undefined
  if (found === undefined) {
    yield* succeedsOrExists(create(context,
      { verb: "create", resource: "servicecidrs", namespace: "", object: rangeOf(flags) },
      deadline(context)))
    return false
  }
  if (!(yield* markReady(context, found))) return false
  if (services.cache.get(keyFor("services", "default", name)) !== undefined) return true
  const request = { verb: "create", resource: "services", namespace: "default", object: serviceOf(flags) } as const
  return yield* succeedsOrExists(create(context, request, deadline(context)))
})

/** Recreates both objects if they are deleted, and runs the repair loop. */
export const keepSystemServices = (
  context: ServerContext, flags: Flags, ip: string
): Effect.Effect<never> => Effect.gen(function* () {
  const repair = new Repair(context)
  let wait_ms = systemServicesRetry_ms
  while (true) {
    const isComplete = (yield* makeMissing(context, flags))
      && (yield* publishAddress(context, ip, flags.securePort ?? securePort))
    wait_ms = isComplete ? systemNamespaces_ms : nextBackoff_ms(wait_ms, systemNamespaces_ms)
    // An address that leaked in a failed creation of the Service blocks the next attempt until it is repaired.
    if (wait_ms === systemNamespaces_ms) yield* repair.round
    yield* Effect.sleep(wait_ms)
  }
})
