/** Crosses each moment of a pod's life with each action that can hit the pod then. */
import type { Random } from "#harness/generate/directed/random.ts"
import type { Steps } from "#harness/search/recipes/actions.ts"
import {
  batch,
  type Fields,
  type Fragment,
  object,
  rolling,
  scalable,
  taintKey,
  web,
  webLabels,
  type WorkloadKind
} from "#harness/search/recipes/feature.ts"
import { appliesTo } from "#harness/search/recipes/generator.ts"
import { features } from "#harness/search/recipes/interests.ts"
import type { Recipe } from "#harness/search/recipes/recipe.ts"

interface Moment extends Partial<Pick<Recipe, "preparation" | "start">> {
  readonly fragment?: Fragment
  /** What the user does to bring the pod into this moment. */
  readonly steps?: Steps
  readonly kinds?: ReadonlyArray<WorkloadKind>
}

interface Action {
  readonly steps: (kind: WorkloadKind) => Steps
  readonly kinds?: ReadonlyArray<WorkloadKind>
  /** How long the run goes on afterwards (default: 40 s). */
  readonly lasts?: string
}

const node = "node-a1"
const pod = `pod/${web}*`
const workload = (kind: WorkloadKind): string => `${kind.toLowerCase()}/${web}`
const inject = (type: string, fields: Fields): Fields => ({ inject: { type, ...fields } })
const patch = (target: string, changes: Fields): Fields => ({ patch: { target, patch: changes } })
const program = (settings: Readonly<Record<string, string>>): Fragment => ({
  podMetadata: {
    annotations: Object.fromEntries(Object.entries(settings).map(([name, value]) => [`plimsoll/${name}`, value]))
  }
})
const probe = { httpGet: { port: 8080 }, periodSeconds: 3 }
const sleep = (seconds: number): Fields => ({ sleep: { seconds } })
const deletion: Steps = [{ delete: pod }, { advance: "5s" }]
const ending: ReadonlyArray<WorkloadKind> = ["Pod", "Job"]

const moments: Readonly<Record<string, Moment>> = {
  unscheduled: { fragment: { container: { resources: { requests: { cpu: "8" } } } }, start: "5s" },
  mounting: {
    fragment: {
      pod: { volumes: [{ name: "settings", configMap: { name: "absent" } }] },
      container: { volumeMounts: [{ name: "settings", mountPath: "/settings" }] }
    },
    start: "5s"
  },
  pulling: { preparation: [inject("registry.fail", { stalls: true, for: "25s" })], start: "8s" },
  "pulling-for-minutes": { preparation: [inject("registry.fail", { stalls: true, for: "130s" })], start: "110s" },
  "without-image": { fragment: { container: { image: "missing/web:1" } }, start: "8s" },
  initializing: {
    fragment: { pod: { initContainers: [{ name: "init", image: "init:1" }] }, ...program({ "run-time.init": "25s" }) }
  },
  "in-post-start": { fragment: { container: { lifecycle: { postStart: sleep(25) } } } },
  starting: {
    fragment: { ...program({ startup: "25s" }), container: { startupProbe: { ...probe, failureThreshold: 20 } } }
  },
  unready: { fragment: { ...program({ startup: "25s" }), container: { readinessProbe: probe } } },
  ready: { fragment: { container: { readinessProbe: probe } }, start: "25s" },
  "backing-off": { fragment: { ...program({ "exit-code.main": "1", "run-time.main": "2s" }) }, start: "25s" },
  "in-pre-stop": { fragment: { container: { lifecycle: { preStop: sleep(20) } } }, start: "20s", steps: deletion },
  terminating: {
    fragment: { ...program({ "shutdown.main": "20s" }), container: { readinessProbe: probe } },
    start: "25s",
    steps: deletion
  },
  succeeded: { fragment: { pod: { restartPolicy: "Never" }, ...program({ "run-time": "2s" }) }, kinds: ending },
  failed: { fragment: { pod: { restartPolicy: "Never" }, ...program({ "exit-code": "1" }) }, kinds: ending }
}

const restart = (process: string): Action => ({
  steps: () => [inject("process.crash", { process, restart_ms: 3_000 })]
})

const actions: Readonly<Record<string, Action>> = {
  delete: { steps: () => [{ delete: pod }] },
  "force-delete": { steps: () => [{ delete: { target: pod, force: true } }] },
  "delete-owner": { steps: (kind) => [{ delete: workload(kind) }], kinds: [...rolling, "Job"] },
  drain: { steps: () => [{ drain: { node, keepCordoned: true, timeout: "35s" } }], lasts: "10s" },
  taint: { steps: () => [patch(`node/${node}`, { spec: { taints: [{ key: taintKey, effect: "NoExecute" }] } })] },
  pressure: { steps: () => [inject("machine.pressure", { machine: node, resource: "memory", for: "15s" })] },
  "edit-image": { steps: () => [patch(pod, { spec: { containers: [{ name: "main", image: "web:2" }] } })] },
  "roll-out": {
    steps: (kind) => [{ setImage: { target: workload(kind), container: "main", image: "web:2" } }],
    kinds: rolling
  },
  scale: { steps: (kind) => [{ scale: { target: workload(kind), replicas: 0 } }], kinds: scalable },
  deadline: { steps: () => [patch(pod, { spec: { activeDeadlineSeconds: 1 } })] },
  "kill-containers": { steps: () => [inject("containers.kill", { machine: node })] },
  "restart-kubelet": restart(`kubelet/${node}`),
  "restart-runtime": restart(`container-runtime/${node}`),
  "restart-controllers": restart("controller-manager/0"),
  partition: { steps: () => [{ partition: { node, for: "65s" } }], lasts: "90s" },
  "lose-node": { steps: () => [{ loseNode: { node, for: "5s" } }], lasts: "130s" }
}

const ports = [
  { name: "http", port: 80, targetPort: 8080 },
  { name: "https", port: 443, targetPort: 8443 },
  { name: "metrics", port: 9090 }
]
const companion = { name: "logs", image: "logs:1" }
const slowCompanion = program({ "shutdown.logs": "15s", "ports.logs": "9000", "run-time.logs": "forever" })

/** A recipe has each of these with its probability. */
const surroundings: ReadonlyArray<readonly [name: string, fragments: ReadonlyArray<Fragment>, share: number]> = [
  ["service", [{ objects: [object("v1", "Service", web, { spec: { selector: webLabels, ports } })] }], 0.5],
  [
    "companion",
    [
      { pod: { containers: [companion] }, ...slowCompanion },
      { pod: { initContainers: [{ ...companion, restartPolicy: "Always" }] }, ...slowCompanion }
    ],
    0.6
  ]
]
const furtherFeatures = ["budget", "claim", "requests", "podFinalizer", "emptyDir", "readinessGate"]
const furtherShare = 0.12
const usualKinds: ReadonlyArray<WorkloadKind> = ["Pod", "Pod", "Deployment", "StatefulSet", "DaemonSet", "Job"]

const recipeOf = (moment: Moment, action: Action, kind: WorkloadKind, random: Random): Recipe => {
  const around = surroundings.flatMap(([name, fragments, share]) =>
    random.chance(share) ? [[name, random.pick(fragments)]] : []
  )
  const further = furtherFeatures
    .filter((name) => appliesTo(features[name]!, kind) && random.chance(furtherShare))
    .map((name) => [name, random.sample(features[name]!.values(kind))])
  const size = scalable.includes(kind) ? { spec: { replicas: 1 } } : {}
  const lifetime = batch.includes(kind) ? program({ "run-time.main": "45s" }) : {}
  const steps = [...(moment.steps ?? []), ...action.steps(kind), { advance: action.lasts ?? "40s" }]
  return {
    seed: 1 + random.below(1_000),
    nodes: 1,
    zones: 1,
    kind,
    features: {
      ...Object.fromEntries([...further, ...around]),
      size,
      ...(moment.kinds === undefined && { lifetime }),
      moment: moment.fragment ?? {}
    },
    ...(moment.preparation && { preparation: moment.preparation }),
    start: moment.start ?? "15s",
    happenings: [{ type: "action", name: "action", steps }]
  }
}

/** One recipe for each pair that some kind of workload can have, by names such as "delete-while-pulling". */
export const crossedRecipes = (random: Random): ReadonlyArray<readonly [name: string, Recipe]> =>
  Object.entries(moments).flatMap(([when, moment]) =>
    Object.entries(actions).flatMap(([what, action]) => {
      const kinds = usualKinds.filter((kind) => [moment, action].every((one) => one.kinds?.includes(kind) ?? true))
      if (kinds.length === 0) return []
      return [[`${what}-while-${when}`, recipeOf(moment, action, random.pick(kinds), random)] as const]
    })
  )
