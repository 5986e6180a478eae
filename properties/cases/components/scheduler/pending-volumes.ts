/** The cases in which something changes while the scheduler waits for the PVC of a pod to be bound. */
import { selectedNode } from "#model/objects/volume-constants.ts"
import { after, create, type Fields, named, patch, remove, type Steps } from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import {
  a,
  hostname,
  isBound,
  isOn,
  isUnbound,
  newPod,
  observed_ms,
  openNode,
  type Outcome,
  prompt_ms,
  promptly,
  setUp,
  waiting
} from "#properties/cases/components/scheduler/layout.ts"
import { cpu } from "#properties/cases/components/scheduler/capacity.ts"
import { b } from "#properties/cases/components/scheduler/pod-filters.ts"
import { withBinder_ms } from "#properties/cases/components/scheduler/volume-changes.ts"
import {
  claim,
  claims,
  delayed,
  isSelected,
  local,
  onNode,
  volume,
  withData
} from "#properties/cases/components/scheduler/volumes.ts"
import { change, controllerManager, later, own, relabel, removeByForce } from "#properties/cases/objects.ts"
import { type Counts, sometime } from "#properties/cases/outcomes.ts"
import { heldWatch } from "#properties/cases/watch-faults.ts"
import { withChecks } from "#properties/cases/requirements.ts"

/** No provisioner serves this class, so the pod holds its place on the node until a case acts. */
const unserved = create(
  "storageclasses",
  named(local, { provisioner: "example.com/absent", volumeBindingMode: "WaitForFirstConsumer" })
)
const awaitingVolume = waiting({ ...withData(unserved, claim("data")), main: cpu("3") })
const forData = { claimRef: { namespace: caseId, name: "data" } }
const selecting = (node: string | null): Fields => ({ metadata: { annotations: { [selectedNode]: node } } })
const onlyOtherNode = [change("nodes", a, { unschedulable: true }), openNode(b), volume("data", onNode(b))]

/** The node has no room for both pods. */
const competitor = after(2_000, newPod({ main: cpu("3") }, "second"))
const secondIsBound: Outcome = {
  ends: isBound("second"),
  timeline: sometime(isBound("second"), { until_ms: prompt_ms })
}

const slowProvisioning: ReadonlyArray<Situation> = [
  {
    name: "A pod is bound when the volume for its selected node appears after 40 s",
    checks: ["sched.volumes/wait"],
    given: awaitingVolume,
    when: [after(40_000, volume("data", forData))],
    ...promptly([...isBound(), ...isSelected], withBinder_ms)
  },
  {
    name: "A pod gets another node when the provisioner rejects the selected one",
    checks: ["sched.volumes/removed"],
    given: awaitingVolume,
    when: [...onlyOtherNode, after(observed_ms, patch(claims, "data", selecting(null)))],
    ...promptly(isOn(b), withBinder_ms)
  },
  {
    name: "A pod gets another node when the provisioner removes every annotation of its PVC",
    checks: ["sched.volumes/removed"],
    given: awaitingVolume,
    when: [...onlyOtherNode, after(observed_ms, patch(claims, "data", { metadata: { annotations: null } }))],
    ...promptly(isOn(b), withBinder_ms)
  },
  {
    name: "A pod gets another node when the volume for its selected node appears there",
    checks: ["sched.volumes/mismatch"],
    given: awaitingVolume,
    when: [openNode(b), after(observed_ms, volume("data", { ...forData, ...onNode(b) }))],
    ...promptly(isOn(b), withBinder_ms)
  },
  {
    name: "A pod is bound when the volume appears for the node that its PVC had selected before",
    checks: ["sched.volumes/wait", "sched.filter.unbound/selected"],
    given: waiting(withData(unserved, claim("data"), patch(claims, "data", selecting(a)))),
    when: [volume("data", forData)],
    ...promptly(isBound(), withBinder_ms)
  },
  {
    name: "A pod gets the place of a pod that is deleted while its volume is provisioned",
    checks: ["sched.assume/release", "sched.volumes/deleted"],
    given: [...awaitingVolume, competitor],
    when: [remove("pods", "pod")],
    ...secondIsBound
  },
  {
    name: "A pod gets the place of a pod whose PVC is deleted while its volume is provisioned",
    checks: ["sched.assume/clear", "sched.volumes/deleted"],
    given: [...awaitingVolume, competitor],
    when: removeByForce(claims, "data"),
    ...secondIsBound
  }
]

/** The binder does not see for this long that the scheduler has reserved a local volume. */
const slowBinder_ms = 15_000
const withLocalVolume = { ...withData(delayed, volume("data", onNode(a)), claim("data")), main: cpu("3") }

/** The deadline is far shorter than the ten minutes after which kube-scheduler stops waiting for a PVC. */
const whileReserved = (name: string, steps: Steps, ends: Counts): Situation => ({
  name: `${name} before the binder has bound the reserved volume`,
  given: setUp(withLocalVolume),
  when: [newPod(withLocalVolume), ...steps],
  faults: [heldWatch(controllerManager, "persistentvolumes", slowBinder_ms)],
  ...promptly(ends, slowBinder_ms + withBinder_ms)
})

const losingPlace: Readonly<Record<string, Steps>> = {
  "volume is deleted": removeByForce("persistentvolumes", own("data")),
  "PVC is deleted": removeByForce(claims, "data"),
  "node loses the volume's label": [relabel("nodes", a, { [hostname]: own("renamed") })]
}

const slowBinding: ReadonlyArray<Situation> = [
  ...Object.entries(losingPlace).map(([says, steps]) =>
    withChecks(
      ["sched.volumes/deleted"],
      whileReserved(
        `A pod gets the place of a pod whose ${says}`,
        [competitor, ...later(2_000, steps)],
        [...isBound("second"), ...isUnbound()]
      )
    )
  ),
  withChecks(
    ["sched.volumes/deleted"],
    whileReserved(
      "A pod gets another node if its own is deleted",
      [after(2_000, remove("nodes", a)), openNode(b, { labels: { [hostname]: a } })],
      isOn(b)
    )
  ),
  withChecks(
    ["sched.volumes/removed"],
    whileReserved(
      "A pod is bound although a client clears the claimRef",
      [after(2_000, change("persistentvolumes", own("data"), { claimRef: null }))],
      isBound()
    )
  )
]

export const pendingVolumes: ReadonlyArray<Situation> = [...slowProvisioning, ...slowBinding]
