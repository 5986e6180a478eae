/**
 * Lets Helm install, upgrade and roll back a chart, and gives the versions what it sent. `helm template` comes first,
 * because the cluster must have room for the release and the objects that it expects.
 */
import { relative, resolve, sep } from "node:path"
import { isDeepStrictEqual } from "node:util"
import { Effect } from "effect"
import type { HelmCommand } from "#model/events/helm.ts"
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { loadOf } from "#harness/manifests/application/loads.ts"
import { autoscalerOf, rollable, unlessMalformed, valuesAt } from "#harness/manifests/application/objects.ts"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import { type Adaptations, adaptationsOf, assumedDefinitions } from "#harness/manifests/helm/adaptations.ts"
import { DrivenCluster } from "#harness/manifests/helm/driven-cluster.ts"
import { helmSession, type Performed, type RunHelm } from "#harness/manifests/helm/session.ts"
import { renderedText } from "#harness/manifests/helm/stored-release.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import {
  type RenderOptions,
  defaultRelease,
  manifestsOfChart,
  maskSecretSettings,
  settingArguments,
  withoutRandomValues
} from "#harness/manifests/render/helm.ts"
import { isDeployed } from "#harness/objects/tools.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { withPinnedFunctions } from "#harness/manifests/render/pinned-functions.ts"
import type { RandomValues } from "#harness/manifests/render/random-values.ts"
import { besideRelease } from "#harness/run/script/helm.ts"

type Manifests = ReadonlyArray<Manifest>
type Objects = ReadonlyArray<ScriptObject>

/** One version of an application with one chart. */
export interface ChartVersion {
  readonly chart: string
  readonly options: RenderOptions
  /** Those of the chart, as `helm template` renders it, and of the files beside it. */
  readonly manifests: Manifests
  /** `later` has the objects that only an upgrade to the same chart deploys. Throws BadInput. */
  readonly prepare: (manifests: Manifests, later: Manifests) => Prepared
}

export interface HelmSettings {
  readonly random: RandomValues
  readonly timeout_ms: number
  /** Returns a private directory that lasts until Helm has ended. */
  readonly scratch: () => string
}

export interface Deployed {
  /** Its application has Helm's requests, unless the API server refused an object beside the chart. */
  readonly prepared: Prepared
  readonly manifests: Manifests
  /** False if Helm failed before it had rendered and stored the release. */
  readonly isStored: boolean
  /** The upgrade to the next version. */
  readonly upgrade?: { readonly objects: Objects; readonly helm: HelmCommand }
}

/** A version as far as it is known. */
interface Known {
  readonly version: ChartVersion
  readonly manifests: Manifests
  readonly prepared: Prepared
  readonly adaptations: Adaptations
  readonly before: Objects
  /** The objects of its chart. */
  readonly used: Objects
}

type Commands = Partial<Record<"install" | "reapply" | "rollback" | "upgrade", Performed>>

const knownOf = (version: ChartVersion, manifests: Manifests, later: Manifests = []): Known => {
  const prepared = version.prepare(manifests, later)
  const adaptations = adaptationsOf(prepared, manifests)
  const { before } = besideRelease(prepared.application.objects, adaptations.subjects)
  const used = [...manifests, ...later].filter(({ chart }) => chart !== undefined).map(({ object }) => object)
  return { version, manifests, prepared, adaptations, before, used }
}

/** With the objects that Helm rendered for this cluster. A release does not list those of crds/. */
const learned = (
  known: Known,
  first: Performed | undefined,
  again: Performed | undefined,
  random: RandomValues
): Known => {
  const { chart, manifests, options } = known.version
  const renderedIn = (performed: Performed | undefined): Manifests => {
    const rendered = manifestsOfChart(chart, renderedText(performed?.release ?? {}))
    maskSecretSettings(options.set ?? [], rendered)
    return withoutRandomValues(rendered, random)
  }
  if (first?.release === undefined) return known
  const isTemplate = ({ file }: Manifest): boolean => relative(chart, file).split(sep).includes("templates")
  const kept = manifests.filter((manifest) => manifest.chart === undefined || !isTemplate(manifest))
  const own = renderedIn(first)
  const identityOf = ({ object }: Manifest): string => `${object.kind} ${object.metadata.name}`
  const identities = new Set(own.map(identityOf))
  const later = renderedIn(again).filter(
    (manifest) => isDeployed(manifest.object) && !identities.has(identityOf(manifest))
  )
  return knownOf(known.version, [...kept, ...own], later)
}

interface Deployment {
  readonly verb: "install" | "upgrade"
  readonly known: Known
  /** The number of Helm commands before it. */
  readonly command: number
}

const deployment = (
  helm: RunHelm,
  { command, known, verb }: Deployment,
  { scratch }: HelmSettings
): ReturnType<RunHelm> => {
  const { adaptations, version } = known
  const { namespace = "default", release = defaultRelease } = version.options
  const createsNamespace = verb === "install" && adaptations.subjects.includes(`Namespace ${namespace}`)
  const flags = [
    ...settingArguments(version.options.copy ?? version.chart, version.options),
    ...(createsNamespace ? ["--create-namespace"] : [])
  ]
  const chart = withPinnedFunctions(version.options.copy ?? version.chart, { command }, scratch)
  return helm([verb, ...flags, "--", release, resolve(chart)], adaptations)
}

/** A command also deletes the custom objects of the version before, and with them their companions. */
const succeeding = (before: Known, known: Known): Known => {
  const companions = { ...before.adaptations.companions, ...known.adaptations.companions }
  return { ...known, adaptations: { ...known.adaptations, companions } }
}

const assumedFor = (first: Known, next: Known | undefined): Objects => {
  const assumed = assumedDefinitions(first.used, first.before)
  // An upgrade gets no definition that only its own chart has, because Helm must create that.
  return [...assumed, ...(next ? assumedDefinitions(next.used, [...next.before, ...first.used, ...assumed]) : [])]
}

/** The upgrade to the same chart is made under full load, as the disruption that repeats it is. */
const loadsOf = (objects: Objects): ReadonlyArray<Step> =>
  unlessMalformed(
    () =>
      rollable(objects).flatMap((workload) => (autoscalerOf(workload, objects) ? loadOf(workload, objects, 1) : [])),
    []
  )

/** The runs simulate these webhooks when they repeat Helm's requests. */
const webhookServicesOf = ({ before, used }: Known): ReadonlyArray<string> =>
  valuesAt([...before, ...used], "webhooks.clientConfig.service").map(({ value }) => {
    const { name, namespace } = value as ScriptObject["metadata"]
    return `${namespace}/${name}`
  })

const perform = (first: Known, next: Known | undefined, settings: HelmSettings): Effect.Effect<Commands, BadInput> =>
  Effect.gen(function* () {
    const { objects, topology } = first.prepared.application
    const { namespace = "default", release = defaultRelease } = first.version.options
    const assumed = assumedFor(first, next)
    const loads = loadsOf(objects)
    const steps: ReadonlyArray<Step> = [...(next ? [{ type: "apply", objects: next.before } as const] : []), ...loads]
    const home = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }
    const hasHome = first.adaptations.subjects.includes(`Namespace ${namespace}`)
    const existing = [...(hasHome ? [] : [home]), ...first.before, ...assumed]
    const cluster = new DrivenCluster(topology, existing, steps, [first, next ?? first].flatMap(webhookServicesOf))
    if (!cluster.nextStep()) return {}
    const helm = yield* helmSession({ ...settings, cluster, assumed, chart: (next ?? first).version.options })
    const commands: Commands = {}
    const deploy = (verb: Deployment["verb"], known: Known): ReturnType<RunHelm> =>
      deployment(helm, { verb, known, command: Object.keys(commands).length }, settings)
    commands.install = yield* deploy("install", first)
    if (commands.install.release === undefined) return commands
    if (next !== undefined && cluster.nextStep()) {
      commands.upgrade = yield* deploy("upgrade", succeeding(first, next))
      commands.rollback = yield* helm(
        ["rollback", `--namespace=${namespace}`, "--", release, "1"],
        succeeding(next, first).adaptations
      )
    }
    if (loads.every(() => cluster.nextStep())) commands.reapply = yield* deploy("upgrade", first)
    return commands
  }).pipe(Effect.scoped)

/** What the session takes from a version. */
const platformOf = (first: Known, next: Known | undefined): unknown => [
  first.prepared.application.topology.workers,
  assumedFor(first, next),
  ...[first, next].map((known) => known && [known.before, known.adaptations.overlays, known.adaptations.companions])
]

/** With `nextVersion`, Helm also upgrades to that and rolls back. Rejects with BadInput. */
export const deployWithHelm = async (
  version: ChartVersion,
  nextVersion: ChartVersion | undefined,
  settings: HelmSettings
): Promise<Deployed> => {
  let first = knownOf(version, version.manifests)
  let next = nextVersion && knownOf(nextVersion, nextVersion.manifests)
  let commands: Commands = {}
  // On a cluster, a chart may render objects that need more of it. The second session has that.
  for (let sessions = 0; sessions < 2; sessions++) {
    const platform = platformOf(first, next)
    commands = await Effect.runPromise(perform(first, next, settings))
    first = learned(first, commands.install, commands.reapply, settings.random)
    next = next && learned(next, commands.upgrade, undefined, settings.random)
    if (isDeepStrictEqual(platform, platformOf(first, next))) break
  }
  const { install, reapply, rollback, upgrade } = commands
  const { manifests, prepared } = first
  if (install === undefined) return { prepared, manifests, isStored: false }
  const of = ({ command }: Performed, { adaptations }: Known): HelmCommand => ({
    ...command,
    subjects: adaptations.subjects
  })
  const helm = {
    install: of(install, first),
    ...(reapply && { reapply: of(reapply, first) }),
    ...(rollback && { rollback: of(rollback, first) })
  }
  return {
    prepared: { ...prepared, application: { ...prepared.application, helm } },
    manifests,
    isStored: install.release !== undefined,
    ...(upgrade && next && { upgrade: { objects: next.prepared.application.objects, helm: of(upgrade, next) } })
  }
}
