/** Vectors for one sync of a DaemonSet, from model/controllers/daemon-set/rules.ts. */
import {
  backOffsAfter,
  type Decision,
  hasOpenStep,
  isUpdateBlocked,
  managing,
  openCreations,
  openDeletions,
  type Phase,
  rolling
} from "#model/controllers/daemon-set/rules.ts"
import { viewOf } from "#model/controllers/daemon-set/view.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import type { ObservedObjects } from "#model/observed.ts"
import { node, now } from "#harness/spec/rule-vectors/objects.ts"
import { type Allowed, type Random, type RuleFile, ruleFile } from "#harness/spec/rule-vectors/rule-file.ts"
import { type Health, healths, workload, workloadPod } from "#harness/spec/rule-vectors/workloads.ts"

interface Input {
  readonly now: string
  readonly hash: string
  readonly daemonSet: ObservedObjects["daemonsets"]
  readonly nodes: ReadonlyArray<Node>
  readonly pods: ReadonlyArray<Pod>
}

const taint = (key: string, effect: string): object => ({ taints: [{ key, effect }] })
const nodeSpecs = {
  plain: {},
  unlabelled: {},
  cordoned: taint("node.kubernetes.io/unschedulable", "NoSchedule"),
  withoutNetwork: taint("node.kubernetes.io/network-unavailable", "NoSchedule"),
  noSchedule: taint("example.com/reserved", "NoSchedule"),
  noExecute: taint("example.com/reserved", "NoExecute")
}
type PodState = Health | `old ${Health}`
/** A node with its pods, the oldest first. */
interface Slot {
  readonly kind: keyof typeof nodeSpecs
  readonly pods: ReadonlyArray<PodState>
}
const on = (kind: Slot["kind"], ...pods: ReadonlyArray<PodState>): Slot => ({ kind, pods })
const old = on("plain", "old available")

const unavailable = (maxUnavailable: number | string): object => ({
  type: "RollingUpdate",
  rollingUpdate: { maxSurge: 0, maxUnavailable }
})
const surge = (maxSurge: number | string): object => ({
  type: "RollingUpdate",
  rollingUpdate: { maxSurge, maxUnavailable: 0 }
})

const syncing = (updateStrategy: object, slots: ReadonlyArray<Slot>, hostNetwork = false): Input => ({
  now,
  hash: "new",
  daemonSet: workload("DaemonSet", { updateStrategy }, {}, { nodeSelector: { pool: "a" }, hostNetwork }),
  nodes: slots.map(({ kind }, index) =>
    node(`node-${index}`, kind === "unlabelled" ? {} : { pool: "a" }, nodeSpecs[kind])
  ),
  pods: slots.flatMap(({ pods }, index) =>
    pods.map((state, place) =>
      workloadPod(
        `web-${index}-${place}`,
        state.startsWith("old ") ? "old" : "new",
        state.replace("old ", "") as Health,
        { nodeName: `node-${index}` },
        1_000 - place
      )
    )
  )
})

const kinds = Object.keys(nodeSpecs) as ReadonlyArray<Slot["kind"]>
const chosen: Readonly<Record<string, Input>> = {
  "which nodes get a pod": syncing(
    unavailable(1),
    kinds.map((kind) => on(kind))
  ),
  "which nodes keep a pod": syncing(
    unavailable(1),
    kinds.map((kind) => on(kind, "available"))
  ),
  "hostNetwork needs no pod network": syncing(unavailable(1), [on("withoutNetwork")], true),
  "the younger of two pods": syncing(unavailable(1), [on("plain", "available", "available")]),
  "a failed pod is deleted first": syncing(unavailable(1), [on("plain", "Failed")]),
  "a surge replaces a failed pod at once": syncing(surge(1), [on("plain", "Failed")]),
  "a terminating pod keeps its node": syncing(unavailable(1), [on("plain", "terminating")]),
  "maxUnavailable rounds up": syncing(unavailable("34%"), [old, old, old]),
  "a new pod within minReadySeconds is unavailable": syncing(unavailable(1), [old, on("plain", "new")]),
  "an unready old pod is always replaced": syncing(unavailable(1), [
    old,
    on("plain", "old unready"),
    on("plain", "new")
  ]),
  "maxSurge on any node": syncing(surge(1), [old, old]),
  "a surge waits for its new pod": syncing(surge(1), [old, on("plain", "old available", "new")]),
  "a surge ends with an available pod": syncing(surge(1), [old, on("plain", "old available", "available")]),
  "OnDelete replaces nothing": syncing({ type: "OnDelete" }, [old])
}

const anyInput = (random: Random): Input => {
  const state = (prefix: "" | "old "): PodState => `${prefix}${random.chance(0.7) ? "available" : random.pick(healths)}`
  const slots = random.list(2, 4, () =>
    on(
      random.chance(0.8) ? "plain" : random.pick(kinds),
      ...random.pick([[state("old ")], [state("old ")], [state("old ")], [state("")], [state("old "), state("")]])
    )
  )
  return syncing(random.pick([unavailable(1), unavailable("50%"), surge(1), surge("50%")]), slots)
}

/** Every way to take steps of the phase until none is left, as JSON. */
const outcomesOf = (phase: Phase, decision: Decision): ReadonlyArray<string> => {
  const { creations, deletions } = decision
  const next: ReadonlyArray<Decision> = [
    ...openCreations(phase, decision).map((name) => ({ ...decision, creations: [...creations, name] })),
    ...openDeletions(phase, decision, 0).map((pod) => ({
      ...decision,
      deletions: [...deletions, pod],
      backOffs: backOffsAfter(decision, { pod, clock_ms: 0 })
    }))
  ]
  if (next.length === 0) return [JSON.stringify({ create: creations.toSorted(), delete: deletions.toSorted() })]
  // Only the rolling update has a choice.
  return [...new Set((phase === rolling ? next : next.slice(0, 1)).flatMap((one) => outcomesOf(phase, one)))]
}

const allowed = ({ daemonSet, hash, nodes, pods }: Input): Allowed => {
  const view = viewOf({ set: daemonSet, hash, nodes, pods, wall_ms: millisOf(now) })
  const decision = { view, creations: [], deletions: [], backOffs: [] }
  const phase = hasOpenStep(managing, decision, 0) || isUpdateBlocked(view) ? managing : rolling
  return { oneOf: outcomesOf(phase, decision).map((json): unknown => JSON.parse(json)) }
}

export const daemonSetRule = (): RuleFile =>
  ruleFile({
    rule: "daemon-set-sync",
    source: "pkg/controller/daemon/daemon_controller.go (manage), update.go (rollingUpdate)",
    description:
      "The pods that one sync of a DaemonSet creates and deletes, as the chart daemon-set.decision specifies. " +
      "Input: the `daemonSet`, the `hash` of its template, its `pods`, all " +
      "`nodes`, and the controller's time `now`. No " +
      "back-off has begun. Output: `create` has the sorted names of the nodes that " +
      "get a pod, and `delete` those of pods.",
    chosen,
    generated: [40, anyInput],
    allowed
  })
