/** The cases of the ReplicaSet controller, and the same for ReplicationControllers. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  type Fields,
  kept,
  labelled,
  named,
  nthPod,
  ownerReference,
  patch,
  podSpecWith,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import {
  creates,
  createWorkload,
  deletes,
  earlyNamesakesOf,
  lifeOf,
  reports,
  setImage,
  webPod,
  webPods,
  withImage
} from "#properties/harness/engine/suite/components/shared/workloads.ts"
import {
  change,
  controllerManager,
  counted,
  exiting,
  longName,
  manual,
  neverReady,
  podOf,
  relabel,
  removeNow,
  renamed,
  slowToStop,
  unschedulable
} from "#properties/harness/engine/suite/objects.ts"

interface Kind {
  readonly kind: string
  readonly resource: string
  readonly creationWith: (spec: Fields, podSpec?: Fields) => SessionStep
}

const owned = (count: number, kind: string): ReadonlyArray<EndState> =>
  counted("pods", count, { metadata: { ownerReferences: [{ kind }] } })

const replicasOf = ({ creationWith, kind, resource }: Kind): ReadonlyArray<Situation> => {
  const scaleTo = (replicas: number): SessionStep => change(resource, "web", { replicas })
  const quota = create("resourcequotas", named("pods", { spec: { hard: { pods: "1" } } }))
  return [
    { name: `A ${kind} has no replicas`, given: [creationWith({ replicas: 0 })], ends: counted("pods", 0) },
    { name: `A ${kind} creates twenty pods`, given: [creationWith({ replicas: 20 }, manual())], ends: owned(20, kind) },
    {
      name: `A ${kind} has a name of 63 characters`,
      given: [renamed(longName, creationWith({ replicas: 1 }))],
      ends: owned(1, kind)
    },
    {
      name: "Two workloads with one selector keep their own pods",
      given: [creationWith({ replicas: 1 }), renamed("twin", creationWith({ replicas: 2 }))],
      ends: owned(3, kind)
    },
    {
      name: "A pod of another controller is neither adopted nor counted",
      given: [
        kept("owner", create("configmaps", named("owner"))),
        webPod("theirs", podSpecWith(), { ownerReferences: [ownerReference("owner", { controller: true })] }),
        creationWith({ replicas: 1 })
      ],
      ends: counted("pods", 2)
    },
    {
      name: "An adopted pod keeps an owner that is no controller",
      given: [
        kept("owner", create("configmaps", named("owner"))),
        webPod("shared", podSpecWith(), { ownerReferences: [ownerReference("owner")] })
      ],
      when: [creationWith({ replicas: 1 })],
      ends: owned(1, "ConfigMap")
    },
    {
      name: "Pods that have ended or are terminating are not adopted",
      given: [webPod("ended", exiting(0, 100)), webPod("leaving", slowToStop), after(5_000, remove("pods", "leaving"))],
      when: [after(4_000, creationWith({ replicas: 2 }))],
      ends: owned(2, kind)
    },
    {
      name: "A new template leaves the pods as they are",
      given: [creationWith({ replicas: 2 })],
      when: [setImage(resource, "web:2")],
      ends: withImage(2, "web:1")
    },
    {
      name: "Pods that become ready at staggered times each become available in time",
      given: [creationWith({ replicas: 1, minReadySeconds: 20 })],
      when: [after(12_000, scaleTo(2))],
      ends: counted(resource, 1, { status: { availableReplicas: 2 } })
    },
    {
      name: "A quota refuses a pod, and is deleted during the back-off",
      given: [quota, after(2_000, creationWith({ replicas: 2 }))],
      when: [after(4_000, remove("resourcequotas", "pods"))],
      ends: owned(2, kind)
    }
  ]
}

const scaleDownsOf = ({ creationWith, resource }: Kind): ReadonlyArray<Situation> => {
  const sparing = (name: string, victim: Steps, spared = webPod("spared")): Situation => ({
    name: `A scale-down deletes ${name}`,
    given: [spared, ...victim, creationWith({ replicas: 2 })],
    when: [change(resource, "web", { replicas: 1 })],
    ends: counted("pods", 1, { metadata: { name: "spared" } })
  })
  const costing = (cost: string): Fields => ({ annotations: { "controller.kubernetes.io/pod-deletion-cost": cost } })
  return [
    sparing("an unscheduled pod before a running one", [webPod("victim", unschedulable)]),
    sparing("a pod that is not ready before a ready one", [webPod("victim", neverReady)]),
    sparing("the pod with the lower deletion cost", [webPod("victim", podSpecWith(), costing("-2147483648"))]),
    sparing(
      "a pod that is not ready, whatever its deletion cost",
      [webPod("victim", neverReady, costing("2147483647"))],
      webPod("spared", podSpecWith(), costing("-1"))
    )
  ]
}

const watchesOf = ({ creationWith, kind, resource }: Kind): ReadonlyArray<Situation> => {
  const creation = (podSpec?: Fields): SessionStep => creationWith({ replicas: 2 }, podSpec)
  const given = [creation()]
  return [
    { name: `A ${kind} is added`, given: [], when: given, writes: [creates, reports(resource)], ends: owned(2, kind) },
    { name: `A ${kind} is scaled up`, given, when: [change(resource, "web", { replicas: 3 })], ends: owned(3, kind) },
    { name: `A ${kind} is scaled down`, given, when: [change(resource, "web", { replicas: 1 })], writes: [deletes] },
    { name: "minReadySeconds changes", given, when: [change(resource, "web", { minReadySeconds: 15 })] },
    {
      name: "An orphan that matches is added",
      given,
      when: [webPod("orphan")],
      writes: [{ verb: "update", resource: "pods", does: "adopts a pod" }]
    },
    {
      name: "An orphan's labels change so that it matches",
      given: [...given, podOf("other", "orphan")],
      when: [relabel("pods", "orphan", labelled("web"))]
    },
    {
      name: "A pod's labels change so that it no longer matches",
      given,
      when: [webPods, relabel("pods", nthPod(0), labelled("other"))],
      ends: counted("pods", 3)
    },
    {
      name: "A pod loses its owner reference",
      given,
      when: [webPods, patch("pods", nthPod(0), { metadata: { ownerReferences: null } })],
      ends: owned(2, kind)
    },
    {
      name: "A pod is replaced by a namesake that does not match",
      given: [webPod("first"), after(1_000, creation())],
      when: [removeNow("pods", "first"), podOf("other", "first")],
      ends: owned(2, kind)
    },
    ...earlyNamesakesOf({ kind, resource, creation }),
    ...lifeOf({ kind, resource, creation })
  ]
}

const replicaSets: Kind = {
  kind: "ReplicaSet",
  resource: "replicasets",
  creationWith: (spec, podSpec) => createWorkload("replicasets", spec, podSpec)
}

const byExpression: Situation = {
  name: "A selector has expressions",
  given: [
    webPod("excluded", podSpecWith(), { labels: { app: "web", canary: "true" } }),
    podOf("shop", "included"),
    replicaSets.creationWith({
      replicas: 2,
      selector: {
        matchExpressions: [
          { key: "app", operator: "In", values: ["web", "shop"] },
          { key: "canary", operator: "DoesNotExist" }
        ]
      }
    })
  ],
  ends: counted("pods", 3)
}

const podOn = (nodeName: string, name: string): SessionStep => webPod(name, podSpecWith({ nodeName }))

/** The pod that is alone is the youngest, so it would go first by age. */
const crowdedNode: Situation = {
  name: "A scale-down of a ReplicaSet that has a controller deletes a pod of the most crowded node",
  given: [
    kept("owner", create("configmaps", named("owner"))),
    podOn("worker-1", "first"),
    podOn("worker-1", "second"),
    after(10_000, podOn("worker-2", "alone")),
    after(1_000, replicaSets.creationWith({ replicas: 3 })),
    patch("replicasets", "web", { metadata: { ownerReferences: [ownerReference("owner", { controller: true })] } })
  ],
  when: [change("replicasets", "web", { replicas: 2 })],
  ends: counted("pods", 1, { spec: { nodeName: "worker-1" } })
}

export const replicaSetSuite: Suite = {
  component: "replicaset-controller",
  prefix: "replica-set",
  process: controllerManager,
  subject: "replicasets",
  groups: {
    replicas: [...replicasOf(replicaSets), byExpression],
    "scale-downs": [...scaleDownsOf(replicaSets), crowdedNode],
    watches: watchesOf(replicaSets)
  }
}

const controllers: Kind = {
  kind: "ReplicationController",
  resource: "replicationcontrollers",
  creationWith: (spec, podSpec) =>
    createWorkload("replicationcontrollers", { ...spec, selector: labelled("web") }, podSpec)
}

export const replicationControllerSuite: Suite = {
  component: "replicationcontroller-controller",
  prefix: "replication",
  process: controllerManager,
  subject: "replicationcontrollers",
  groups: {
    replicas: replicasOf(controllers),
    "scale-downs": scaleDownsOf(controllers),
    watches: watchesOf(controllers)
  }
}
