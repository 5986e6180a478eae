/** Renders the chart of a release with the release's values. */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { basename, join, posix } from "node:path"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { readText } from "#harness/files/text.ts"
import { type ToolSettings, withSettings } from "#harness/objects/marks.ts"
import { type Context, inNamespace, listAt, type Manifests, textAt } from "#harness/manifests/gitops/release.ts"
import { inSource, mappedChart, shownUrl, type Source, unmapped } from "#harness/manifests/gitops/sources.ts"
import { allowedBy } from "#harness/manifests/render/allowed.ts"
import { filesInArchive, rewrittenArchive } from "#harness/manifests/render/chart-archive.ts"
import { copyChart, pullChart, withDependencies } from "#harness/manifests/render/dependencies.ts"
import { isChart, renderChart } from "#harness/manifests/render/helm.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { withScratch } from "#harness/manifests/render/renderer.ts"
import { offlineFlags, uncheckedSchemaText } from "#harness/manifests/render/remote-schema.ts"

export interface ChartRelease {
  readonly release: string
  readonly namespace: string
  /** Paths of files and inline values. A later entry wins. */
  readonly values: ReadonlyArray<string | object>
  /** Flags of `helm template`, such as --set-string. */
  readonly flags?: ReadonlyArray<string>
  readonly skipsDefinitions?: boolean
  readonly kubeVersion?: string | undefined
  /** The settings of the definitions in crds/, which Helm treats apart. */
  readonly definitionSettings?: ToolSettings | undefined
  /** Returns the values that replace the chart's values.yaml. `read` gives the text of one of the chart's files. */
  readonly defaults?: ((read: (path: string) => string | undefined) => object) | undefined
}

export interface RemoteChart extends Source {
  /** Empty if the URL names the chart. */
  readonly chart: string
  readonly version: string | undefined
  /** That of an OCI artifact. It wins over the version. */
  readonly digest?: string | undefined
}

/** Charts ask the cluster for the kinds of other projects. Those that the repository defines or uses are served. */
const servedVersions = ({ known }: Context): ReadonlyArray<string> => {
  const kinds = known().flatMap(({ object }) => {
    if (!isDefinition(object)) return `${object.apiVersion}/${object.kind}`
    const [group, kind] = ["spec.group", "spec.names.kind"].map((path) => textAt(object, path))
    return listAt(object, "spec.versions").map((version) => `${group}/${textAt(version, "name")}/${kind}`)
  })
  const custom = [...new Set(kinds)].filter((kind) => /^[\w-]+\.[\w.-]+\/\w+\/\w+$/.test(kind))
  return [...new Set(custom.flatMap((kind) => [kind, kind.replace(/\/\w+$/, "")]))]
}

/** A copy of the chart below `scratch` with other default values. */
const withDefaults = (chart: string, defaults: NonNullable<ChartRelease["defaults"]>, scratch: string): string => {
  const copy = join(scratch, basename(chart).endsWith(".tgz") ? "chart.tgz" : "chart")
  if (!copy.endsWith(".tgz")) {
    const read = (path: string): string | undefined =>
      existsSync(inSource(chart, path)) ? readText(inSource(chart, path)) : undefined
    copyChart(chart, copy)
    writeFileSync(join(copy, "values.yaml"), JSON.stringify(defaults(read)))
    return copy
  }
  const archive = readFileSync(chart)
  const inChart = (path: string): string => path.replace(/^\/?[^/]+/, "")
  const files = new Map(filesInArchive(archive).map(({ content, path }) => [inChart(path), content]))
  const values = Buffer.from(JSON.stringify(defaults((path) => files.get(posix.join("/", path))?.toString())))
  writeFileSync(
    copy,
    rewrittenArchive(archive, (path) => (inChart(path) === "/values.yaml" ? values : undefined)) ?? archive
  )
  return copy
}

/** Throws BadInput. */
export const renderLocalChart = (chart: string, given: ChartRelease, context: Context): Manifests =>
  withScratch((scratch) => {
    const { defaults, definitionSettings, kubeVersion, namespace, release } = given
    if (!isChart(chart)) throw new BadInput({ message: `${chart} is no Helm chart` })
    context.claim(chart)
    const values = given.values.map((entry, index) => {
      if (typeof entry === "string") {
        context.claim(entry)
        return entry
      }
      const file = join(scratch, `values-${index}.json`)
      writeFileSync(file, JSON.stringify(entry))
      return file
    })
    const served = servedVersions(context)
    const flags = [
      ...(given.skipsDefinitions === true ? [] : ["--include-crds"]),
      ...(served.length === 0 ? [] : [`--api-versions=${served.join()}`]),
      ...(given.flags ?? [])
    ]
    const complete = withDependencies(chart, context.allowed ?? allowedBy(), () => scratch)
    const copy = defaults === undefined ? complete : withDefaults(complete, defaults, scratch)
    const offline = context.allowed?.downloads === true ? [] : offlineFlags(copy)
    if (offline.length > 0) context.doubt(uncheckedSchemaText(release))
    flags.push(...offline)
    const { kubernetes } = context
    const manifests = renderChart(chart, { release, namespace, values, flags, copy, kubeVersion, kubernetes })
    return inNamespace(manifests, namespace).map((manifest) => {
      const isOfFolder = /(?<!templates)[\\/]crds[\\/]/.test(manifest.file) && isDefinition(manifest.object)
      if (definitionSettings === undefined || !isOfFolder) return manifest
      return { ...manifest, object: withSettings(manifest.object, definitionSettings) }
    })
  })

/** The objects of a downloaded chart are located at the release's declaration. Throws BadInput. */
export const renderRemoteChart = (
  remote: RemoteChart,
  given: ChartRelease,
  declaration: Manifest,
  context: Context
): Manifests => {
  const { chart, digest, url, version } = remote
  const name = chart || (url?.split("/").at(-1) ?? "")
  for (const entry of given.values) if (typeof entry === "string") context.claim(entry)
  const mapped = mappedChart(remote, name, version, context)
  if (mapped !== undefined && existsSync(mapped)) return renderLocalChart(mapped, given, context)
  if (url === undefined) throw unmapped(`the chart ${name}`, remote)
  if (context.allowed?.downloads !== true) throw unmapped(`the chart ${name}`, remote, ", or use --allow downloads")
  return withScratch((scratch) => {
    const wanted = digest ? { repository: `${url}@${digest}` } : { repository: url, ...(version && { version }) }
    const archive = pullChart({ name: chart, ...wanted }, scratch)
    const { file, line } = declaration
    const located = { file, line, lineOf: () => line, chart: shownUrl(url) }
    return renderLocalChart(archive, given, { ...context, claim: () => {} }).map(({ object }) => ({
      object,
      ...located
    }))
  })
}
