/**
 * The garbage collector's cases of references that are wrong, or whose owner it has not observed.
 * Source: pkg/controller/garbagecollector/graph_builder.go processGraphChanges, v1.36.
 */
import { deleteOwner, goneOwner, maps, owner, pods, role } from "#properties/cases/components/cleanup/objects.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  createPod,
  type Fields,
  held,
  kept,
  named,
  ownerReference
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { controllerManager, counted, elsewhere, inNamespace, manual, own, renamed } from "#properties/cases/objects.ts"
import { expiredWatch, heldWatch } from "#properties/cases/watch-faults.ts"
import { failing, failingInCase, stalling } from "#properties/cases/components/shared/request-faults.ts"
import type { Counts } from "#properties/cases/outcomes.ts"
import { checking } from "#properties/cases/requirements.ts"

const dependent = (name: string, reference: Fields): SessionStep =>
  createPod(name, manual(), { ownerReferences: [reference] })
/** Its finalizer keeps it in the collector's graph. */
const impostor = (name: string, ...ownerReferences: ReadonlyArray<Fields>): SessionStep =>
  createPod(name, manual(), { ...held, ownerReferences })
const ofOwner = (wrong: Fields = {}): Fields => ownerReference("owner", wrong)
const ofGone = (rest: Fields = {}): Fields => ({ ...goneOwner.ownerReferences[0], uid: own("uid"), ...rest })
const rightful = dependent("rightful", ofOwner())
const onlyLive = (name: string): Counts => [
  ...counted("pods", 1, { metadata: { deletionTimestamp: null } }),
  ...counted("pods", 1, { metadata: { name, deletionTimestamp: null } })
]
const onlyRightful = onlyLive("rightful")

/** Each has the UID of the owner. */
const impostors = [
  impostor("other-name", ofOwner({ name: "zebra" })),
  inNamespace(elsewhere, impostor("other-namespace", ofOwner())),
  impostor("other-kind", ofOwner({ kind: "Secret" })),
  impostor("third-name", ofOwner({ name: "ant" }))
]
const otherNamespace = create("namespaces", named(elsewhere))
const lateOwner = heldWatch(controllerManager, maps)
const ofRole = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole" }
const ownedRole = (name: string, reference: Fields): SessionStep =>
  renamed(own(name), role({ ...held, ownerReferences: [reference] }))

const liveRoles = (count: number): Counts => counted("clusterroles", count, { metadata: { deletionTimestamp: null } })

const observed: ReadonlyArray<Situation> = [
  {
    name: "References with the UID of an owner and another name, kind or namespace keep nothing",
    checks: ["gc.owners/namespace", "gc.owners/other-references", "gc.owners/gone"],
    given: [otherNamespace, owner(), rightful],
    when: impostors,
    ends: onlyRightful
  },
  {
    name: "A reference with the name of an owner and another UID keeps nothing",
    checks: ["gc.owners/uid"],
    given: [owner(), rightful],
    when: [dependent("other-uid", ofGone({ name: "owner" }))],
    ends: onlyRightful
  },
  {
    name: "A dependent of a cluster-scoped owner stays",
    checks: ["gc.owners/namespace", "gc.detach/keep"],
    given: [kept("owner", role())],
    when: [rightful, dependent("other-name", ofOwner({ name: own("zebra") }))],
    ends: onlyRightful
  },
  {
    name: "An object whose owner has an unknown kind stays",
    checks: ["gc.owners/unknown"],
    given: [],
    when: [dependent("pod", ofGone({ apiVersion: "unknown.plimsoll.test/v1", kind: "Unknown" }))],
    lasts_ms: 10_000,
    needsNoWork: true,
    ends: pods(1)
  },
  {
    name: "An object whose owner has a version that is not served stays",
    checks: ["gc.owners/unknown"],
    given: [],
    when: [dependent("pod", ofGone({ apiVersion: "v2" }))],
    lasts_ms: 10_000,
    needsNoWork: true,
    ends: pods(1)
  },
  {
    name: "A cluster-scoped object and then a pod name a namespaced owner that does not exist",
    checks: ["gc.owners/cluster-scoped"],
    given: [ownedRole("role", ofGone())],
    when: [dependent("pod", ofGone())],
    ends: [...pods(0), ...liveRoles(1)]
  }
]

/** The first read of the owner stalls, so the collector has all references before it knows that one is wrong. */
const disagreeing: ReadonlyArray<Situation> = [
  {
    name: "Dependents disagree about the name, kind and namespace of an owner that is gone",
    given: [otherNamespace, owner(), deleteOwner("Background")],
    when: [
      rightful,
      ...impostors,
      impostor("three-references", ofOwner(), ofOwner({ name: "ant" }), ofGone()),
      dependent("unserved-version", ofOwner({ apiVersion: "v2" }))
    ],
    faults: [failingInCase("get", maps, stalling)],
    ends: onlyLive("unserved-version")
  },
  {
    name: "Cluster-scoped dependents disagree about the name of an owner that is gone",
    given: [],
    when: ["first", "second"].map((name) => ownedRole(name, ofGone({ ...ofRole, name }))),
    faults: [failing("get", "clusterroles", stalling)],
    isAlone: true,
    ends: liveRoles(0)
  }
]

const unobserved: ReadonlyArray<Situation> = [
  {
    name: "A dependent is observed before its owner",
    checks: ["gc.owners/get"],
    given: [],
    when: [owner(), rightful],
    faults: [lateOwner],
    needsNoWork: true,
    ends: onlyRightful
  },
  {
    name: "Wrong references and then a right one are observed before their owner",
    checks: ["gc.owners/get", "gc.owners/other-references"],
    given: [otherNamespace],
    when: [owner(), ...impostors, rightful],
    faults: [lateOwner],
    ends: onlyRightful
  },
  {
    name: "A right reference and then wrong ones are observed before their owner",
    checks: ["gc.owners/get", "gc.owners/other-references"],
    given: [otherNamespace],
    when: [owner(), rightful, ...impostors],
    faults: [lateOwner],
    ends: onlyRightful
  },
  {
    name: "An owner is observed while the read for a wrong reference to it stalls",
    checks: ["gc.owners/get"],
    given: [],
    when: [owner(), impostors[0]!, rightful],
    faults: [lateOwner, failingInCase("get", maps, stalling)],
    ends: onlyRightful
  },
  {
    name: "An owner is added and deleted between two lists",
    checks: ["gc.watch/dependents"],
    given: [],
    when: [owner(), rightful, after(2_000, deleteOwner("Background"))],
    faults: [expiredWatch(controllerManager, maps)],
    ends: pods(0)
  }
]

export const wrongReferences: ReadonlyArray<Situation> = [
  ...observed,
  ...checking(["gc.owners/gone"], disagreeing),
  ...unobserved
]
