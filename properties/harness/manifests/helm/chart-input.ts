/** Reads an input in which one chart is left to Helm. */
import { join } from "node:path"
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import { checkUnknownKind } from "#harness/manifests/application/kinds.ts"
import { placed, type Prepared, type PrepareOptions } from "#harness/manifests/application/prepare.ts"
import type { ChartVersion, Deployed, HelmSettings } from "#harness/manifests/helm/deploy.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type ChartOptions, defaultRelease, renderChart, type RenderOptions } from "#harness/manifests/render/helm.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { allowedBy } from "#harness/manifests/render/allowed.ts"
import { withDependencies } from "#harness/manifests/render/dependencies.ts"

type Manifests = ReadonlyArray<Manifest>

/** A chart may render differently on a cluster. So what is wrong with `helm template` counts only if Helm fails too. */
export class ChartRenderer {
  readonly charts: Array<string> = []
  /** The first BadInput of each chart. */
  readonly #problems = new Map<string, BadInput>()
  readonly #options: ChartOptions
  readonly #settings: Pick<HelmSettings, "random" | "scratch">
  /** The last chart, or its copy with the dependencies that it lacks. */
  copy: string | undefined

  constructor(options: ChartOptions, settings: Pick<HelmSettings, "random" | "scratch">) {
    this.#options = options
    this.#settings = settings
  }

  readonly render = (chart: string): Manifests => {
    this.charts.push(chart)
    const { random, scratch } = this.#settings
    const copy = withDependencies(chart, allowedBy(this.#options.allow), scratch)
    this.copy = copy
    const manifests = this.#tolerating(() => renderChart(chart, { ...this.#options, copy }, random)) ?? []
    const definitions = manifests.map(({ object }) => object).filter(isDefinition)
    const isServed = (manifest: Manifest): boolean => {
      const { apiVersion, kind } = manifest.object
      if (locate(apiVersion, kind, definitions) === undefined) checkUnknownKind(manifest, definitions)
      return true
    }
    return manifests.filter((manifest) => this.#tolerating(() => isServed(manifest)))
  }

  /** Throws the first BadInput that a rendering met. */
  refuseProblem(counts: (chart: string) => boolean = () => true): void {
    for (const [chart, problem] of this.#problems) if (counts(chart)) throw problem
  }

  #tolerating<A>(work: () => A): A | undefined {
    try {
      return work()
    } catch (error) {
      if (!(error instanceof BadInput)) throw error
      const chart = this.charts.at(-1)!
      if (!this.#problems.has(chart)) this.#problems.set(chart, error)
      return undefined
    }
  }
}

export const chartVersion = (
  chart: string,
  options: RenderOptions,
  manifests: Manifests,
  preparing: (manifests: Manifests, options: Pick<PrepareOptions, "later">) => Prepared
): ChartVersion => ({
  chart,
  options,
  manifests,
  prepare: (given, upgraded) => {
    const { namespace = "default", release = defaultRelease } = options
    const later = upgraded.map((manifest) => {
      const isNamespaced = locate(manifest.object.apiVersion, manifest.object.kind)?.namespaced ?? true
      return { ...manifest, object: placed(manifest.object, isNamespaced, namespace) }
    })
    const prepared = preparing(given, { later: later.map(({ object }) => object) })
    // A failure of Helm that names no object is located at the chart.
    const object = { apiVersion: "helm.sh/v3", kind: "Release", metadata: { name: release, namespace } }
    const own = { object, chart, file: join(chart, "Chart.yaml"), line: 1, lineOf: () => 1 }
    const added = [...later, own].map((manifest) => [subjectOf(manifest.object), manifest] as const)
    return { ...prepared, sources: new Map([...added, ...prepared.sources]) }
  }
})

/** Rejects with BadInput. */
export const installed = async (
  version: ChartVersion,
  next: ChartVersion | undefined,
  renderer: ChartRenderer,
  settings: HelmSettings
): Promise<Deployed> => {
  // It needs the whole simulator, which a mistake in other input should not wait for.
  const { deployWithHelm } = await import("#harness/manifests/helm/deploy.ts")
  const deployed = await deployWithHelm(version, next, settings).catch((error: unknown) => {
    if (error instanceof BadInput) renderer.refuseProblem()
    throw error
  })
  if (!deployed.isStored) renderer.refuseProblem()
  return deployed
}
