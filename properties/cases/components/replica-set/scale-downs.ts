/** The cases in which a scale-down chooses between two pods. */
import { after, container, type Fields, podSpecWith, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { brokenImage, hasPod, webPod } from "#properties/cases/components/shared/workloads.ts"
import {
  change,
  counted,
  gated,
  later,
  manual,
  neverReady,
  patchStatus,
  setReady,
  unschedulable
} from "#properties/cases/objects.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"
import { viewAge_ms } from "#properties/cases/watch-faults.ts"
import type { Kind } from "#properties/cases/components/replica-set/kind.ts"

export const costing = (cost: string): Fields => ({
  annotations: { "controller.kubernetes.io/pod-deletion-cost": cost }
})

const unpullable = podSpecWith({}, container({ image: brokenImage }))

const statusOf = (name: string, restartCount: number): Fields => ({
  name,
  image: "web:1",
  imageID: "",
  ready: false,
  restartCount
})

const withFourContainers = manual({
  containers: [container(), container({ name: "second" })],
  initContainers: [container({ name: "init" }), container({ name: "sidecar", restartPolicy: "Always" })]
})

type Restarts = Readonly<Partial<Record<"main" | "second" | "init" | "sidecar", number>>>

const restartedPod = (name: string, { init = 0, main = 0, second = 0, sidecar = 0 }: Restarts): Steps => [
  webPod(name, withFourContainers),
  patchStatus("pods", name, {
    containerStatuses: [statusOf("main", main), statusOf("second", second)],
    initContainerStatuses: [statusOf("init", init), statusOf("sidecar", sidecar)]
  })
]

/** By the end of a case's name: the restarts of the pod that is deleted, and those of the other pod. */
const restarts: Readonly<Record<string, readonly [Restarts, Restarts]>> = {
  "the pod with the most restarts of one container, not of all together": [{ second: 3 }, { main: 2, second: 2 }],
  "the pod with more restarts of a container, whatever the sidecars have": [{ main: 1 }, { sidecar: 5 }],
  "the pod with more restarts of a sidecar, whatever other init containers have": [{ sidecar: 1 }, { init: 5 }]
}

/** No pod has a kubelet that would restore its phase. */
const podInPhase = (name: string, phase: string, metadata?: Fields): Steps => [
  webPod(name, manual(), metadata),
  patchStatus("pods", name, { phase })
]

/** The pods of a scale-down to one replica, which must keep the pod "spared". */
interface Choice extends Pick<Situation, "checks" | "name"> {
  readonly pods: Steps
  readonly replicas: number
}

const choosing = (name: string, pods: Steps, replicas = 2): Choice => ({
  name: `A scale-down deletes ${name}`,
  pods,
  replicas
})
const sparing = (name: string, others: Steps, first = webPod("spared")): Choice => choosing(name, [first, ...others])

const choices: ReadonlyArray<Choice> = [
  withChecks(
    ["rs.delete/surplus"],
    sparing("an unscheduled pod before a running one", [webPod("victim", unschedulable)])
  ),
  withChecks(
    ["rs.delete.order/unbound"],
    choosing("an unbound pod before a bound one, whatever their phases are", [
      webPod("spared", unpullable),
      ...podInPhase("victim", "Unknown")
    ])
  ),
  ...checking(
    ["rs.delete.order/phase"],
    (
      [
        ["Pending", "Unknown"],
        ["Unknown", "Running"]
      ] as const
    ).map(([earlier, next]) =>
      choosing(`a pod in the phase ${earlier} before one in the phase ${next}`, [
        ...podInPhase("victim", earlier, costing("1")),
        ...podInPhase("spared", next)
      ])
    )
  ),
  withChecks(
    ["rs.delete.order/unready"],
    sparing("a pod that is not ready before a ready one", [webPod("victim", neverReady)])
  ),
  withChecks(
    ["rs.delete.order/unready"],
    sparing(
      "a pod that is not ready, whatever its deletion cost",
      [webPod("victim", neverReady, costing("2147483647"))],
      webPod("spared", podSpecWith(), costing("-1"))
    )
  ),
  withChecks(
    ["rs.delete.order/phase"],
    sparing(
      "a pending pod before a running one, whatever its deletion cost",
      [webPod("victim", unpullable, costing("1"))],
      webPod("spared", neverReady)
    )
  ),
  withChecks(
    ["rs.delete.order/cost"],
    choosing(
      "two pods without a deletion cost before a younger one with the cost 1",
      [webPod("first", manual()), webPod("second", manual()), after(40_000, webPod("spared", manual(), costing("1")))],
      3
    )
  ),
  withChecks(
    ["rs.delete.order/cost"],
    sparing("the pod with the lower deletion cost", [webPod("victim", podSpecWith(), costing("-2147483648"))])
  ),
  withChecks(
    ["rs.delete.order/cost"],
    sparing(
      "the pod with the deletion cost 9 before the one with 10",
      [webPod("victim", podSpecWith(), costing("9"))],
      webPod("spared", podSpecWith(), costing("10"))
    )
  ),
  ...checking(
    ["rs.delete.order/restarts"],
    Object.entries(restarts).map(([name, [ofVictim, ofSpared]]) =>
      choosing(name, [...restartedPod("victim", ofVictim), ...later(40_000, restartedPod("spared", ofSpared))])
    )
  ),
  withChecks(
    ["rs.delete.order/ready-time"],
    sparing(
      "the pod that has been ready for a much shorter time, although it is older",
      [webPod("spared"), after(40_000, setReady("victim", true))],
      webPod("victim", gated())
    )
  ),
  withChecks(
    ["rs.delete.order/younger"],
    sparing(
      "the much younger of two pending pods",
      [after(40_000, webPod("victim", manual()))],
      webPod("spared", manual())
    )
  ),
  withChecks(
    ["rs.delete.order/restarts"],
    sparing(
      "the pod with more restarts, although it is older",
      [
        patchStatus("pods", "victim", { containerStatuses: [statusOf("main", 3)] }),
        after(40_000, webPod("spared", manual()))
      ],
      webPod("victim", manual())
    )
  )
]

export const scaleDownsOf = ({ creationWith, resource }: Kind): ReadonlyArray<Situation> =>
  choices.map(({ pods, replicas, ...declared }) => ({
    ...declared,
    given: [...pods, after(viewAge_ms, creationWith({ replicas }))],
    when: [change(resource, "web", { replicas: 1 })],
    ends: [...hasPod("spared"), ...counted("pods", 1)]
  }))
