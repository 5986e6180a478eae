/**
 * Compares a forecast with what happens. A generated application runs in the whole simulated cluster, with its
 * kubelets, containers and volumes. A snapshot is taken during a change, and the run goes on with an upgrade. The
 * forecast gets only that snapshot, as a file without Secrets and ControllerRevisions.
 */
import { rmSync } from "node:fs"
import { dirname } from "node:path"
import { Struct } from "effect"
import type { Line } from "#model/events.ts"
import type { Step } from "#model/events/steps.ts"
import { isChange } from "#properties/framework/history.ts"
import { Random } from "#harness/generate/directed/random.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { targetOf } from "#harness/manifests/application/objects.ts"
import { prepare } from "#harness/manifests/application/prepare.ts"
import { runInputFor, withSimpleControlPlane } from "#harness/manifests/application/run-input.ts"
import { disruptionsOf } from "#harness/modes/manifests/forecast/plan.ts"
import { play, type Played } from "#harness/modes/manifests/forecast/play.ts"
import { undecidedSubjects } from "#harness/modes/manifests/forecast/results.ts"
import { parseManifests } from "#harness/manifests/render.ts"
import { loadSnapshot } from "#harness/manifests/snapshot.ts"
import { hostKey, writtenList, zoneKey } from "#harness/dev/exported-clusters.ts"

const placements = (labels: object): ReadonlyArray<object> => {
  const labelSelector = { matchLabels: labels }
  const apart = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: hostKey, labelSelector }] }
  const spread = { maxSkew: 1, topologyKey: zoneKey, whenUnsatisfiable: "DoNotSchedule", labelSelector }
  return [
    {},
    {},
    { affinity: { podAntiAffinity: apart } },
    { topologySpreadConstraints: [spread] },
    { nodeSelector: { [zoneKey]: "zone-a" } }
  ]
}

const budgets = [
  { maxUnavailable: 1 },
  { maxUnavailable: 1 },
  { minAvailable: 1 },
  { minAvailable: "50%" },
  { maxUnavailable: 0 }
]

const workloadOf = (name: string, random: Random): ReadonlyArray<object> => {
  const oneOf = <T>(all: ReadonlyArray<T>): T => all[random.below(all.length)]!
  const labels = { app: name }
  const kind = oneOf(["Deployment", "Deployment", "Deployment", "StatefulSet", "StatefulSet", "DaemonSet", "Pod"])
  const image = oneOf(["fast:1", "fast:1", "fast:1", "fast:1", "slow:1", "slow:1", "missing/app:1"])
  const hasClaim = kind === "StatefulSet" && random.chance(0.7)
  const container = {
    name: "main",
    image,
    resources: { requests: { cpu: kind === "DaemonSet" ? "100m" : oneOf(["100m", "500m", "900m"]) } },
    readinessProbe: { httpGet: { port: 80 } },
    ...(hasClaim && { volumeMounts: [{ name: "data", mountPath: "/data" }] })
  }
  const spec = { containers: [container], ...(kind !== "DaemonSet" && oneOf(placements(labels))) }
  if (kind === "Pod") return [{ apiVersion: "v1", kind, metadata: { name, labels }, spec }]
  const claim = {
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } }
  }
  const selector = { matchLabels: labels }
  const own = {
    selector,
    template: { metadata: { labels }, spec },
    ...(kind !== "DaemonSet" && { replicas: 1 + random.below(3) }),
    ...(hasClaim && { volumeClaimTemplates: [claim] })
  }
  const budget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name },
    spec: { selector, ...oneOf(budgets) }
  }
  const isGuarded = kind !== "DaemonSet" && random.chance(0.6)
  return [{ apiVersion: "apps/v1", kind, metadata: { name }, spec: own }, ...(isGuarded ? [budget] : [])]
}

const compared: ReadonlySet<string> = new Set(["blocked", "no-node", "missing", "lost", "down"])
const harmsOf = ({ harms }: Played): ReadonlyArray<string> =>
  harms.filter(({ kind }) => compared.has(kind)).map(({ kind, subject }) => `${kind} ${subject}`)

const generatedRun = (seed: number): { readonly input: RunInput; readonly surge: number } => {
  const random = new Random(seed, "forecast")
  const objects = ["a", "b", "c", "d"].slice(random.below(2)).flatMap((name) => workloadOf(name, random))
  const manifests = parseManifests(JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }))
  const programs = [
    { image: "fast*", startup: "2s" },
    { image: "slow*", startup: "45s" }
  ]
  const cluster = { zones: 2, nodes: [{ count: 3 + random.below(2), cpu: 2, memory: "16Gi" }], programs }
  const { application } = prepare(manifests, { cluster })
  const topology = Struct.omit(application.topology, ["cloud"])
  const target = application.objects.find(({ kind }) => kind === "Deployment" || kind === "StatefulSet")
  const changes: ReadonlyArray<Step> =
    target === undefined
      ? []
      : [
          { type: "restart", target: targetOf(target) },
          { type: "scale", target: targetOf(target), replicas: 2 },
          { type: "setImage", target: targetOf(target), container: "main", image: "missing/app:2" }
        ]
  const change = changes[random.below(4)] ?? { type: "advance", by_ms: 1 }
  const surge = random.below(2)
  const nodes = topology.workers.map(({ name }) => name)
  const steps: ReadonlyArray<Step> = [
    change,
    { type: "advance", by_ms: [500, 5_000, 30_000, 400_000][random.below(4)]! },
    { type: "settle", untilQuiet: true },
    { type: "replaceNodes", nodes, surge, parallel: 1, force: true }
  ]
  const input = withSimpleControlPlane(runInputFor({ ...application, topology }, steps, seed), {})
  return { input: { ...input, healed_ms: 0 }, surge }
}

/** The snapshot is taken when the third step begins. */
const actualRun = (input: RunInput): { readonly played: Played; readonly file: string } => {
  const stored = new Map<string, object>()
  let file = ""
  const listen = ({ entity, event }: Line): void => {
    if (event.type === "step.began" && entity === "3") file = writtenList([...stored.values()])
    if (event.type === "object.deleted") stored.delete(entity)
    else if (isChange(event) && !["secrets", "controllerrevisions"].includes(event.resource))
      stored.set(entity, event.object)
  }
  const played = runBlocking(play(input, { listen, firstStep: input.script!.steps.length }))
  return { played, file }
}

export interface Comparison {
  /** The harms that happened, as "KIND SUBJECT". */
  readonly actual: ReadonlyArray<string>
  /** Those that happened and that no run of the forecast has. */
  readonly missed: ReadonlyArray<string>
  /** Those that did not happen, and that every run of the forecast has. */
  readonly invented: ReadonlyArray<string>
  /** Those of which the report says that they depend on the order, on the scheduler's choices or on timing. */
  readonly variable: ReadonlyArray<string>
  readonly undecided: ReadonlyArray<string>
}

/**
 * The forecast has the default settings, apart from the number of surge nodes. `record` plays the run on other
 * components than the simulated ones, and returns the input that replays it.
 */
export const compareForecast = async (
  seed: number,
  record?: (input: RunInput) => Promise<RunInput>
): Promise<Comparison> => {
  const { input, surge } = generatedRun(seed)
  const { file, played } = actualRun(record === undefined ? input : await record(input))
  const loaded = (await loadSnapshot([file], { covers: ["pdb,all-namespaces"], isLean: true }))!
  rmSync(dirname(file), { recursive: true })
  const settings = { surge, parallel: 1, orders: 2, seed: 1, faults: undefined, requirements: [] }
  const ran = disruptionsOf(loaded, settings)
    .filter(({ isUpgrade }) => isUpgrade)
    .map((disruption) => ({ disruption, played: runBlocking(play(disruption.input)) }))
  const actual = harmsOf(played)
  const forecasts = ran.map((run) => harmsOf(run.played))
  const risks = ran.flatMap((run) => run.played.harms).filter(({ kind }) => kind === "at-risk")
  const possible = [...new Set([...forecasts.flat(), ...risks.map(({ subject }) => `down ${subject}`)])]
  const certain = possible.filter((harm) => forecasts.every((harms) => harms.includes(harm)))
  return {
    actual,
    missed: actual.filter((harm) => !possible.includes(harm)),
    invented: certain.filter((harm) => !actual.includes(harm)),
    variable: possible.filter((harm) => !certain.includes(harm)),
    undecided: [
      ...[played, ...ran.map((run) => run.played)].flatMap(({ undecided, violations }) => [
        ...undecided,
        ...violations.map(({ message }) => message)
      ]),
      ...[...undecidedSubjects(loaded, ran)].map((entry) => entry.join(": "))
    ]
  }
}
