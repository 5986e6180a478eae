/** The order and the times in which the containers of a deleted pod stop. Source: killContainer, v1.36. */
import { after, createPod, type Fields, held, podSpecWith, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { counted, running } from "#properties/cases/objects.ts"
import { type Counts, firstBetween, never, sometime, type Timeline } from "#properties/cases/outcomes.ts"
import {
  deletePod,
  hasSigterm,
  init,
  inPhase,
  instances,
  isGone,
  isRunning,
  node,
  noneRuns,
  pod,
  reported,
  sidecar,
  stubborn
} from "#properties/cases/components/kubelet/pods.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"

const preStop = (seconds: number): Fields => ({ lifecycle: { preStop: { sleep: { seconds } } } })
const stopped = (name: string, spec: Fields, timeline: Timeline, when: Steps = [deletePod()]): Situation => ({
  name,
  given: [pod(spec)],
  when,
  timeline: [...timeline, ...never([...counted("pods", 0), ...isRunning()])],
  ends: isGone
})

/** Grace periods are whole seconds, and a kubelet has five seconds to react. */
const atSecond = (second: number, counts: Counts): Timeline =>
  firstBetween((second - 1) * 1_000, (second + 6) * 1_000, counts)
const isKilled = instances(1, "main", { reason: "killed" })

const slowSidecars = [sidecar("first", 8081, { stop_ms: 2_000 }), sidecar("second", 8082, { stop_ms: 2_000 })]
const unstartedSidecar = [sidecar("early"), init(300_000), sidecar("late", 8082)]

export const termination: ReadonlyArray<Situation> = [
  ...checking(
    ["kubelet.stop/grace", "kubelet.stop/rest"],
    [1, 10, 60].map((seconds) =>
      stopped(`A container that ignores SIGTERM is killed after ${seconds} s`, stubborn(seconds), [
        ...sometime(hasSigterm(), { until_ms: 5_000 }),
        ...atSecond(seconds, isKilled)
      ])
    )
  ),
  withChecks(
    ["kubelet.stop/hook", "kubelet.stop/rest"],
    stopped("A preStop hook runs before SIGTERM", stubborn(50, preStop(30)), [
      ...atSecond(30, hasSigterm()),
      ...atSecond(50, isKilled)
    ])
  ),
  // The container still gets two seconds after SIGTERM.
  withChecks(
    ["kubelet.stop/rest"],
    stopped("A preStop hook takes the whole grace period", stubborn(30, preStop(30)), atSecond(32, isKilled))
  ),
  // Kubernetes cancels no stop (kubernetes/kubernetes#113606), so the first grace period is the only deadline.
  withChecks(
    ["kubelet.stop/shorten"],
    stopped("A second deletion shortens the grace period", stubborn(60), firstBetween(4_000, 66_000, isKilled), [
      deletePod(),
      after(3_000, deletePod({ gracePeriodSeconds: 5 }))
    ])
  ),
  withChecks(
    ["kubelet.stop/grace"],
    stopped("A deletion has a shorter grace period than its pod", stubborn(60), atSecond(20, isKilled), [
      deletePod({ gracePeriodSeconds: 20 })
    ])
  ),
  withChecks(
    ["kubelet.stop/order"],
    stopped(
      "Sidecars stop last, in reverse order",
      running({ kind: "server", stop_ms: 3_000 }, { terminationGracePeriodSeconds: 20, initContainers: slowSidecars }),
      [
        ...never([...isRunning(), ...hasSigterm("second")]),
        ...never([...isRunning("second"), ...hasSigterm("first")]),
        ...sometime(noneRuns, { until_ms: 15_000 })
      ]
    )
  ),
  withChecks(
    ["kubelet.start/ending", "kubelet.stop/sidecars"],
    stopped(
      "A pod is deleted while one sidecar runs, and the other has yet to start",
      podSpecWith({ initContainers: unstartedSidecar, terminationGracePeriodSeconds: 30 }),
      [...never(instances(1, "late")), ...sometime(hasSigterm("early"), { until_ms: 10_000 })]
    )
  ),
  ...checking(
    ["kubelet.remove/end", "kubelet.status.phase/ended"],
    Object.entries({ Succeeded: podSpecWith(), Failed: stubborn(2) }).map(([phase, spec]) => ({
      name: `A deleted pod that a finalizer keeps ends as ${phase}`,
      given: [createPod("pod", { ...spec, nodeName: node }, held)],
      when: [deletePod()],
      ends: [...inPhase(phase), ...reported({ ready: false, state: { terminated: {} } }), ...noneRuns]
    }))
  )
]
