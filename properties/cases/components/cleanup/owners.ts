/**
 * The garbage collector's cases of owners in each state, and of dependents with several owners.
 * Source: pkg/controller/garbagecollector/garbagecollector.go attemptToDeleteItem, orphanDependents, v1.36.
 */
import {
  deleteOwner,
  idleController,
  loosely,
  maps,
  ownedBy,
  owner,
  present
} from "#properties/cases/components/cleanup/objects.ts"
import { after, createPod, held, patch, released, remove } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { counted, manual } from "#properties/cases/objects.ts"
import { type Counts, never } from "#properties/cases/outcomes.ts"
import { held_ms } from "#properties/cases/watch-faults.ts"
import { failingUpdates } from "#properties/cases/components/shared/request-faults.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"

const keptBy = (name: string, ...names: ReadonlyArray<string>): Counts =>
  present(name, 1, { deletionTimestamp: null, ownerReferences: { $only: names.map((one) => ({ name: one })) } })
const heldChild = (name: string, ownerName = "owner"): SessionStep => owner(name, { ...held, ...ownedBy(ownerName) })
const isTerminating = (name: string): Counts => present(name, 1, { deletionTimestamp: {} })
const waiting = [owner(), heldChild("child"), after(2_000, deleteOwner("Foreground"))]
const ownerStays = { lasts_ms: 10_000, needsNoWork: true }

export const owners: ReadonlyArray<Situation> = [
  {
    name: "An orphaned dependent keeps its other owner",
    checks: ["gc.orphan/others", "gc.orphan/dependents"],
    given: [owner(), owner("second"), owner("child", ownedBy("owner", "second"))],
    when: [deleteOwner("Orphan")],
    ends: [...present("owner", 0), ...keptBy("child", "second")]
  },
  {
    name: "A dependent that does not block and one that is terminating are orphaned too",
    checks: ["gc.orphan/dependents"],
    given: [owner(), owner("loose", loosely), heldChild("child"), remove(maps, "child")],
    when: [deleteOwner("Orphan")],
    ends: ["loose", "child"].flatMap((name) => present(name, 1, { ownerReferences: null }))
  },
  {
    name: "An owner keeps the finalizer orphan while the requests that orphan one of its dependents fail",
    checks: ["gc.orphan/finalizer"],
    given: [owner(), owner("child", ownedBy("owner")), createPod("pod", manual(), ownedBy("owner"))],
    when: [deleteOwner("Orphan")],
    faults: failingUpdates("pods", held_ms),
    timeline: never([...present("owner", 0), ...counted("pods", 1, { metadata: { ownerReferences: [{}] } })]),
    ends: [...present("owner", 0), ...counted("pods", 1, { metadata: { ownerReferences: null } })]
  },
  {
    name: "A dependent is added to a terminating owner that does not wait",
    checks: ["gc.owners/staying"],
    given: [owner("owner", held), deleteOwner("Background")],
    when: [owner("child", ownedBy("owner"))],
    ...ownerStays,
    ends: keptBy("child", "owner")
  },
  {
    name: "A dependent is added to an owner that has the finalizer foregroundDeletion and is not terminating",
    checks: ["gc.detach/keep"],
    given: [owner("owner", { finalizers: ["foregroundDeletion"] })],
    when: [owner("child", ownedBy("owner"))],
    ...ownerStays,
    ends: [...keptBy("child", "owner"), ...present("owner", 1, { finalizers: ["foregroundDeletion"] })]
  },
  {
    name: "An owner that has the finalizer orphan and is not terminating keeps its dependent",
    checks: ["gc.orphan/dependents"],
    given: [owner(), owner("child", ownedBy("owner"))],
    when: [patch(maps, "owner", { metadata: { finalizers: ["orphan"] } })],
    ...ownerStays,
    ends: [...keptBy("child", "owner"), ...present("owner", 1, { finalizers: ["orphan"] })]
  },
  {
    name: "A dependent is added with an owner that is gone, one that waits and one that stays",
    checks: ["gc.detach/remove", "gc.detach/keep", "gc.watch/object"],
    given: [...waiting, owner("second"), owner("third"), remove(maps, "third")],
    when: [owner("late", ownedBy("third", "owner", "second"))],
    ends: keptBy("late", "second")
  },
  {
    name: "A dependent is added with an owner that is gone and one that waits",
    checks: ["gc.delete/collect", "gc.watch/object"],
    given: [...waiting, owner("second"), remove(maps, "second")],
    when: [owner("late", ownedBy("second", "owner"))],
    ends: present("late", 0)
  },
  {
    name: "A terminating dependent keeps its reference to an owner that is deleted",
    checks: ["gc.owners/terminating"],
    given: [
      owner(),
      owner("second"),
      owner("child", { ...held, ...ownedBy("owner", "second") }),
      remove(maps, "child")
    ],
    when: [deleteOwner("Background")],
    ...ownerStays,
    ends: present("child", 1, { ownerReferences: [{ name: "owner" }, { name: "second" }] })
  },
  {
    name: "The second of two blocking dependents keeps a waiting owner",
    checks: ["gc.foreground/wait"],
    given: [owner(), heldChild("child"), heldChild("second"), after(2_000, deleteOwner("Foreground"))],
    when: [patch(maps, "child", released)],
    ...ownerStays,
    ends: [...present("child", 0), ...isTerminating("owner")]
  },
  {
    name: "The dependent of a waiting owner waits for its own dependent",
    checks: ["gc.delete/foreground", "gc.foreground/wait"],
    given: [owner(), owner("child", ownedBy("owner")), heldChild("last", "child")],
    when: [deleteOwner("Foreground")],
    ends: ["owner", "child", "last"].flatMap(isTerminating)
  },
  {
    name: "The dependent of an owner that is gone does not wait for its own dependent",
    checks: ["gc.delete/policy"],
    given: [owner(), owner("child", ownedBy("owner")), heldChild("last", "child")],
    when: [deleteOwner("Background")],
    ends: [...present("child", 0), ...isTerminating("last")]
  },
  {
    name: "A collected ReplicationController does not orphan its dependent, although that is its default",
    checks: ["gc.delete/policy"],
    given: [owner(), idleController("child", ownedBy("owner")), owner("last", ownedBy("child"))],
    when: [deleteOwner("Background")],
    ends: [...counted("replicationcontrollers", 0), ...present("last", 0)]
  }
]
