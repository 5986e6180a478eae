/**
 * Bugs that Sieve (OSDI 2022) and Acto (SOSP 2023) found in operators of stateful applications, planted in the
 * StatefulSet controller, which does the same work.
 */
import { Effect } from "effect"
import type { Parts } from "#impl/cluster/options.ts"
import { act, type SyncInput } from "#impl/controllers/stateful-set.ts"
import { Claims } from "#impl/controllers/stateful-set/claims.ts"
import { isDesired, ordinalOf, podName, startOf } from "#impl/controllers/stateful-set/identity.ts"
import type { Sync } from "#impl/controller/sync.ts"
import type { Client } from "#impl/client.ts"
import * as informer from "#impl/informer.ts"
import type { Informers } from "#impl/informer.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isReady } from "#model/objects/pod/phase.ts"
import type { StatefulSet } from "#model/objects/stateful-set.ts"
import type { Bug } from "#harness/bugs/bug.ts"
import { anyCache } from "#harness/bugs/client.ts"

const about = "statefulsets"
const claims = "persistentvolumeclaims"
const policyOf = ({ spec }: StatefulSet) => spec.persistentVolumeClaimRetentionPolicy ?? {}
const isTerminating = ({ metadata }: Pod | StatefulSet): boolean => metadata.deletionTimestamp !== undefined
const claimsOf = ({ object: set, view }: SyncInput, ordinal: number) => (set.spec.volumeClaimTemplates ?? []).flatMap(
  ({ metadata }) => view.of(claims).get(`${set.metadata.namespace}/${metadata?.name}-${podName(set, ordinal)}`) ?? [])

/** Like an operator, the controller manager lists from an API server's cache of any age when it starts. */
const travelsInTime: Parts = { controllerManager: { informers: informer.make({ initialList: anyCache }) } }
/** The controller itself deletes the claims of these ordinals, by name. */
const deletesClaims = (ordinals: (input: SyncInput) => ReadonlyArray<number>): Parts => ({
  ...travelsInTime,
  statefulSet: { act: (sync, input, services) => Effect.andThen(
    Effect.forEach(ordinals(input).flatMap((ordinal) => claimsOf(input, ordinal)), (claim) =>
      claim.metadata.deletionTimestamp === undefined ? sync.remove(claims, claim) : Effect.void),
    act(sync, input, services)) }
})
const ordinals_max = 10

/** Gives claims their owners only for the pods that `applies` accepts. */
const retentionOnlyFor = (applies: (pod: Pod, set: StatefulSet) => boolean): typeof Claims => class extends Claims {
  readonly #set: StatefulSet
  constructor(sync: Sync<"statefulsets">, view: Informers["Service"], client: Client["Service"]) {
    super(sync, view, client)
    this.#set = sync.object
  }
  override applyRetention(pod: Pod) {
    return applies(pod, this.#set) ? super.applyRetention(pod) : Effect.void
  }
}

export const bugs: ReadonlyArray<Bug> = [{
  id: "SIE-02", about,
  source: "instaclustr/cassandra-operator#402 (Sieve)",
  mechanism: "stale state: a restarted controller sees the deletionTimestamp of an earlier StatefulSet of the same "
    + "name, and deletes the new one's claims by name",
  violates: ["S-UID"],
  names: ["stateful-set.needed-claim-not-deleted"],
  parts: deletesClaims(({ object: set }) => isTerminating(set) && policyOf(set).whenDeleted === "Delete"
    ? Array.from({ length: set.spec.replicas }, (_, i) => startOf(set) + i) : [])
}, {
  id: "SIE-03", about,
  source: "instaclustr/cassandra-operator#407 (Sieve)",
  mechanism: "stale state: after a scale-down and a scale-up, a restarted controller sees the old pod terminating, and "
    + "deletes the claim of the live one",
  violates: ["S-UID"],
  names: ["stateful-set.needed-claim-not-deleted"],
  parts: deletesClaims(({ object: set, owned }) => policyOf(set).whenScaled !== "Delete" ? []
    : owned.filter(isTerminating).map(ordinalOf).filter((ordinal) => !isDesired(set, ordinal)))
}, {
  id: "SIE-05", about,
  source: "rabbitmq/cluster-operator#648, #653 (Sieve)",
  mechanism: "stale state: a restarted controller repeats a step of a finished rollout, so a pod is replaced once more",
  violates: ["S-POD1", "L-NOLOOP"],
  names: ["stateful-set.current-pod-not-deleted"],
  parts: travelsInTime
}, {
  id: "SIE-08", about,
  source: "pravega/zookeeper-operator#312, #314 (Sieve)",
  mechanism: "stale state: a restarted controller sees an earlier, smaller size, and deletes the claims beyond it",
  violates: ["S-UID"],
  names: ["stateful-set.needed-claim-not-deleted"],
  parts: deletesClaims(({ object: set }) => policyOf(set).whenScaled !== "Delete" ? []
    : Array.from({ length: ordinals_max }, (_, i) => i).filter((ordinal) => !isDesired(set, ordinal)))
}, {
  id: "SIE-10", about,
  source: "rabbitmq/cluster-operator#782 (Sieve; of a volume expansion)",
  mechanism: "intermediate state: a changed retention policy is acknowledged in the status before the claims are "
    + "updated, and after a crash in between they never are",
  violates: ["L-ESR"],
  names: ["stateful-set.claims-follow-retention-policy"],
  parts: { statefulSet: {
    Claims: retentionOnlyFor((pod, set) => !isReady(pod) || !isDesired(set, ordinalOf(pod))),
    act: (sync, input, services) => Effect.tap(act(sync, input, services), () => {
      const { object: { metadata, status }, owned, view } = input
      return Effect.forEach(status.observedGeneration === metadata.generation ? [] : owned,
        (pod) => new Claims(sync, view, services.client).applyRetention(pod))
    })
  } }
}, {
  id: "SIE-13", about,
  source: "Percona K8SPXC-896, K8SPSMDB-578 (Sieve; of Secrets)",
  mechanism: "intermediate state: the controller crashes between a pod's two claims, and then takes the first as proof "
    + "that both exist",
  violates: ["L-ESR"],
  names: ["stateful-set.claims-created"],
  parts: { statefulSet: { act: (sync, input, services) => act(sync, { ...input, parts: { ...input.parts,
    Claims: class extends Claims {
      override createMissing(ordinal: number) {
        return claimsOf(input, ordinal).length > 0 ? Effect.void : super.createMissing(ordinal)
      }
    } } }, services) } }
}, {
  id: "SIE-15", about,
  source: "instaclustr/cassandra-operator#398 (Sieve)",
  mechanism: "unobserved state: a scaled-down pod's claim is released only by a sync that sees the pod terminating",
  violates: ["L-LEAK"],
  names: ["stateful-set.scaled-down-claim-deleted"],
  parts: { statefulSet: {
    Claims: retentionOnlyFor((pod, set) => isDesired(set, ordinalOf(pod)) || isTerminating(pod))
  } }
}, {
  id: "SIE-17", about,
  source: "instaclustr/cassandra-operator#400 (Sieve)",
  mechanism: "the order of the listed pods is taken for their ordinals, so a scale-down picks the wrong pod and blocks",
  violates: ["L-ESR"],
  names: ["stateful-set.pods-managed-promptly", "stateful-set.converges"],
  parts: { statefulSet: { condemned: (set, owned) =>
    owned.slice(set.spec.replicas).filter((pod) => !isDesired(set, ordinalOf(pod))) } }
}, {
  id: "SIE-18", about,
  source: "pravega/zookeeper-operator#410, Percona K8SPSMDB-590 (Sieve)",
  mechanism: "the controller creates pods for a StatefulSet that is being deleted, which garbage collection then hides",
  simplified: "the controller ignores the deletionTimestamp, so the deletion need not fall within a sync",
  violates: ["L-LEAK"],
  names: ["stateful-set.ordered-creation"],
  parts: { statefulSet: { act: (sync, input, services) => {
    const { deletionTimestamp: _, ...metadata } = input.object.metadata
    return act(sync, { ...input, object: { ...input.object, metadata } }, services)
  } } }
}, {
  id: "ACT-01", about,
  source: "kubernetes/kubernetes#109839, pravega/zookeeper-operator#547 (Acto)",
  mechanism: "even a Parallel StatefulSet replaces a pod only while all are Ready, so it never recovers from a wrong "
    + "template that has been corrected",
  violates: ["L-ESR"],
  names: ["stateful-set.pods-managed-promptly", "stateful-set.pods-managed-promptly"],
  parts: { statefulSet: { mayRoll: (owned) => owned.every(isReady) } }
}]
