/**
 * The cluster of a scheduler's case. Its pod has one candidate, the node `a`, so that a filter which is too strict
 * leaves the pod pending, and one which is too lenient binds it.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  container,
  create,
  createPod,
  type Fields,
  labelled,
  named,
  podSpecWith,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import {
  caseLabel,
  counted,
  createNode,
  elsewhere,
  inNamespace,
  type NodeFields,
  own,
  reserved
} from "#properties/cases/objects.ts"
import { type Counts, firstBetween } from "#properties/cases/outcomes.ts"

export const schedulerProcess = "scheduler/0"

export const a = own("a")
export const hostname = "kubernetes.io/hostname"
/** A topology key that the nodes of no other case have. */
export const rack = `plimsoll.test/${caseId}`
const ofCase = { [caseLabel]: caseId }

export const required = "requiredDuringSchedulingIgnoredDuringExecution"
export const preferred = "preferredDuringSchedulingIgnoredDuringExecution"

/** ASSUMED: the scheduler must have observed the nodes and their pods by then. */
export const observed_ms = 4_000

export interface Layout extends Pick<Situation, "checks"> {
  /** Of the node `a`. */
  readonly node?: NodeFields
  /** They create further nodes, and the pods that are bound already. */
  readonly others?: Steps
  /** Of the pod to schedule, and of its container. */
  readonly spec?: Fields
  readonly main?: Fields
  readonly labels?: Fields
}

export const openNode = (name: string, { labels, spec, ...rest }: NodeFields = {}): SessionStep =>
  createNode(name, {
    ...rest,
    isReady: true,
    labels: { ...ofCase, [rack]: "r1", ...labels },
    spec: { taints: [], ...spec }
  })

/** A node that counts as a part of its rack, but has a taint that the pod does not tolerate. */
export const closedNode = (name: string, inRack: string | undefined, labels: Fields = {}): SessionStep =>
  openNode(own(name), { labels: { [rack]: inRack, ...labels }, spec: { taints: [reserved] } })

/** No kubelet ends such a pod, so it has no grace period. */
const specOf = (spec: Fields = {}, main: Fields = {}): Fields =>
  podSpecWith({ terminationGracePeriodSeconds: 0, ...spec }, container(main))

export const newPod = ({ labels = labelled("web"), main, spec = {} }: Layout = {}, name = "pod"): SessionStep => {
  const nodeSelector = { ...ofCase, ...(spec["nodeSelector"] as Fields | undefined) }
  return createPod(name, specOf({ ...spec, nodeSelector }, main), { labels })
}

export const boundPod = (name: string, { labels = labelled("web"), main, spec }: Layout = {}, node = a): SessionStep =>
  createPod(name, specOf({ ...spec, nodeName: node }, main), { labels })

export const inOtherNamespace = (step: SessionStep): Steps => [
  create("namespaces", named(elsewhere)),
  after(1_000, inNamespace(elsewhere, step))
]

export const priorityOf = (value: number, policy = "PreemptLowerPriority"): Fields => ({
  priorityClassName: own(`${policy.toLowerCase()}-${value}-class`)
})

export const priorityClass = (value: number, preemptionPolicy = "PreemptLowerPriority"): SessionStep => {
  const { priorityClassName } = priorityOf(value, preemptionPolicy)
  return create("priorityclasses", named(priorityClassName as string, { value, preemptionPolicy }))
}

export const requesting = (requests: Fields): Fields => ({ resources: { requests } })

export const setUp = ({ node, others = [] }: Layout): Steps => [openNode(a, node), ...others]

export const waiting = (layout: Layout): Steps => [...setUp(layout), after(observed_ms, newPod(layout))]

export const podWith = (fields: Fields, name = "pod"): Counts => counted("pods", 1, { metadata: { name }, ...fields })
export const isOn = (nodeName: string, name = "pod"): Counts => podWith({ spec: { nodeName } }, name)
export const isBound = (name = "pod"): Counts => isOn(a, name)
export const isUnbound = (name = "pod"): Counts => podWith({ spec: { nodeName: null } }, name)

export const rejected = {
  spec: { nodeName: null },
  status: { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] }
}
export const isRejected = (name = "pod"): Counts => podWith(rejected, name)

/** The longest back-off of a pod, and 10 s of slack. The retry of all pods after five minutes comes far later. */
export const prompt_ms = 20_000

export type Outcome = Required<Pick<Situation, "ends" | "timeline">>

/** The end state is not reached before the change, and is reached by the deadline. */
export const promptly = (ends: Counts, deadline_ms = prompt_ms): Outcome => ({
  ends,
  timeline: firstBetween(0, deadline_ms, ends)
})

export const arrival = (name: string, layout: Layout, ends: Counts): Situation => ({
  name,
  checks: layout.checks ?? [],
  given: setUp(layout),
  when: [newPod(layout)],
  ends
})

export const fits = (reason: string, layout: Layout): Situation =>
  arrival(`A pod is bound ${reason}`, layout, isBound())
export const waits = (reason: string, layout: Layout): Situation =>
  arrival(`A pod waits ${reason}`, layout, isRejected())
