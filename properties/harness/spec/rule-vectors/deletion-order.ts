/** Vectors for the pods that a ReplicaSet or a Job deletes first, from model/controllers/replica-set/ranking.ts. */
import { alone, type CrowdOf, wrongVictim } from "#model/controllers/replica-set/ranking.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { ago, now, pod, sidecar } from "#harness/spec/rule-vectors/objects.ts"
import { type Allowed, type Random, type RuleFile, ruleFile } from "#harness/spec/rule-vectors/rule-file.ts"

interface Input {
  readonly now: string
  readonly count: number
  readonly pods: ReadonlyArray<Pod>
}
/** How a pod differs from one that has been running and ready on a node of its own for a long time. */
interface Traits {
  /** The empty string for a pod without a node. */
  readonly node?: string
  readonly phase?: string
  readonly isReady?: boolean
  readonly ready_s?: number
  readonly age_s?: number
  readonly cost?: number
  readonly restarts?: number
  readonly sidecarRestarts?: number
}

const podWith = (name: string, traits: Traits): Pod => {
  const { age_s = 10_000, cost, node = `node-${name}`, ready_s = 500, restarts, sidecarRestarts } = traits
  const { phase = node === "" ? "Pending" : "Running", isReady = phase === "Running" } = traits
  const statuses = (name: string, restartCount?: number): ReadonlyArray<object> | undefined =>
    restartCount === undefined ? undefined : [{ name, restartCount }]
  return pod(name,
    { ...node !== "" && { nodeName: node }, ...sidecarRestarts !== undefined && { initContainers: [sidecar()] } },
    { creationTimestamp: ago(age_s),
      annotations: cost === undefined ? undefined : { "controller.kubernetes.io/pod-deletion-cost": `${cost}` } },
    { phase, conditions: [{ type: "Ready", status: isReady ? "True" : "False", lastTransitionTime: ago(ready_s) }],
      containerStatuses: statuses("main", restarts), initContainerStatuses: statuses("sidecar", sidecarRestarts) })
}
const deleting = (count: number, ...pods: ReadonlyArray<Traits>): Input =>
  ({ now, count, pods: pods.map((traits, i) => podWith("abcdef"[i]!, traits)) })

/** In each pair of pods, one criterion prefers the second and the next criterion prefers the first. */
const chosen: Readonly<Record<string, Input>> = {
  "equal pods tie": deleting(1, {}, {}, {}),
  "two of three equal pods": deleting(2, {}, {}, {}),
  "all pods": deleting(2, {}, { isReady: false }),
  "without a node or Pending": deleting(1, { phase: "Pending" }, { node: "" }),
  "Pending or Unknown": deleting(1, { phase: "Unknown" }, { phase: "Pending" }),
  "Unknown or not ready": deleting(1, { isReady: false }, { phase: "Unknown", isReady: true }),
  "not ready or a lower deletion cost": deleting(1, { cost: -5 }, { isReady: false }),
  "a lower deletion cost or a shared node": deleting(1, { node: "n" }, { cost: -1 }, { node: "n" }),
  "an absent deletion cost is 0": deleting(1, { cost: 1 }, {}),
  "a shared node or ready more recently": deleting(1, { ready_s: 5 }, { node: "n" }, { node: "n" }),
  "ready more recently or more restarts": deleting(1, { restarts: 9 }, { ready_s: 5 }),
  "more restarts or more sidecar restarts": deleting(1, { sidecarRestarts: 9 }, { restarts: 1 }),
  "more sidecar restarts or younger": deleting(1, { age_s: 1_000 }, { sidecarRestarts: 1 }),
  "older or younger": deleting(1, {}, { age_s: 1_000 })
}

/** Times are equal or a factor of ten apart, where the model's ranking is exact. */
const anyInput = (random: Random): Input => {
  const pods = random.list(3, 5, (): Traits => ({
    ...random.pick([{ node: "" }, { phase: "Pending" }, { isReady: false }, {}, {}, {}, {}, {}]),
    ...random.chance(0.2) && { cost: random.between(-2, 2) },
    ready_s: random.pick([5, 50, 500, 500]), age_s: random.pick([1_000, 10_000])
  })).map((traits): Traits => traits.node === "" || traits.phase === "Pending" ? traits
    : { ...traits, node: `node-${random.between(1, 3)}`, restarts: random.pick([0, 0, 1, 4]) })
  return deleting(random.between(1, pods.length - 1), ...pods)
}

const subsets = (names: ReadonlyArray<string>, size: number): ReadonlyArray<ReadonlyArray<string>> => size === 0 ? [[]]
  : names.flatMap((name, i) => subsets(names.slice(i + 1), size - 1).map((rest) => [name, ...rest]))
const allowedVictims = ({ count, pods }: Input, crowdOf: CrowdOf): Allowed => ({
  oneOf: subsets(pods.map(({ metadata }) => metadata.uid), count)
    .filter((victims) => wrongVictim(pods, new Set(victims), millisOf(now), crowdOf) === undefined)
})

const fields = "Input: `pods` are its active pods, `count` is the number to delete, and `now` is the controller's "
  + "time. Output: the names of the deleted pods, sorted. Pods that tie on every criterion may be deleted in any order."

export const deletionOrderRules = (): ReadonlyArray<RuleFile> => [
  ruleFile({
    rule: "replica-set-deletion-order", source: "pkg/controller/controller_utils.go (ActivePodsWithRanks)",
    description: "The pods that a Deployment's only ReplicaSet deletes when it scales down. The criteria are, in "
      + "order: no node; the phase Pending, then Unknown; not ready; a lower pod-deletion-cost; more of the pods on "
      + "the same node; ready more recently; more container restarts, then more sidecar restarts; created more "
      + "recently. Times are compared by the base-2 logarithm of their age, and similar ages tie (Kubernetes orders "
      + `them by UID). ${fields}`,
    chosen: { ...chosen, "similar ages tie": deleting(1, { ready_s: 600 }, { ready_s: 700 }) },
    generated: [30, anyInput],
    allowed: (input) => allowedVictims(input, ({ spec }) =>
      input.pods.filter((other) => other.spec.nodeName === spec.nodeName).length)
  }),
  ruleFile({
    rule: "job-deletion-order", source: "pkg/controller/controller_utils.go (ActivePods)",
    description: "The pods that a NonIndexed Job deletes when it has too many. The criteria are, in order: no node; "
      + "the phase Pending, then Unknown; not ready; ready more recently; more container restarts, then more sidecar "
      + "restarts; created more recently. A Job ignores pod-deletion-cost and shared nodes. Kubernetes compares times "
      + `exactly; in these cases they are equal or far apart. ${fields}`,
    chosen, generated: [30, anyInput],
    allowed: (input) => allowedVictims(
      { ...input, pods: input.pods.map((one) => ({ ...one, metadata: { ...one.metadata, annotations: {} } })) }, alone)
  })
]
