/** Planted bugs of the cloud controller manager. */
import { Effect, Schedule } from "effect"
import type { Bug } from "#harness/bugs/bug.ts"

const balancers = ["service.needed-load-balancer-kept", "service.load-balancers-follow-services"]

export const bugs: ReadonlyArray<Bug> = [{
  id: "CCM-01",
  about: "balancers",
  source: "kubernetes/kubernetes#78124, #21960",
  mechanism: "the Service has no finalizer, so a controller that starts after the deletion never deletes its load "
    + "balancer",
  violates: ["L-LEAK"],
  names: balancers,
  parts: { cloud: { service: {
    hold: (_holding, service, { informers, process }, remove) => Effect.sync(() => {
      const { uid } = service.metadata
      informers.of("services").addHandlers({
        deleted: ({ metadata }) => metadata.uid === uid ? process.fork(Effect.ignore(remove)) : undefined
      })
      return service
    })
  } } }
}, {
  id: "CCM-02",
  about: "balancers",
  source: "kubernetes/kubernetes#53451",
  mechanism: "the finalizer is removed first and the load balancer's deletion is retried only from memory, so a "
    + "restart loses it",
  violates: ["L-LEAK"],
  names: balancers,
  parts: { cloud: { service: {
    release: (remove, releasing, { process }) => Effect.map(releasing, () =>
      process.fork(Effect.ignore(Effect.retry(remove, Schedule.spaced("5 seconds")))))
  } } }
}, {
  id: "CCM-04",
  about: "balancers",
  source: "kubernetes/cloud-provider-gcp#981",
  mechanism: "a node change triggers a sync of a terminating Service, which tries to add a finalizer, is rejected and "
    + "retries forever",
  violates: ["L-NOLOOP"],
  names: [22],
  parts: { cloud: { service: { mayHaveBalancer: ({ metadata }) => metadata.deletionTimestamp === undefined
    || metadata.finalizers?.every((one) => !one.startsWith("service.kubernetes.io/")) === true } } }
}]
