/**
 * Planted bugs of the garbage collector and the namespace controller. Three are not real bugs but instances of Sieve's
 * classes (Sun et al., OSDI 2022): intermediate, stale and unobserved states.
 */
import { Effect } from "effect"
import { notFound } from "#impl/api-server/status.ts"
import { errorFromStatus } from "#impl/client/errors.ts"
import { defaultParts } from "#impl/controllers/garbage-collector.ts"
import type { Bug } from "#harness/bugs/bug.ts"

const sieve = "Sun et al., OSDI 2022 (Sieve)"

export const bugs: ReadonlyArray<Bug> = [{
  id: "API-11",
  source: "kubernetes/kubernetes#126587 (CVE-2024-7598)",
  mechanism: "a namespace's content is deleted in arbitrary order, so objects that a pod depends on are removed while "
    + "it still runs",
  violates: ["S-ORDER"],
  names: ["namespace.content-deleted-in-order"],
  about: "namespaces",
  parts: { namespace: { waitsForPods: false } }
}, {
  id: "CTL-14",
  source: "kubernetes/kubernetes#65200",
  mechanism: "absent owners are cached by UID alone, so one reference from the wrong namespace makes the owner absent "
    + "for all dependents",
  violates: ["S-GC"],
  names: [94],
  parts: { garbageCollector: { identify: ({ uid }) => uid } }
}, {
  id: "CTL-16",
  source: "kubernetes/kubernetes#72192, #92743",
  mechanism: "a dependent that names its owner with the wrong kind or namespace is kept as long as that owner's UID "
    + "is known",
  violates: ["S-GC"],
  names: [94],
  parts: { garbageCollector: { checksMismatch: () => false } }
}, {
  id: "GC-CRASH",
  source: `${sieve}: intermediate states`,
  mechanism: "the garbage collector ignores an owner that is already terminating when the collector starts",
  violates: ["S-GC"],
  names: [95, 96],
  parts: {
    garbageCollector: { begins: (before, ...now) => before !== undefined && defaultParts.begins(before, ...now) }
  }
}, {
  id: "GC-STALE",
  source: `${sieve}: stale states`,
  mechanism: "the garbage collector looks for an owner only in its cache, which may not contain the owner yet",
  violates: ["S-GC"],
  names: [94],
  parts: {
    garbageCollector: {
      get: ({ informers }, resource, namespace, name) => {
        const object = informers.of(resource).get(namespace === "" ? name : `${namespace}/${name}`)
        return object === undefined ? Effect.fail(errorFromStatus(notFound(resource, name))) : Effect.succeed(object)
      }
    }
  }
}, {
  id: "GC-UNSEEN",
  source: `${sieve}: unobserved states`,
  mechanism: "the garbage collector mistakes an owner that was deleted and recreated between two lists for the "
    + "original",
  violates: ["S-GC"],
  names: [94],
  about: "owners",
  parts: { garbageCollector: { isReplacement: () => false } }
}]
