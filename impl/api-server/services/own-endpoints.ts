/**
 * Lists this API server in the Endpoints and the EndpointSlice of the Service `kubernetes`.
 *
 * Source: kubernetes pkg/controlplane/reconcilers/{instancecount,endpointsadapter}.go, v1.36.
 * Deviates: An API server that has stopped stays in the endpoints of `kubernetes`; Kubernetes removes it when its lease
 * expires. The endpoints carry no traffic, and exist only in a cluster that serves Endpoints.
 * (row own-service-endpoints)
 */
import { Effect } from "effect"
import { keyFor } from "#impl/api-server/codec.ts"
import type { ServerContext } from "#impl/api-server/context.ts"
import type { ApiFailed } from "#impl/api-server/status.ts"
import { create, update } from "#impl/api-server/writes.ts"
import type { GivenObject, Resource } from "#model/kinds.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { type Endpoints, serviceNameLabel, skipMirrorLabel } from "#model/objects/endpoints.ts"
import { equal } from "#model/objects/equality.ts"

const name = "kubernetes"
const namespace = "default"
const endpoints = "endpoints" as Resource

const cached = ({ cachers }: ServerContext, resource: Resource) =>
  cachers[resource].cache.get(keyFor(resource, namespace, name))

/** An update is conditional on the cached version, because all API servers write these objects. */
const put = (
  context: ServerContext,
  resource: Resource,
  labels: object,
  fields: object
): Effect.Effect<unknown, ApiFailed> => {
  const found = cached(context, resource)
  const metadata = { ...found?.metadata, name, labels: { ...found?.metadata.labels, ...labels } }
  const object = { ...found, ...fields, metadata } as GivenObject
  const deadline_ms = context.process.monotonic_ms() + requestTimeout_ms
  if (found === undefined) return create(context, { verb: "create", resource, namespace, object }, deadline_ms)
  if (equal(found, object)) return Effect.void
  return update(context, { verb: "update", resource, namespace, name, object }, deadline_ms)
}

/** Returns false if a write failed. */
export const publishAddress = (context: ServerContext, ip: string, port: number): Effect.Effect<boolean> =>
  Effect.gen(function* () {
    if (!(endpoints in context.cachers)) return
    const listed = (cached(context, endpoints) as Endpoints | undefined)?.subsets?.[0]?.addresses ?? []
    const ips = [...new Set([ip, ...listed.map((address) => address.ip)])].sort()
    const ports = [{ name: "https", port, protocol: "TCP" }]
    const subsets = [{ addresses: ips.map((address) => ({ ip: address })), ports }]
    yield* put(context, endpoints, { [skipMirrorLabel]: "true" }, { subsets })
    const ready = ips.map((address) => ({ addresses: [address], conditions: { ready: true } }))
    const slice = { addressType: "IPv4", endpoints: ready, ports }
    yield* put(context, "endpointslices", { [serviceNameLabel]: name }, slice)
  }).pipe(Effect.isSuccess)
