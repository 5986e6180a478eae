/** The cases of the controllers that delete: the garbage collector, and those of namespaces and of orphaned pods. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  bind,
  create,
  createPod,
  type Fields,
  held,
  kept,
  named,
  ownerReference,
  patch,
  podSpecWith,
  released,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Suite } from "#properties/harness/engine/suite/case.ts"
import { deletes } from "#properties/harness/engine/suite/components/shared/workloads.ts"
import {
  controllerManager,
  counted,
  createNode,
  elsewhere,
  inNamespace,
  later,
  manual,
  own,
  relabel,
  removeNow
} from "#properties/harness/engine/suite/objects.ts"
import { expiredWatch, relisted_ms } from "#properties/harness/engine/suite/watch-faults.ts"
import { added, patched, type WatchedObject } from "#properties/harness/engine/suite/watched-objects.ts"
import { outOfService } from "#model/objects/volume-constants.ts"

const maps = "configmaps"
const owner = (name = "owner", metadata: Fields = {}): SessionStep =>
  kept(name, create(maps, named(name, {}, metadata)))
const ownedBy = (...names: ReadonlyArray<string>): Fields => ({
  ownerReferences: names.map((name) => ownerReference(name, { blockOwnerDeletion: true }))
})
const family = [owner(), owner("child", ownedBy("owner")), createPod("grandchild", manual(), ownedBy("child"))]
const deleteOwner = (propagationPolicy: string): SessionStep => remove(maps, "owner", { propagationPolicy })
const pods = (count: number): ReadonlyArray<EndState> => counted("pods", count)
const goneOwner = {
  ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "gone", uid: "00000000-0000-0000-0000-000000000000" }]
}

export const garbageCollectorSuite: Suite = {
  component: "garbage-collector-controller",
  prefix: "collector",
  process: controllerManager,
  subject: maps,
  groups: {
    watches: [
      {
        name: "An owner is deleted in the background",
        given: family,
        when: [deleteOwner("Background")],
        writes: [deletes],
        ends: pods(0)
      },
      {
        name: "An owner is deleted in the foreground",
        given: family,
        when: [deleteOwner("Foreground")],
        ends: pods(0)
      },
      {
        name: "An owner is deleted, and its dependents are orphaned",
        given: family,
        when: [deleteOwner("Orphan")],
        writes: [{ verb: "update", resource: maps, does: "orphans a dependent" }],
        ends: pods(1)
      },
      {
        name: "An owner is replaced by a namesake",
        given: family,
        when: [deleteOwner("Background"), owner()],
        ends: pods(0)
      },
      {
        name: "One of two owners is deleted",
        given: [owner(), owner("second"), createPod("shared", manual(), ownedBy("owner", "second"))],
        when: [deleteOwner("Background")],
        ends: pods(1)
      },
      {
        name: "An object whose owner does not exist is added",
        given: [],
        when: [createPod("pod", manual(), goneOwner)],
        ends: pods(0)
      },
      {
        name: "An object gets an owner that does not exist",
        given: [createPod("pod", manual())],
        when: [patch("pods", "pod", { metadata: goneOwner })],
        ends: pods(0)
      },
      {
        name: "A dependent stops blocking the deletion of its owner",
        given: [owner(), owner("child", { ...held, ...ownedBy("owner") }), after(2_000, deleteOwner("Foreground"))],
        when: [patch(maps, "child", { metadata: { ownerReferences: null } })],
        ends: counted(maps, 0, { metadata: { name: "owner" } })
      },
      {
        ...added({
          says: "A namesake of a deleted owner",
          given: [...family, deleteOwner("Background")],
          creation: owner()
        }),
        ends: pods(0)
      }
    ]
  }
}

const filled = (...content: Steps): Steps => [
  create("namespaces", named(elsewhere)),
  ...later(
    2_000,
    content.map((step) => inNamespace(elsewhere, step))
  )
]
const deleteNamespace = remove("namespaces", elsewhere)
const isGone = counted("namespaces", 1)

export const namespaceSuite: Suite = {
  component: "namespace-controller",
  prefix: "namespace",
  process: controllerManager,
  subject: maps,
  groups: {
    watches: [
      {
        name: "An empty namespace is deleted",
        given: filled(),
        when: [deleteNamespace],
        writes: [{ verb: "update", resource: "namespaces/finalize", name: elsewhere, does: "finalizes a namespace" }],
        lasts_ms: 8_000,
        ends: isGone
      },
      {
        name: "A namespace with a pod and a ConfigMap is deleted",
        given: filled(createPod("pod"), owner()),
        when: [deleteNamespace],
        ends: isGone
      },
      {
        name: "The last finalizer in a terminating namespace is removed",
        given: [...filled(owner("held", held)), deleteNamespace],
        when: [inNamespace(elsewhere, patch(maps, "held", released))]
      },
      { name: "A namespace is added", given: [], when: filled(owner()), ends: counted("namespaces", 2) },
      {
        name: "A terminating namespace's labels change",
        given: [...filled(owner("held", held)), deleteNamespace],
        when: [relabel("namespaces", elsewhere, { team: "a" }), inNamespace(elsewhere, patch(maps, "held", released))]
      },
      {
        name: "A namespace is replaced by a namesake with a pod",
        given: filled(),
        when: [deleteNamespace, ...later(30_000, filled(createPod("pod")))],
        lasts_ms: 10_000,
        ends: pods(1)
      },
      {
        name: "A terminating namespace is gone between two lists",
        given: filled(),
        when: [deleteNamespace],
        faults: [{ ...expiredWatch(controllerManager, "namespaces", 14_000), at_ms: 2_000 }],
        ends: isGone
      }
    ]
  }
}

const node = own("node")
const onNode = createPod("pod", podSpecWith({ nodeName: node }))
/** The collector has a period of 20 s, and waits 40 s for a missing Node. */
const collected_ms = 70_000

const lostNode: WatchedObject = {
  says: "The Node of a terminating pod",
  given: [onNode, remove("pods", "pod")],
  creation: createNode(node),
  lasts_ms: collected_ms
}

export const podCollectorSuite: Suite = {
  component: "pod-garbage-collector-controller",
  prefix: "pod-gc",
  process: controllerManager,
  subject: "pods",
  groups: {
    watches: [
      {
        name: "A pod is added to a Node that does not exist",
        given: [],
        when: [onNode],
        writes: [deletes, { verb: "update", resource: "pods/status", does: "marks a pod as failed" }],
        lasts_ms: collected_ms,
        ends: pods(0)
      },
      {
        name: "A pod is bound to a Node that does not exist",
        given: [createPod("pod", manual())],
        when: [bind("pod", { metadata: { name: "pod" }, target: { name: node } })],
        lasts_ms: collected_ms,
        ends: pods(0)
      },
      {
        name: "A pod's Node is deleted",
        given: [createNode(node), onNode],
        when: [remove("nodes", node)],
        ends: pods(0)
      },
      ...Object.entries<Steps>({
        "is deleted": [],
        "is replaced by an unscheduled namesake": [createPod("pod", manual())]
      }).map(([says, namesakes]) => ({
        name: `A pod ${says}, and a minute later its Node is deleted`,
        given: [createNode(node), onNode],
        when: [removeNow("pods", "pod"), ...namesakes, after(relisted_ms, remove("nodes", node))],
        lasts_ms: collected_ms,
        ends: pods(namesakes.length)
      })),
      {
        name: "A pod's Node is replaced by a namesake",
        given: [createNode(node), onNode],
        when: [remove("nodes", node), after(25_000, createNode(node))],
        lasts_ms: 45_000,
        ends: pods(1)
      },
      { ...added(lostNode), ends: pods(1) },
      patched(lostNode, "is marked as out of service", {
        spec: { taints: [{ key: outOfService, effect: "NoExecute" }] }
      })
    ]
  }
}
