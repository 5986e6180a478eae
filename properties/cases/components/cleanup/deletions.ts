/**
 * The garbage collector's cases of finalizers, of custom resources, and of changes during its requests.
 * Source: pkg/controller/garbagecollector/{garbagecollector,operations,patch}.go, v1.36.
 */
import {
  allGone,
  deleteOwner,
  family,
  loosely,
  maps,
  ownedBy,
  owner,
  pods,
  present
} from "#properties/cases/components/cleanup/objects.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  createPod,
  get,
  held,
  kept,
  ownerReference,
  patch,
  released,
  remove,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { counted, later, manual, own, relabel } from "#properties/cases/objects.ts"
import { type Counts, firstBetween, sometime, throughout } from "#properties/cases/outcomes.ts"
import { held_ms } from "#properties/cases/watch-faults.ts"
import { failingInCase, stalling } from "#properties/cases/components/shared/request-faults.ts"
import {
  defineNotes,
  definitions,
  discovered_ms,
  knownNotes,
  note,
  noteKind,
  notes,
  unlistedNotes
} from "#properties/cases/components/shared/custom-resources.ts"
import { withChecks } from "#properties/cases/requirements.ts"

const policies = ["Foreground", "Orphan"]
const podOfOwner = createPod("pod", manual(), ownedBy("owner"))
const onlyHeld = { finalizers: { $only: held.finalizers } }
const orphanedPod = counted("pods", 1, { metadata: { ownerReferences: null, deletionTimestamp: null } })
const blockingChild = [owner(), owner("child", { ...held, ...ownedBy("owner") })]

export const finalizers: ReadonlyArray<Situation> = [
  ...policies.map((policy) => ({
    name: `An owner that is deleted with the policy ${policy} keeps its other finalizer`,
    checks: ["gc.orphan/keep"] as const,
    given: [owner("owner", held), podOfOwner],
    when: [deleteOwner(policy)],
    ends: [...present("owner", 1, onlyHeld), ...(policy === "Orphan" ? orphanedPod : pods(0))]
  })),
  ...Object.entries({ false: false, nothing: undefined }).map(([says, blockOwnerDeletion]) => ({
    name: `A dependent changes its blockOwnerDeletion to ${says}`,
    checks: ["gc.watch/owner", "gc.foreground/finalizer"] as const,
    given: [...blockingChild, after(2_000, deleteOwner("Foreground"))],
    when: [patch(maps, "child", { metadata: { ownerReferences: [ownerReference("owner", { blockOwnerDeletion })] } })],
    ends: [...present("owner", 0), ...present("child")]
  })),
  {
    name: "A terminating dependent changes its reference to an owner that is gone, and then drops it",
    checks: ["gc.watch/owner", "gc.foreground/finalizer"],
    given: [...blockingChild, after(2_000, deleteOwner("Background"))],
    when: [
      patch(maps, "child", { metadata: loosely }),
      ...[ownedBy("owner"), { ownerReferences: null }].map((metadata) =>
        after(2_000, patch(maps, "child", { metadata }))
      )
    ],
    needsNoWork: true,
    ends: present("child", 1, { deletionTimestamp: {}, ...onlyHeld })
  },
  {
    name: "A collected object with the finalizer foregroundDeletion waits for its own dependent",
    checks: ["gc.delete/policy", "gc.foreground/wait"],
    given: [
      owner(),
      owner("child", { finalizers: ["foregroundDeletion"], ...ownedBy("owner") }),
      owner("last", { ...held, ...ownedBy("child") })
    ],
    when: [deleteOwner("Background"), after(20_000, patch(maps, "last", released))],
    timeline: firstBetween(19_000, 30_000, present("child", 0)),
    ends: [...allGone, ...present("last", 0)]
  },
  {
    name: "One of two objects that own each other is deleted in the foreground",
    checks: ["gc.delete/cycle"],
    given: [owner(), owner("child", ownedBy("owner")), patch(maps, "owner", { metadata: ownedBy("child") })],
    when: [deleteOwner("Foreground")],
    ends: allGone
  }
]

const podOfNote = (name: string): SessionStep => createPod("pod", manual(), ownedBy(name))

/** A custom object takes no strategic merge patch. */
export const ofCustomResources: ReadonlyArray<Situation> = [
  {
    name: "A custom owner is deleted",
    checks: ["gc.watch/discover", "gc.watch/repeat", "gc.delete/collect"],
    given: [...knownNotes(), note("note"), podOfNote("note")],
    when: [remove(notes, "note")],
    ends: pods(0)
  },
  {
    name: "A custom dependent is orphaned",
    checks: ["gc.watch/discover", "gc.watch/repeat", "gc.orphan/dependents", "gc.detach/custom"],
    given: [...knownNotes(), owner(), note("note", ownedBy("owner")), podOfNote("note")],
    when: [deleteOwner("Orphan")],
    lasts_ms: 10_000,
    ends: [...present("owner", 0), ...pods(1)]
  },
  {
    name: "A custom dependent loses one owner in the foreground, and is collected after its other owner",
    checks: ["gc.detach/remove", "gc.detach/keep", "gc.detach/custom"],
    given: [...knownNotes(), owner(), owner("second"), note("note", ownedBy("owner", "second")), podOfNote("note")],
    when: [deleteOwner("Foreground"), after(20_000, remove(maps, "second"))],
    timeline: sometime([...present("owner", 0), ...present("second"), ...pods(1)]),
    ends: pods(0)
  },
  {
    name: "A custom object and its owner own each other, and the owner is deleted in the foreground",
    checks: ["gc.delete/cycle", "gc.detach/custom"],
    given: [
      ...knownNotes(),
      owner(),
      note("note", ownedBy("owner")),
      patch(maps, "owner", { metadata: ownedBy("note") })
    ],
    when: [deleteOwner("Foreground")],
    ends: present("owner", 0)
  },
  {
    name: "The CRD of an owner is deleted",
    checks: ["gc.owners/removed"],
    given: [...knownNotes(), note("note"), podOfNote("note")],
    when: [remove(definitions, notes)],
    lasts_ms: discovered_ms,
    ends: pods(0)
  },
  {
    name: "An owner is deleted while a custom resource cannot be listed",
    checks: ["gc.watch/unlisted"],
    given: [owner(), podOfOwner],
    when: [defineNotes(), after(2 * discovered_ms, deleteOwner("Background"))],
    faults: unlistedNotes,
    timeline: sometime(pods(0), { until_ms: 110_000 }),
    ends: pods(0)
  },
  {
    name: "The CRD of a missing owner is added",
    checks: ["gc.watch/repeat", "gc.owners/unknown"],
    given: [createPod("pod", manual(), { ownerReferences: [{ ...noteKind, name: "gone", uid: own("uid") }] })],
    when: [defineNotes()],
    lasts_ms: 2 * discovered_ms,
    timeline: throughout(pods(1), { from_ms: -5_000, until_ms: -1 }),
    ends: pods(0)
  }
]

const duringStall = (steps: Steps): Steps => later(3_000, steps)
const stalledDeletion = failingInCase("delete", "pods", stalling)
const livePod = counted("pods", 1, { metadata: { deletionTimestamp: null } })

const beforeDeletion = (does: string, steps: Steps, ends: Counts): Situation => ({
  name: `A dependent ${does} while the request that deletes it stalls`,
  given: [owner(), owner("second"), podOfOwner],
  when: [deleteOwner("Background"), ...duringStall(steps)],
  faults: [stalledDeletion],
  lasts_ms: 10_000,
  ends
})

export const races: ReadonlyArray<Situation> = [
  withChecks(["gc.delete/collect"], beforeDeletion("gets a label", [relabel("pods", "pod", { team: "a" })], pods(0))),
  ...[
    withChecks(
      ["gc.delete/preconditions"],
      beforeDeletion("gets another owner", [patch("pods", "pod", { metadata: ownedBy("second") })], livePod)
    ),
    withChecks(
      ["gc.delete/preconditions"],
      beforeDeletion("is orphaned", [patch("pods", "pod", { metadata: { ownerReferences: null } })], livePod)
    ),
    withChecks(["gc.delete/collect"], beforeDeletion("is deleted", [remove("pods", "pod")], pods(0))),
    withChecks(
      ["gc.delete/preconditions"],
      beforeDeletion("is replaced by a namesake", [remove("pods", "pod"), createPod("pod", manual())], livePod)
    )
  ].map((situation) => ({ ...situation, needsNoWork: true })),
  {
    name: "A dependent is deleted while the request that deletes it in the foreground stalls",
    checks: ["gc.delete/collect"],
    given: family,
    when: [deleteOwner("Foreground"), ...duringStall([remove(maps, "child")])],
    faults: [failingInCase("delete", maps, stalling)],
    ends: allGone
  },
  ...Object.entries({ "is gone": [], "stays for another one": held.finalizers }).map(([says, others]) => ({
    name: `An owner loses its finalizer orphan and ${says} while the request that orphans its dependent stalls`,
    checks: ["gc.orphan/dependents"] as const,
    given: [owner("owner", { finalizers: others }), createPod("pod", manual(), { ...held, ...ownedBy("owner") })],
    when: [deleteOwner("Orphan"), ...duringStall([patch(maps, "owner", { metadata: { finalizers: others } })])],
    faults: [failingInCase("patch", "pods", stalling)],
    ends: [...present("owner", others.length), ...counted("pods", 1, { metadata: { ownerReferences: null } })]
  })),
  ...policies.flatMap((policy) =>
    (["get", "patch"] as const).map((verb) => ({
      name: `The requests that ${verb} an owner fail for seconds after its deletion with the policy ${policy}`,
      checks: ["common.retry/failed", "gc.watch/object"] as const,
      given: [owner(), podOfOwner],
      when: [deleteOwner(policy)],
      faults: [failingInCase(verb, maps, { duration_ms: held_ms })],
      ends: [...present("owner", 0), ...(policy === "Orphan" ? orphanedPod : pods(0))]
    }))
  ),
  {
    name: "The requests that remove the finalizer of an owner meet conflicts for seconds",
    checks: ["common.retry/failed", "gc.orphan/finalizer", "gc.watch/object"],
    given: [owner(), podOfOwner],
    when: [deleteOwner("Orphan")],
    faults: [failingInCase("patch", maps, { outcome: "conflict", duration_ms: held_ms })],
    ends: [...present("owner", 0), ...orphanedPod]
  },
  {
    name: "The reads of a dependent's last owner fail for seconds",
    checks: ["gc.owners/unknown"],
    given: [owner(), owner("second"), createPod("pod", manual(), ownedBy("owner", "second"))],
    when: [deleteOwner("Background")],
    faults: [failingInCase("get", maps, { duration_ms: held_ms })],
    ends: counted("pods", 1, { metadata: { ownerReferences: { $only: [{ name: "second" }] } } })
  },
  ...Object.entries({ Orphan: "orphans it", Foreground: "breaks its cycle" }).map(([policy, does]) => ({
    name: `A custom dependent is deleted while the request that ${does} stalls`,
    checks: ["gc.detach/custom"] as const,
    given: [
      ...knownNotes(),
      owner(),
      note("note", ownedBy("owner")),
      patch(maps, "owner", { metadata: ownedBy("note") })
    ],
    when: [deleteOwner(policy), ...duringStall([remove(notes, "note")])],
    faults: [failingInCase("patch", notes, stalling)],
    ends: present("owner", 0)
  })),
  {
    name: "The request that breaks a cycle of owners fails once",
    checks: ["gc.delete/cycle"],
    given: [owner(), podOfOwner, kept("pod", get("pods", "pod")), patch(maps, "owner", { metadata: ownedBy("pod") })],
    when: [deleteOwner("Foreground")],
    faults: [failingInCase("patch", "pods")],
    ends: allGone
  }
]
