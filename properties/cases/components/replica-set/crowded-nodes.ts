/** The cases in which the number of related pods on a node may decide a scale-down. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  kept,
  named,
  ownerReference,
  patch,
  podSpecWith,
  remove,
  type Steps,
  workload
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { replicaSets } from "#properties/cases/components/replica-set/kind.ts"
import { costing } from "#properties/cases/components/replica-set/scale-downs.ts"
import { controlledByOther, hasPod, otherOwner, webPod } from "#properties/cases/components/shared/workloads.ts"
import { change, counted, exiting, podOf, slowToStop } from "#properties/cases/objects.ts"
import { viewAge_ms } from "#properties/cases/watch-faults.ts"

const podOn = (nodeName: string, name: string, metadata?: Fields): SessionStep =>
  webPod(name, podSpecWith({ nodeName }), metadata)

const adopting = (replicas: number): SessionStep => after(viewAge_ms, replicaSets.creationWith({ replicas }))
const scaleTo = (replicas: number): SessionStep => change("replicasets", "web", { replicas })
const giveController = (name: string): SessionStep => patch("replicasets", name, { metadata: controlledByOther })

/** The pod that is alone is the youngest, so it would go first by age. */
const twoAndOne = (ofAlone?: Fields): Steps => [
  podOn("worker-1", "first"),
  podOn("worker-1", "second"),
  after(40_000, podOn("worker-2", "alone", ofAlone)),
  adopting(3)
]

const front = { app: "web", tier: "front" }

/** The older of two pods shares its node with the pod of a second ReplicaSet, which has this controller. */
const besideNeighbour = (controller: string): Steps => [
  otherOwner,
  kept("stranger", create("configmaps", named("stranger"))),
  podOn("worker-1", "old"),
  podOf("shop", "neighbour", podSpecWith({ nodeName: "worker-1" })),
  after(40_000, podOn("worker-2", "young")),
  adopting(2),
  giveController("web"),
  create("replicasets", workload("shop", { replicas: 1 })),
  patch("replicasets", "shop", { metadata: { ownerReferences: [ownerReference(controller, { controller: true })] } })
]

export const crowdedNodes: ReadonlyArray<Situation> = [
  {
    name: "A scale-down of a ReplicaSet that has a controller deletes a pod of the most crowded node",
    checks: ["rs.delete.order/crowded"],
    given: [otherOwner, ...twoAndOne(), giveController("web")],
    when: [scaleTo(2)],
    ends: [...hasPod("alone"), ...counted("pods", 2)]
  },
  {
    name: "A scale-down of a ReplicaSet without a controller deletes the youngest pod, on whichever node it is",
    checks: ["rs.delete.order/crowded", "rs.delete.order/ready-time"],
    given: twoAndOne(),
    when: [scaleTo(2)],
    ends: [...hasPod("first"), ...hasPod("second"), ...counted("pods", 2)]
  },
  {
    name: "A scale-down deletes the pod with the lowest deletion cost, although it is alone on its node",
    checks: ["rs.delete.order/cost"],
    given: [otherOwner, ...twoAndOne(costing("-1")), giveController("web")],
    when: [scaleTo(2)],
    ends: [...hasPod("first"), ...hasPod("second"), ...counted("pods", 2)]
  },
  {
    name: "A scale-down counts the pods of another ReplicaSet with the same controller",
    checks: ["rs.delete.order/crowded"],
    given: besideNeighbour("owner"),
    when: [scaleTo(1)],
    ends: [...hasPod("young"), ...hasPod("neighbour"), ...counted("pods", 2)]
  },
  {
    name: "A scale-down does not count the pods of a ReplicaSet with another controller",
    checks: ["rs.delete.order/crowded", "rs.delete.order/ready-time"],
    given: besideNeighbour("stranger"),
    when: [scaleTo(1)],
    ends: [...hasPod("old"), ...hasPod("neighbour"), ...counted("pods", 2)]
  },
  {
    name: "A scale-down counts neither the finished nor the terminating pods on a node",
    checks: ["rs.delete.order/crowded", "rs.delete.order/ready-time"],
    given: [
      otherOwner,
      podOn("worker-1", "old"),
      webPod("finished", exiting(0, 100, { nodeName: "worker-1" })),
      webPod("terminating", { ...slowToStop, nodeName: "worker-1", terminationGracePeriodSeconds: 30 }),
      after(40_000, podOn("worker-2", "young")),
      remove("pods", "terminating"),
      adopting(2),
      giveController("web")
    ],
    when: [scaleTo(1)],
    ends: [...hasPod("old"), ...counted("pods", 0, named("young"))]
  },
  // If the two pods counted twice, their node would be the most crowded one.
  {
    name: "A scale-down counts a pod once although two ReplicaSets of one controller select it",
    checks: ["rs.delete.order/crowded"],
    given: [
      otherOwner,
      ...["first", "second", "third"].map((name) => podOn("worker-1", name)),
      ...["left", "right"].map((name) => podOn("worker-2", name, { labels: front })),
      adopting(5),
      after(
        8_000,
        create(
          "replicasets",
          workload("twin", { replicas: 0, selector: { matchLabels: front } }, podSpecWith(), { labels: front })
        )
      ),
      ...["web", "twin"].map(giveController)
    ],
    when: [scaleTo(4)],
    ends: [...hasPod("left"), ...hasPod("right"), ...counted("pods", 4)]
  }
]
