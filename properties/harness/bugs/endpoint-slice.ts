/** Planted bugs of the EndpointSlice controller, one of each of Sieve's classes among them (OSDI 2022). */
import { Effect } from "effect"
import { hasChanged } from "#impl/controllers/endpoint-slice/endpoints.ts"
import { equal } from "#model/objects/equality.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import type { Bug } from "#harness/bugs/bug.ts"

const managedBy = "endpointslice.kubernetes.io/managed-by"
/** The invariants on the content and the ownership of EndpointSlices. */
const names = [98, 99]

export const bugs: ReadonlyArray<Bug> = [{
  id: "NET-01",
  source: "kubernetes/kubernetes#47711",
  mechanism: "after a Service is recreated the controller accepts the old EndpointSlices, which are then "
    + "garbage-collected unnoticed",
  violates: ["L-EP"],
  names,
  parts: { endpointSlice: { isOwn: () => true, isLoss: () => false } }
}, {
  id: "NET-03",
  source: "kubernetes/kubernetes#124547",
  mechanism: "the controller's last write is not yet in its cache, and the stale cache matches the desired state, so "
    + "it writes nothing",
  violates: ["L-EP"],
  names,
  parts: { endpointSlice: { isBehind: (own, slices, service, revision) => own.lacks(slices, service, revision) } }
}, {
  id: "NET-04",
  source: "kubernetes/kubernetes#117193 (of Endpoints)",
  mechanism: "a pod's Ready condition flaps while its containers do not change, and its endpoint stays not ready",
  violates: ["L-EP"],
  names,
  parts: { endpointSlice: { hasChanged: (before, pod) => hasChanged(before, pod)
    && !(isReady(pod) && !isReady(before) && equal(before.status.containerStatuses, pod.status.containerStatuses)) } }
}, {
  id: "NET-06",
  source: "kubernetes/kubernetes#112143 (of mirrored slices)",
  mechanism: "unobserved state: only the controller instance that wrote an EndpointSlice notices its deletion",
  violates: ["L-EP"],
  names,
  parts: { endpointSlice: { isLoss: (awaited) => awaited !== undefined && awaited !== "gone" } }
}, {
  id: "NET-08",
  source: "kubernetes/kubernetes#99345",
  mechanism: "stale state: a Service is synced before its new EndpointSlice is in the cache, and gets a second one",
  violates: ["S-VIP", "L-EP"],
  names,
  parts: { endpointSlice: { isBehind: () => false } }
}, {
  id: "SIE-12",
  source: "konpyutaika/nifikop#49, #79 (Sieve)",
  mechanism: "intermediate state: an EndpointSlice is created in two writes, and a crash between them leaves an "
    + "unmanaged slice",
  violates: ["L-EP"],
  names,
  parts: {
    endpointSlice: {
      create: (sync, client, slice) => Effect.gen(function*() {
        const { labels: { [managedBy]: manager, ...labels } = {}, ...metadata } = slice.metadata!
        const { metadata: { name, namespace, uid } } = yield* sync.write({ verb: "create", resource: "endpointslices" },
          client.create("endpointslices", { ...slice, metadata: { ...metadata, labels } }))
        return yield* sync.write({ verb: "patch", resource: "endpointslices", uid },
          client.patch("endpointslices", namespace, name, { metadata: { labels: { [managedBy]: manager } } }))
      })
    }
  }
}]
