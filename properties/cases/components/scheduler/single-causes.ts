/**
 * The cases in which a pod waits for one cause only. kube-scheduler asks the plugins that have rejected a pod whether
 * an event concerns it, and stops at the first that says so. A node that another plugin rejects, or an event of another
 * case, would hide a wrong answer. So each case has its own cluster.
 */
import {
  after,
  create,
  createPod,
  type Fields,
  get,
  kept,
  labelled,
  named,
  ownerReference,
  podSpecWith,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  a,
  boundPod,
  isBound,
  observed_ms,
  openNode,
  promptly,
  rack,
  waiting
} from "#properties/cases/components/scheduler/layout.ts"
import { b, constraint, near, podTerm, spreading } from "#properties/cases/components/scheduler/pod-filters.ts"
import {
  claim,
  claims,
  csiNode,
  local,
  onNfs,
  using,
  volume,
  bound
} from "#properties/cases/components/scheduler/volumes.ts"
import { withBinder_ms } from "#properties/cases/components/scheduler/volume-changes.ts"
import { closed, tolerate } from "#properties/cases/components/scheduler/wake-ups.ts"
import { claimSpec, later, own, removeByForce } from "#properties/cases/objects.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"

const woken = (says: string, given: Steps, when: Steps, deadline_ms?: number): Situation => ({
  name: `A pod that waits only for ${says}`,
  given,
  when,
  isAlone: true,
  ...promptly(isBound(), deadline_ms)
})

/** The pod has no node selector. The cluster's worker lacks the topology key, so the same plugin rejects it. */
const byFirstRack = (says: string, spec: Fields): Situation =>
  withChecks(
    ["sched.retry/node-added"],
    woken(
      `the topology key of its ${says} is bound when a node with the key is added`,
      [createPod("pod", podSpecWith(spec), { labels: labelled("web") })],
      [openNode(a)]
    )
  )

/** The plugin for cordons rejects the second rack's node before the plugin for taints does. */
const secondRackTainted: Steps = [
  openNode(b, { labels: { [rack]: "r2" }, spec: { unschedulable: true, taints: [closed] } }),
  boundPod("twin"),
  boundPod("third", {}, b)
]

const nodeWithoutRoom: Steps = [csiNode(1), ...bound("theirs"), boundPod("first", { spec: using("theirs") })]
const [nfsVolume] = onNfs
const ownedByPod = { ownerReferences: [ownerReference("pod", { controller: true })] }
const ephemeralClaim = (volumeName: string): Steps => [
  kept("pod", get("pods", "pod")),
  create(claims, named("pod-data", { spec: { ...claimSpec, storageClassName: local, volumeName } }, ownedByPod))
]
const scratch = { name: "scratch", emptyDir: {} }
const ephemeral = { name: "data", ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }

export const singleCauses: ReadonlyArray<Situation> = [
  ...checking(
    ["sched.retry/itself"],
    [
      woken(
        "a cordoned node is bound when it gets a toleration for the cordon, after one for another taint",
        [
          ...waiting({ node: { spec: { unschedulable: true } }, spec: spreading(constraint()) }),
          ...later(2_000, tolerate(closed.key))
        ],
        tolerate("node.kubernetes.io/unschedulable")
      ),
      woken(
        "a second untainted rack is bound when it gets a toleration",
        waiting({
          others: secondRackTainted,
          spec: spreading(constraint({ nodeTaintsPolicy: "Honor", minDomains: 2 }))
        }),
        tolerate(closed.key)
      )
    ]
  ),
  withChecks(
    ["sched.retry/node-added"],
    woken(
      "a second rack is bound when a node of it is added, after a toleration that does not help",
      [
        ...waiting({ others: [boundPod("twin")], spec: spreading(constraint({ minDomains: 2 })) }),
        ...later(2_000, tolerate(closed.key))
      ],
      [boundPod("third", {}, b), after(observed_ms, secondRackTainted[0]!)]
    )
  ),
  withChecks(["sched.filter.pods/key"], byFirstRack("affinity", near(podTerm("web")))),
  withChecks(["sched.filter.spread/key"], byFirstRack("spread constraint", spreading(constraint()))),
  ...checking(
    ["sched.retry/storage"],
    [
      woken(
        "room for its volume is bound when its PVC is replaced by one that needs no room",
        waiting({
          others: [...nodeWithoutRoom, nfsVolume!, volume("old"), claim("data", { volumeName: own("old") })],
          spec: using("data")
        }),
        [...removeByForce(claims, "data"), claim("data", { volumeName: own("data") })],
        withBinder_ms
      ),
      woken(
        "room for its ephemeral volume is bound when that PVC is replaced by one that needs no room",
        [
          ...waiting({
            others: [...nodeWithoutRoom, nfsVolume!, volume("old")],
            spec: { volumes: [scratch, ephemeral] }
          }),
          ...ephemeralClaim(own("old")),
          // The pod is tried again after a back-off, when its first PVC is bound.
          after(withBinder_ms, get("pods", "pod"))
        ],
        [...removeByForce(claims, "pod-data"), ...ephemeralClaim(own("data"))],
        withBinder_ms
      )
    ]
  )
]
