/**
 * Renders a HelmRelease of Flux. Source: helm-controller 1.6, internal/action/ and internal/postrender/; fluxcd/pkg,
 * chartutil/values.go; source-controller, internal/helm/chart/.
 */
import { createHash } from "node:crypto"
import { existsSync, readdirSync } from "node:fs"
import { join } from "node:path"
import { isRecord } from "#model/objects/record.ts"
import { readText } from "#harness/files/text.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { type Operation, settingsOf, type ToolSettings } from "#harness/objects/marks.ts"
import { type ChartRelease, renderLocalChart, renderRemoteChart } from "#harness/manifests/gitops/chart.ts"
import {
  dataOf,
  fluxDeclared,
  fluxSource,
  localPath,
  namespaceOf,
  withCommonMetadata
} from "#harness/manifests/gitops/flux-sources.ts"
import { patched } from "#harness/manifests/gitops/kustomization.ts"
import {
  type Context,
  type Declared,
  deployedWith,
  listAt,
  type Manifests,
  merged,
  textAt
} from "#harness/manifests/gitops/release.ts"
import { inSource } from "#harness/manifests/gitops/sources.ts"
import { isHook } from "#harness/objects/tools.ts"
import { isChart } from "#harness/manifests/render/helm.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { withSopsStandIns } from "#harness/manifests/render/sops.ts"

const releaseName_max = 53

const releaseNameOf = ({ object }: Manifest): string => {
  const composed = [textAt(object, "spec.targetNamespace") ?? [], object.metadata.name].flat().join("-")
  const name = textAt(object, "spec.releaseName") ?? composed
  if (name.length <= releaseName_max) return name
  return `${name.slice(0, 40)}-${createHash("sha256").update(name).digest("hex").slice(0, 12)}`
}

const valuesIn = (text: string, name: string): object => {
  const value = parseDocuments(text, name, "kubectl")[0]?.value ?? {}
  if (isRecord(value)) return withSopsStandIns(value) as object
  throw new BadInput({ message: `the values in ${name} are encrypted, or no mapping; supply them with another -f` })
}

/** Source: ReplacePathValue and ReplacePathLiteralValue. */
const flagFor = (target: string, text: string, isLiteral: boolean): string => {
  if (isLiteral) return `--set-string=${target}=${text.replace(/[\\,[\]{}]/g, "\\$&")}`
  const isQuoted = /^(["']).*\1$/s.test(text)
  return isQuoted ? `--set-string=${target}=${text.replace(/^["']+|["']+$/g, "")}` : `--set=${target}=${text}`
}

interface Targeted {
  readonly target: string
  readonly flag: string
}

/**
 * Flux merges the inline values before each target path, and again at the end. The second merge undoes the target
 * path, unless that was written into a mapping that only the inline values have. Source: ChartValuesFromReferences.
 */
const valuesOf = (declaration: Manifest, context: Context): Pick<ChartRelease, "flags" | "values"> => {
  const inline = Object(fieldOf(declaration.object, "spec.values"))
  const values: Array<object> = []
  let targeted: ReadonlyArray<Targeted> = []
  for (const reference of listAt(declaration.object, "spec.valuesFrom")) {
    const data = dataOf(reference, declaration, context)
    const key = textAt(reference, "valuesKey") ?? "values.yaml"
    const name = `${key} of the ${textAt(reference, "kind")} ${textAt(reference, "name")}`
    const target = textAt(reference, "targetPath")
    const text = data?.[key]
    if (text === undefined) {
      if (fieldOf(reference, "optional") !== true) context.refuse(`there is no key ${name}; add it`)
      continue
    }
    if (target === undefined) {
      const value = valuesIn(text, name)
      values.push(value)
      targeted = targeted.filter((earlier) => fieldOf(value, earlier.target) === undefined)
      continue
    }
    const parent = target.replace(/\.?[^.]*$/, "")
    const isShared = parent !== "" && !values.some((value) => fieldOf(value, parent) !== undefined)
    values.push(inline)
    if (fieldOf(inline, target) !== undefined && !isShared) continue
    targeted = [...targeted, { target, flag: flagFor(target, text, fieldOf(reference, "literal") === true) }]
  }
  return { values: [...values, inline], flags: targeted.map(({ flag }) => flag) }
}

/** `valuesFiles` replace the chart's values.yaml. Source: builder_local.go, OverwriteChartDefaultValues. */
const defaultsOf = (spec: unknown, readInSource?: (path: string) => string | undefined): ChartRelease["defaults"] => {
  const files = listAt(spec, "valuesFiles").map(String)
  if (files.length === 0) return undefined
  return (readInChart) =>
    files.reduce<object>((values, file) => {
      const text = (readInSource ?? readInChart)(file)
      if (text !== undefined) return merged(values, valuesIn(text, file))
      if (fieldOf(spec, "ignoreMissingValuesFiles") === true) return values
      throw new BadInput({ message: `Flux fails, because there is no ${file}; correct valuesFiles` })
    }, {})
}

const renderedChart = (declaration: Manifest, given: ChartRelease, context: Context): Manifests => {
  const reference = fieldOf(declaration.object, "spec.chartRef")
  const referred = reference === undefined ? undefined : fluxSource(reference, declaration, context)
  if (referred?.kind === "OCIRepository") {
    const digest = textAt(referred.spec, "ref.digest")
    const version = textAt(referred.spec, "ref.semver") ?? textAt(referred.spec, "ref.tag")
    return renderRemoteChart({ ...referred, chart: "", version, digest }, given, declaration, context)
  }
  if (referred?.kind === "ExternalArtifact") {
    const { path } = localPath(reference, ".", declaration, context)
    // An artifact may hold the chart's folder instead of its files.
    const chart = [path, ...readdirSync(path).map((name) => join(path, name))].find(isChart)
    return renderLocalChart(chart ?? path, given, context)
  }
  const spec = referred === undefined ? fieldOf(declaration.object, "spec.chart.spec") : referred.spec
  const chart = textAt(spec, "chart")
  if (chart === undefined)
    throw new BadInput({ message: "the input lacks its chart's source; supply it with another -f" })
  const sourceRef = { namespace: textAt(reference, "namespace"), ...Object(fieldOf(spec, "sourceRef")) }
  const source = fluxSource(sourceRef, declaration, context)
  if (source.kind === "HelmRepository") {
    const remote = { ...source, chart, version: textAt(spec, "version") }
    return renderRemoteChart(remote, { ...given, defaults: defaultsOf(spec) }, declaration, context)
  }
  const { isIgnored, path, root } = localPath(sourceRef, chart, declaration, context)
  const read = (file: string): string | undefined => {
    context.claim(inSource(root, file))
    return existsSync(inSource(root, file)) ? readText(inSource(root, file)) : undefined
  }
  const manifests = renderLocalChart(path, { ...given, defaults: defaultsOf(spec, read) }, context)
  const ignored = manifests.find(({ file }) => isIgnored(file))?.file
  if (ignored !== undefined) context.refuse(`its source ignores ${ignored}; correct .sourceignore or spec.ignore`)
  return manifests
}

/** Flux's post-renderers are kustomize's patches, which run no command. They do not see the definitions of crds/. */
const postRendered = (all: Manifests, declaration: Manifest, context: Context): Manifests => {
  const seesHooks = textAt(declaration.object, "spec.postRenderStrategy") !== "nohooks"
  const isSeen = ({ object }: Manifest): boolean => settingsOf(object) === undefined && (seesHooks || !isHook(object))
  let seen: Manifests = all.filter(isSeen)
  for (const renderer of seen.length === 0 ? [] : listAt(declaration.object, "spec.postRenderers")) {
    const patches = [
      ...listAt(renderer, "kustomize.patches"),
      ...listAt(renderer, "kustomize.patchesStrategicMerge").map((patch) => ({ patch: JSON.stringify(patch) })),
      ...listAt(renderer, "kustomize.patchesJson6902").map((item) => ({
        ...Object(item),
        patch: JSON.stringify(fieldOf(item, "patch"))
      }))
    ]
    seen = patched(seen, { images: listAt(renderer, "kustomize.images"), patches }, context)
  }
  return [...all.filter((one) => !isSeen(one)), ...seen.map((one) => withCommonMetadata(one, declaration))]
}

const settingsFor = ({ object }: Manifest, spec: unknown): ToolSettings => {
  const operations: ReadonlyArray<Operation> = ["install", "upgrade"]
  const isSet = (operation: Operation, key: string): boolean => fieldOf(spec, `${operation}.${key}`) === true
  const waits = (operation: Operation): boolean =>
    !isSet(operation, "disableWait") && !(object.kind === "Job" && isSet(operation, "disableWaitForJobs"))
  const upgrade = textAt(spec, "upgrade.serverSideApply") ?? "auto"
  const isOnServer = upgrade === "auto" ? fieldOf(spec, "install.serverSideApply") !== false : upgrade === "enabled"
  const onClient = isSet("upgrade", "force") ? "replace" : undefined
  return {
    tool: "Helm",
    method: isOnServer ? "server-side" : onClient,
    waitsIn: operations.filter(waits),
    skipsHooksIn: operations.filter((operation) => isSet(operation, "disableHooks"))
  }
}

const render = (declaration: Manifest, namespace: string, context: Context): Manifests => {
  const { spec } = declaration.object
  const { flags = [], values } = valuesOf(declaration, context)
  const skipsSchema = fieldOf(spec, "install.disableSchemaValidation") === true
  const upgradesDefinitions = textAt(spec, "upgrade.crds") === "CreateReplace"
  const given: ChartRelease = {
    release: releaseNameOf(declaration),
    namespace,
    values,
    flags: [...flags, ...(skipsSchema ? ["--skip-schema-validation"] : [])],
    skipsDefinitions: fieldOf(spec, "install.crds") === "Skip" || fieldOf(spec, "install.skipCRDs") === true,
    definitionSettings: { tool: "Helm", method: upgradesDefinitions ? "server-side" : "if-absent" }
  }
  const manifests = postRendered(renderedChart(declaration, given, context), declaration, context)
  return deployedWith(manifests, (manifest) => settingsFor(manifest, spec))
}

export const fluxHelmRelease = (declaration: Manifest): Declared => {
  const namespace = textAt(declaration.object, "spec.targetNamespace") ?? namespaceOf(declaration)
  return {
    ...fluxDeclared(declaration),
    namespace,
    createsNamespace: fieldOf(declaration.object, "spec.install.createNamespace") === true,
    render: (context) => render(declaration, namespace, context)
  }
}
