/** Planted bugs of clients and their caches. */
import * as informer from "#impl/informer.ts"
import type { InitialList } from "#impl/informer/initial-list.ts"
import type { Bug } from "#harness/bugs/bug.ts"

/** The initial list accepts a cache of any age (resourceVersion 0); a relist requires the last observed revision. */
export const anyCache: InitialList = (client, resource, selectors, atLeast) =>
  client.list(resource, { ...selectors, resourceVersion: atLeast === "" ? "0" : atLeast })

export const bugs: ReadonlyArray<Bug> = [{
  id: "API-01", about: "api-server",
  source: "kubernetes/kubernetes#59848",
  mechanism: "a restarted kubelet lists at resourceVersion 0 from a stale API server and starts a pod that was moved",
  violates: ["S-POD1", "S-CACHE-MONO"],
  names: [30, 38, 39, 40, 43, 109],
  charts: ["container-runtime.", "kubelet.", "informer."],
  parts: {
    kubelet: { informers: informer.make({ initialList: anyCache }) }
  }
}, {
  id: "SIE-07",
  source: "elastic/cloud-on-k8s#5249, #5274, #4956 (Sieve)",
  mechanism: "stale state: a restarted controller lists from a stale API server, and re-creates the dependents of an "
    + "object that is gone",
  violates: ["S-CACHE-MONO"],
  names: ["informer.initial-list-fresh"],
  parts: { controllerManager: { informers: informer.make({ initialList: anyCache }) } }
}]
