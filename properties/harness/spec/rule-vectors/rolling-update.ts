/** Vectors for the sizes of a Deployment's ReplicaSets, from model/controllers/deployment/sizes.ts. */
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import { newSetOf, prefix, sum, surgeOf } from "#model/controllers/deployment/sets.ts"
import { scaleUpLimit, sizesOf } from "#model/controllers/deployment/sizes.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { ago, container } from "#harness/spec/rule-vectors/objects.ts"
import { exactly, type Random, type RuleFile, ruleFile } from "#harness/spec/rule-vectors/rule-file.ts"

type Amount = number | string
type Strategy = readonly [replicas: number, maxSurge: Amount, maxUnavailable: Amount]
/** A ReplicaSet's spec.replicas and status.availableReplicas, which by default are equal. */
type Size = number | readonly [replicas: number, available: number]
interface Input {
  readonly deployment: Deployment
  readonly replicaSets: ReadonlyArray<ReplicaSet>
}

const workload = (name: string, replicas: number): object => {
  const labels = { app: "web" }
  return { replicas, selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [container({ image: `app:${name}` })] } } }
}
const deploymentOf = ([replicas, maxSurge, maxUnavailable]: Strategy, pods = 0): Deployment => ({
  apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web", namespace: "default" },
  spec: { ...workload("new", replicas),
    strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge, maxUnavailable } } },
  status: { replicas: pods }
}) as unknown as Deployment

/** `old` is oldest first. The ReplicaSets were last scaled when the Deployment had `before` replicas. */
const rollout = (
  strategy: Strategy, old: ReadonlyArray<Size>, current?: Size, before: number = strategy[0]
): Input => {
  const annotations = { [`${prefix}desired-replicas`]: `${before}`,
    [`${prefix}max-replicas`]: `${before + surgeOf(deploymentOf([before, strategy[1], strategy[2]]))}` }
  const replicaSets = [...old, ...current === undefined ? [] : [current]].map((size, i) => {
    const name = i < old.length ? `old-${i + 1}` : "new"
    const [replicas, availableReplicas] = typeof size === "number" ? [size, size] : size
    return {
      apiVersion: "apps/v1", kind: "ReplicaSet",
      metadata: { name, namespace: "default", uid: name, creationTimestamp: ago(3_600 - 600 * i), annotations },
      spec: workload(name, replicas), status: { replicas: Math.max(replicas, availableReplicas), availableReplicas }
    } as unknown as ReplicaSet
  })
  return { deployment: deploymentOf(strategy, sum(replicaSets.map(({ status }) => status.replicas))), replicaSets }
}

/** Each ReplicaSet's spec.replicas after one sync. */
const sizesAfter = ({ deployment, replicaSets }: Input): Record<string, number> => {
  const sizes = sizesOf(deployment, replicaSets)
  return Object.fromEntries(replicaSets.map(({ metadata, spec }) =>
    [metadata.name, sizes.get(metadata.uid)?.at(-1) ?? spec.replicas]))
}

const anyStrategy = (random: Random): Strategy => {
  const maxSurge = random.pick([0, 1, 3, "10%", "25%", "50%", "100%"])
  return [random.between(2, 30), maxSurge, random.pick([maxSurge === 0 ? 1 : 0, 2, "10%", "25%", "50%"])]
}
/** Splits `total` replicas among two or three ReplicaSets, some of whose pods are unavailable. */
const anySizes = (random: Random, total: number): ReadonlyArray<readonly [number, number]> => {
  const cuts = [0, ...random.list(1, 2, () => random.between(1, total - 1)).sort((a, b) => a - b), total]
  return cuts.slice(1).map((cut, i) => cut - cuts[i]!)
    .map((replicas) => [replicas, random.chance(0.6) ? replicas : random.between(0, replicas)])
}
const limitOf = (strategy: Strategy): number => strategy[0] + surgeOf(deploymentOf(strategy))

const util = "pkg/controller/deployment/util/deployment_util.go"
const fields = "Input: `deployment` and all its `replicaSets`; the one named \"new\" has the Deployment's template."
const allSizes = "Output: an object that maps each ReplicaSet's name to its spec.replicas after one sync."
const quarter: Strategy = [10, "25%", "25%"]

const fenceposts = (): RuleFile => {
  const input = ([replicas, maxSurge, maxUnavailable]: Strategy) => ({ replicas, maxSurge, maxUnavailable })
  return ruleFile({
    rule: "deployment-surge-and-unavailable", source: `${util} (MaxSurge, MaxUnavailable)`,
    description: "Resolves a rolling update's limits to numbers of pods. A percentage of `replicas` is rounded up for "
      + "maxSurge and down for maxUnavailable. If both resolve to 0, maxUnavailable is 1. It is at most `replicas`. "
      + "Input: `replicas`, and `maxSurge` and `maxUnavailable` as integers or percentages. Output: an object with the "
      + "integers `maxSurge` and `maxUnavailable`.",
    chosen: {
      "the defaults": input(quarter), "the defaults with one replica": input([1, "25%", "25%"]),
      "percentages without a remainder": input([8, "25%", "25%"]), "integers": input([10, 3, 2]),
      "both resolve to 0": input([5, 0, "10%"]), "only maxUnavailable is 0": input([5, 1, 0]),
      "maxUnavailable above replicas": input([3, 1, 5]), "maxSurge above 100%": input([3, "250%", 0]),
      "no replicas": input([0, "25%", "25%"]), "7% of 100 is exactly 7": input([100, "7%", "29%"])
    },
    generated: [30, (random) => input(anyStrategy(random))],
    allowed: ({ maxSurge, maxUnavailable, replicas }) => {
      const deployment = deploymentOf([replicas, maxSurge, maxUnavailable])
      return exactly({ maxSurge: surgeOf(deployment), maxUnavailable: maxUnavailableOf(deployment) })
    }
  })
}

const newSize = (): RuleFile => ruleFile({
  rule: "deployment-new-replica-set-size", source: `${util} (NewRSNewReplicas), rolling.go (reconcileNewReplicaSet)`,
  description: "The size of the new ReplicaSet in a rolling update. It grows until all ReplicaSets together have "
    + `replicas + maxSurge, and has at most replicas. ${fields} Output: its next spec.replicas, or the spec.replicas `
    + "with which it is created if it does not exist.",
  chosen: {
    "the first ReplicaSet": rollout(quarter, []), "created with the surge": rollout(quarter, [10]),
    "created empty without a surge": rollout([10, 0, 1], [10]), "grows into freed capacity": rollout(quarter, [8], 3),
    "at the limit": rollout(quarter, [8], 5), "above the limit": rollout(quarter, [10], 5),
    "stops at replicas": rollout(quarter, [1], 9), "shrinks to replicas": rollout(quarter, [1], 12),
    "unavailable old pods count": rollout(quarter, [[10, 0]], 3)
  },
  generated: [25, (random) => {
    const strategy = anyStrategy(random)
    const [current, ...old] = anySizes(random, Math.max(2, limitOf(strategy) - random.between(0, 4)))
    return rollout(strategy, old, random.chance(0.2) ? undefined : current)
  }],
  allowed: (input) => exactly(newSetOf(input.deployment, input.replicaSets) === undefined
    ? scaleUpLimit(input.deployment, input.replicaSets, 0) : sizesAfter(input)["new"])
})

const scaleDown = (): RuleFile => ruleFile({
  rule: "deployment-scale-down", source: "pkg/controller/deployment/rolling.go (reconcileOldReplicaSets)",
  description: "Scales down the old ReplicaSets when the new one cannot grow. With minAvailable = replicas - "
    + "maxUnavailable, the allowance is the sum of all spec.replicas - minAvailable - the new ReplicaSet's unavailable "
    + "pods. If it is positive, the controller removes up to that many unavailable old replicas, and then the "
    + `available ones above minAvailable, each time from the oldest ReplicaSet first. ${fields} ${allSizes}`,
  chosen: {
    "down to minAvailable": rollout(quarter, [10], [3, 0]), "at minAvailable": rollout(quarter, [8], [5, 0]),
    "new pods became available": rollout(quarter, [8], [5, 2]), "the oldest first": rollout(quarter, [2, 6], 5),
    "maxUnavailable 0 waits for the new pod": rollout([10, 1, 0], [10], [1, 0]),
    "unavailable old replicas go first": rollout(quarter, [4, [6, 4]], [3, 0]),
    "unavailable old replicas go only within the allowance": rollout(quarter, [[10, 0]], [3, 0]),
    "a ReplicaSet with more available pods than replicas ends the step": rollout(quarter, [[8, 10]], 5),
    "the last old replicas": rollout(quarter, [3], 10)
  },
  generated: [25, (random) => {
    const strategy = anyStrategy(random)
    const sizes = anySizes(random, limitOf(strategy)).toSorted(([a], [b]) => a - b)
    return rollout(strategy, sizes.slice(1), sizes[0])
  }],
  allowed: (input) => exactly(sizesAfter(input))
})

const proportional = (): RuleFile => ruleFile({
  rule: "deployment-proportional-scaling", source: `pkg/controller/deployment/sync.go (scale), ${util}`,
  description: "Scales a Deployment whose spec.replicas differs from its ReplicaSets' desired-replicas annotation. A "
    + "single active ReplicaSet gets spec.replicas. Several share the change to replicas + maxSurge, largest first; of "
    + "equal ones the newer is first when scaling up and the older when scaling down. Each moves towards round(size * "
    + "(replicas + maxSurge) / its max-replicas annotation) while some of the change remains, and the first takes the "
    + `remainder. ${fields} ${allSizes}`,
  chosen: {
    "the example in Kubernetes' documentation": rollout([15, 3, 2], [8], [5, 0], 10),
    "one active ReplicaSet": rollout([15, 3, 2], [0], 10, 10), "to zero": rollout([0, 3, 2], [8], 5, 10),
    "scaling down": rollout([5, 3, 2], [8], 5, 10), "equal sizes, scaling up": rollout([11, 2, 2], [6], 6, 10),
    "equal sizes, scaling down": rollout([9, 2, 2], [6], 6, 10),
    "the first takes the remainder": rollout([11, 2, 2], [4, 4], 4, 10),
    "a percentage is resolved again": rollout([20, "25%", "25%"], [8], 5, 10)
  },
  generated: [25, (random) => {
    const [before, maxSurge, maxUnavailable] = anyStrategy(random)
    const [current, ...old] = anySizes(random, limitOf([before, maxSurge, maxUnavailable]))
    const replicas = random.chance(0.5) ? before + random.between(1, 20) : random.between(1, before - 1)
    return rollout([replicas, maxSurge, maxUnavailable], old, current, before)
  }],
  allowed: (input) => exactly(sizesAfter(input))
})

export const rollingUpdateRules = (): ReadonlyArray<RuleFile> => [fenceposts(), newSize(), scaleDown(), proportional()]
