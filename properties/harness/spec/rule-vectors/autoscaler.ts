/** Vectors for the two steps of a HorizontalPodAutoscaler's sync, from model/controllers/horizontal-pod-autoscaler/. */
import { type Memory, normalized } from "#model/controllers/horizontal-pod-autoscaler/normalization.ts"
import { recommendationOf } from "#model/controllers/horizontal-pod-autoscaler/recommendation.ts"
import { metricsOf, type Samples, viewOf } from "#model/controllers/horizontal-pod-autoscaler/view.ts"
import {
  defaultHorizontalPodAutoscaler,
  type HorizontalPodAutoscaler
} from "#model/objects/horizontal-pod-autoscaler.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { ago, container, now, pod } from "#harness/spec/rule-vectors/objects.ts"
import { exactly, type Random, type RuleFile, ruleFile } from "#harness/spec/rule-vectors/rule-file.ts"

const autoscalerWith = (spec: object): HorizontalPodAutoscaler =>
  defaultHorizontalPodAutoscaler({
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name: "web", namespace: "default" },
    spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" }, maxReplicas: 20, ...spec }
  } as HorizontalPodAutoscaler)

interface Measuring {
  readonly now: string
  readonly autoscaler: HorizontalPodAutoscaler
  readonly replicas: number
  readonly pods: ReadonlyArray<Pod>
  readonly samples: Samples
  readonly values_m?: Readonly<Record<string, number>>
  readonly statusReplicas?: number
}
const specialPods = ["missing", "Pending", "starting", "terminating", "without request"] as const
/** A number is the CPU usage of a pod that has long been ready. The other pods with a sample use all they request. */
type Usage = number | (typeof specialPods)[number]

const podWith = (usage: Usage, name: string): Pod => {
  const main = container(usage === "without request" ? {} : { resources: { requests: { cpu: "100m" } } })
  const proxy = container({ name: "proxy", resources: { requests: { cpu: "100m" } } })
  const since = ago(usage === "starting" ? 10 : 1_000)
  return pod(name, { containers: [main, proxy] }, usage === "terminating" ? { deletionTimestamp: now } : {}, {
    phase: usage === "Pending" ? usage : "Running",
    startTime: since,
    conditions: [{ type: "Ready", status: "True", lastTransitionTime: since }]
  })
}

const measuring = (spec: object, replicas: number, ...usages: ReadonlyArray<Usage>): Measuring => ({
  now,
  replicas,
  autoscaler: autoscalerWith(spec),
  pods: usages.map((usage, index) => podWith(usage, `web-${index}`)),
  samples: usages.flatMap((usage, index) =>
    usage === "missing" || usage === "Pending"
      ? []
      : [
          {
            uid: `web-${index}`,
            wall_ms: millisOf(now),
            containers: [
              { name: "main", cpu_m: typeof usage === "number" ? usage : 200, memory_bytes: 0 },
              { name: "proxy", cpu_m: 0, memory_bytes: 0 }
            ]
          }
        ]
  )
})

const half = { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } }
const utilization = { type: "Resource", resource: half }
const ofMain = { type: "ContainerResource", containerResource: { ...half, container: "main" } }
const average = { type: "Resource", resource: { name: "cpu", target: { type: "AverageValue", averageValue: "80m" } } }
const by = (...metrics: ReadonlyArray<object>): object => ({ metrics })

const metric = { name: "queue" }
const perPod = { type: "AverageValue", averageValue: "10" }
const inAll = { type: "Value", value: "10" }

const ofTotal = (target: object, total: number, replicas: number, ...usages: ReadonlyArray<Usage>): Measuring => ({
  ...measuring(by({ type: "External", external: { metric, target } }), replicas, ...usages),
  values_m: { queue: 1_000 * total },
  statusReplicas: usages.length
})

const ofPods = (value: number, ...usages: ReadonlyArray<Usage>): Measuring => {
  const given = measuring(by({ type: "Pods", pods: { metric, target: perPod } }), usages.length, ...usages)
  return { ...given, samples: given.samples.map((sample) => ({ ...sample, values_m: { queue: 1_000 * value } })) }
}

const chosenMeasurements: Readonly<Record<string, Measuring>> = {
  "at the tolerance": measuring(by(utilization), 2, 110, 110),
  "above the tolerance": measuring(by(utilization), 2, 112, 112),
  "a tolerance of its own": measuring({ ...by(utilization), behavior: { scaleUp: { tolerance: "0.5" } } }, 2, 140, 140),
  "below the target": measuring(by(utilization), 3, 20, 20, 20),
  "a missing sample damps a scale-up": measuring(by(utilization), 2, 180, "missing"),
  "a missing sample damps a scale-down": measuring(by(utilization), 3, 10, 10, "missing"),
  "a starting pod counts as idle": measuring(by(utilization), 2, 250, "starting"),
  "a terminating pod is ignored": measuring(by(utilization), 2, 100, 100, "terminating"),
  "a rollout's surge is no reason to scale up": measuring(by(average), 2, 50, 50, 50, "missing"),
  "one container": measuring(by(ofMain), 2, 100, 100),
  "the highest of two metrics": measuring(by(utilization, average), 2, 160, 160),
  "no request": measuring(by(utilization), 2, 300, "without request"),
  "a failed metric allows a scale-up": measuring(by(utilization, average), 2, 300, "without request"),
  "a failed metric prevents a scale-down": measuring(by(utilization, average), 9, 10, "without request"),
  "a Pods metric counts a starting pod": ofPods(19, 0, "starting"),
  "a missing value of a Pods metric damps a scale-up": ofPods(19, 0, "missing"),
  "a total with an average target": ofTotal(perPod, 38, 2, 0, 0),
  "a total within the tolerance of the pods in the status": ofTotal(perPod, 32, 2, 0, 0, 0),
  "a total with a value counts the ready pods": ofTotal(inAll, 20, 3, 0, 0, "Pending"),
  "a total with a value, from zero": ofTotal(inAll, 10.5, 0),
  "a total with a value, without pods": ofTotal(inAll, 20, 1)
}

const anyMeasurement = (random: Random): Measuring => {
  const level = random.pick([20, 90, 250])
  const usages = random.list(2, 4, () =>
    random.chance(0.3) ? random.pick(specialPods) : level + random.between(0, 30)
  )
  return measuring(by(random.pick([utilization, average, ofMain])), usages.length - random.between(0, 1), ...usages)
}

interface Normalizing extends Memory {
  readonly now_ms: number
  readonly autoscaler: HorizontalPodAutoscaler
  readonly replicas: number
  readonly recommendation: number
}
const now_ms = 1_000_000
const before = (age_ms: number, replicas: number): Memory["changes"] => [{ at_ms: now_ms - age_ms, replicas }]
const normalizing = (
  spec: object,
  replicas: number,
  recommendation: number,
  memory: Partial<Memory> = {}
): Normalizing => ({
  now_ms,
  autoscaler: autoscalerWith(spec),
  replicas,
  recommendation,
  recommendations: [],
  changes: [],
  ...memory
})

const policies = [
  { type: "Pods", value: 2, periodSeconds: 60 },
  { type: "Percent", value: 35, periodSeconds: 60 }
]
const limited = (selectPolicy: string, stabilizationWindowSeconds = 0): object => {
  const rules = { policies, selectPolicy, stabilizationWindowSeconds }
  return { behavior: { scaleUp: rules, scaleDown: rules } }
}

const chosenNormalizations: Readonly<Record<string, Normalizing>> = {
  "at most doubled": normalizing({}, 3, 10),
  "from 1 to 4": normalizing({}, 1, 10),
  maxReplicas: normalizing({}, 15, 30),
  minReplicas: normalizing({ minReplicas: 3 }, 5, 1),
  "within the default window": normalizing({}, 8, 2, { recommendations: before(299_999, 6) }),
  "after the default window": normalizing({}, 8, 2, { recommendations: before(300_001, 6) }),
  "a window for scaling up": normalizing(limited("Max", 60), 10, 14, { recommendations: before(30_000, 11) }),
  "the larger policy, rounded up": normalizing(limited("Max"), 10, 20),
  "the larger policy, rounded down": normalizing(limited("Max"), 10, 1),
  "the smaller policy": normalizing(limited("Min"), 10, 20),
  disabled: normalizing(limited("Disabled"), 10, 1),
  "a change within the period": normalizing(limited("Min"), 10, 20, { changes: before(59_999, 1) }),
  "a change before the period": normalizing(limited("Min"), 10, 20, { changes: before(60_001, 1) })
}

const anyNormalization = (random: Random): Normalizing =>
  normalizing(
    random.pick([{}, { behavior: {} }, limited("Max", 60), limited("Min")]),
    random.between(4, 12),
    random.between(1, 25),
    {
      recommendations: before(1_000 * random.between(1, 100) + 1, random.between(1, 20)),
      changes: before(1_000 * random.between(1, 100) + 1, random.between(-2, 2))
    }
  )

export const autoscalerRules = (): ReadonlyArray<RuleFile> => [
  ruleFile({
    rule: "autoscaler-recommendation",
    source: "pkg/controller/podautoscaler/replica_calculator.go",
    description:
      "The replicas that a HorizontalPodAutoscaler's metrics call for, as the chart " +
      "horizontal-pod-autoscaler.decision specifies. Input: the `autoscaler`, " +
      "its target's `replicas` and `pods`, the " +
      "`samples` of their usage, which each cover 15 s up to the Unix time " +
      "`wall_ms`, and the controller's time `now`. `values_m` has the other metrics in thousandths, and " +
      "`statusReplicas` is from the target's status. " +
      "Output: the number, or null if the metrics give none.",
    chosen: chosenMeasurements,
    generated: [30, anyMeasurement],
    allowed: ({ autoscaler: { spec }, pods, replicas, samples, ...totals }) =>
      exactly(recommendationOf(viewOf(spec, replicas), metricsOf(spec, pods, samples, millisOf(now), totals)) ?? null)
  }),
  ruleFile({
    rule: "autoscaler-normalization",
    source: "pkg/controller/podautoscaler/horizontal.go (normalizeDesiredReplicas)",
    description:
      "The replicas that a HorizontalPodAutoscaler gives its target, after stabilization windows, policies " +
      "and bounds. Input: the `autoscaler`, the current `replicas`, the `recommendation` of the metrics at `now_ms`, " +
      "the earlier `recommendations`, and the earlier `changes` of the replicas. Output: the number.",
    chosen: chosenNormalizations,
    generated: [30, anyNormalization],
    allowed: (input) =>
      exactly(normalized(viewOf(input.autoscaler.spec, input.replicas), input, input.recommendation, now_ms))
  })
]
