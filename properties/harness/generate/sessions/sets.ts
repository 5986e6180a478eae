/** Sessions about the rollouts and the revision history of StatefulSets and DaemonSets. */
import * as fc from "fast-check"
import {
  after, create, type Fields, inStages, kept, labelled, list, named, nodesOf, ownerReference, patch, podSpecWith,
  remove, type Sessions, type Steps, taint, untaint, workload
} from "#harness/generate/sessions/steps.ts"
import { image } from "#harness/generate/sessions/workloads.ts"

const revisions = "controllerrevisions"
const revisionsOf = (name: string) => kept("history", list(revisions, { labelSelector: `app=${name}` }))
const revisionName = "{{history.items.0.metadata.name}}"
/** A revision of a template that the set never had. */
const otherRevision = (name: string, metadata: Fields, template?: Fields) =>
  create(revisions, named(name, { revision: 1, data: { spec: { template } } }, metadata))

/** Another object takes the name of the set's revision, so its successor meets a hash collision. */
const collision = (resource: string): fc.Arbitrary<Steps> => inStages([create(resource, workload("colliding", {}))],
  [revisionsOf("colliding"), remove(resource, "colliding")],
  [otherRevision(revisionName, {}), create(resource, workload("colliding", {}))])

/** The set adopts revisions with equal numbers. */
const inheritedHistory = (resource: string): fc.Arbitrary<Steps> =>
  fc.shuffledSubarray(["a", "b", "c"], { minLength: 3 }).chain((suffixes) => inStages(
    suffixes.map((suffix) => otherRevision(`late-heir-${suffix}`, { labels: labelled("late-heir") },
      { spec: podSpecWith() })),
    [create(resource, workload("late-heir", { revisionHistoryLimit: 1 }))], [remove(resource, "late-heir")]))

/** Long enough for each node's pod to be replaced after the one before, and for the pods to have been ready before. */
const settled = (step: Steps[number]) => after(12_000, step)
const rollout = (resource: string, spec: Fields, end: Steps): fc.Arbitrary<Steps> =>
  inStages([create(resource, workload("rolling", spec))], [settled(image(resource, "rolling", "web:2"))], end)
const surging = { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } }
const closed = { key: "plimsoll.test/closed", effect: "NoSchedule" }

const claimSpec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } }

export const setSessions: Sessions = {
  "statefulSet.hashCollision": () => collision("statefulsets"),
  "daemonSet.hashCollision": () => collision("daemonsets"),
  "statefulSet.inheritedHistory": () => inheritedHistory("statefulsets"),
  "daemonSet.inheritedHistory": () => inheritedHistory("daemonsets"),
  "daemonSet.rollout": () => fc.constantFrom(1, 1, 2, "50%").chain((maxUnavailable) => rollout("daemonsets",
    { updateStrategy: { rollingUpdate: { maxUnavailable } } }, [settled(remove("daemonsets", "rolling"))])),
  /** The set is deleted during the rollout or after it. */
  "statefulSet.rollout": () => fc.tuple(fc.constantFrom(0, 30_000), fc.constantFrom("Background", "Foreground"))
    .chain(([wait_ms, propagationPolicy]) => rollout("statefulsets", { replicas: 2, minReadySeconds: 5 },
      [after(wait_ms, remove("statefulsets", "rolling", { propagationPolicy }))])),
  /** A node keeps its old pod, but may get no new one. With minReadySeconds that pod is not available. */
  "daemonSet.surgePastTaint": (scene) => fc.tuple(nodesOf(scene), fc.constantFrom(0, 40))
    .chain(([[node], minReadySeconds]) => inStages(
      [create("daemonsets", workload("passing", { ...surging, minReadySeconds }))], [taint(node, closed)],
      [image("daemonsets", "passing", "web:2")], [untaint(node, closed)], [remove("daemonsets", "passing")])),
  /** A larger minReadySeconds makes both pods unavailable, and the scale-down removes the lower one first. */
  "statefulSet.unavailableSurplus": () => inStages([create("statefulsets", workload("surplus", { replicas: 2 }))],
    [after(5_000, patch("statefulsets", "surplus", { spec: { replicas: 0, minReadySeconds: 30 } }))]),
  /** The claims exist already, and belong to another object. */
  "statefulSet.foreignClaims": ({ topology }) => inStages(
    [kept("keeper", create("configmaps", named("keeper"))), ...[true, false].map((controller, i) =>
      create("persistentvolumeclaims", named(`data-lodger-${i}`, { spec: claimSpec },
        { ownerReferences: [ownerReference("keeper", { controller })] })))],
    [create("statefulsets", workload("lodger", { replicas: 2, podManagementPolicy: "Parallel",
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
      volumeClaimTemplates: topology.hasStorage === true ? [{ metadata: { name: "data" }, spec: claimSpec }] : [] }))],
    [remove("statefulsets", "lodger")])
}
