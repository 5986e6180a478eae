/** Renders an Application of Argo CD. Source: Argo CD, reposerver/repository/repository.go. */
import { existsSync } from "node:fs"
import { basename, isAbsolute, join } from "node:path"
import { globSync } from "tinyglobby"
import { mergePatch } from "#impl/api-server/merge-patch.ts"
import { isRecord } from "#model/objects/record.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { readDocuments } from "#harness/files/decode.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { readText } from "#harness/files/text.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { annotationsOf } from "#harness/objects/marks.ts"
import { editedByArgo } from "#harness/manifests/gitops/argo-kustomize.ts"
import { managedNamespace, synced, syncOptionsOf } from "#harness/manifests/gitops/argo-sync.ts"
import { expansionFor, ownServer } from "#harness/manifests/gitops/argo-variables.ts"
import { type ChartRelease, renderLocalChart, renderRemoteChart } from "#harness/manifests/gitops/chart.ts"
import { fieldsByKind } from "#harness/manifests/gitops/fields.ts"
import { jsonnetManifests } from "#harness/manifests/gitops/jsonnet.ts"
import { built } from "#harness/manifests/gitops/kustomization.ts"
import {
  type Context,
  type Declared,
  inNamespace,
  listAt,
  type Manifests,
  textAt
} from "#harness/manifests/gitops/release.ts"
import { gitRoot } from "#harness/manifests/gitops/git-root.ts"
import { inSource } from "#harness/manifests/gitops/sources.ts"
import { checkFields, checkSyncOptions } from "#harness/manifests/gitops/unknown-fields.ts"
import { manifestsIfAny } from "#harness/manifests/render/directory.ts"
import { isChart } from "#harness/manifests/render/helm.ts"
import { kustomizationIn } from "#harness/manifests/render/kustomize-needs.ts"
import { forApply, type Manifest } from "#harness/manifests/render/manifest.ts"
import { ownOutputBelow } from "#harness/files/own-output.ts"

interface Place {
  readonly root: string
  /** Relative to the root. */
  readonly path: string
}

/** One source of an Application. */
interface Rendering {
  readonly source: unknown
  /** Absent for a chart from a Helm repository, whose own files are not known. */
  readonly place: Place | undefined
  readonly declaration: Manifest
  readonly context: Context
}

const sourcesOf = ({ object }: Manifest): ReadonlyArray<unknown> =>
  ["spec.sourceHydrator.drySource", "spec.sources", "spec.source"]
    .map((path) => listAt(object, path))
    .find(({ length }) => length > 0) ?? []

const rootOf = (source: unknown, path: string, declaration: Manifest, context: Context): string =>
  gitRoot({ url: textAt(source, "repoURL"), revision: textAt(source, "targetRevision") }, path, declaration, context)

/** The local path of a file of values, which may be a pattern. Throws BadInput. */
const helmFile = (entry: string, { context, declaration, place, source }: Rendering): string => {
  const [, reference, rest = ""] = /^\$([^/]+)(.*)$/s.exec(entry) ?? []
  const other = sourcesOf(declaration).find((candidate) => reference && textAt(candidate, "ref") === reference)
  const file = expansionFor(source, declaration)(other === undefined ? entry : rest)
  if (other !== undefined) {
    const start = file.replace(/^(\/[^/*?[]*).*$/, "$1")
    return inSource(rootOf(other, start, declaration, context), file)
  }
  if (place !== undefined && !file.includes("://")) {
    return inSource(place.root, file.startsWith("/") ? file : join(place.path, file))
  }
  throw new BadInput({ message: `its file ${file} is remote; copy it to the repository, and name it through a ref` })
}

/** Source: getResolvedValueFiles. */
const valueFiles = (rendering: Rendering): ReadonlyArray<string> => {
  const { place, source } = rendering
  const mayLack = fieldOf(source, "helm.ignoreMissingValueFiles") === true
  const paths = listAt(source, "helm.valueFiles")
    .filter((entry) => place !== undefined || entry !== "values.yaml")
    .map((entry) => helmFile(String(entry), rendering))
  const files = paths.flatMap((path) => {
    if (!/[*?[]/.test(path)) return mayLack && !existsSync(path) ? [] : [path]
    const found = globSync(path, { absolute: isAbsolute(path) }).toSorted()
    return found.length === 0 && !mayLack ? [path] : found.filter((file) => !paths.includes(file))
  })
  return [...new Set(files)]
}

const helmFlags = (rendering: Rendering): ReadonlyArray<string> => {
  const { context, declaration, source } = rendering
  const parameters = listAt(source, "helm.parameters").map((parameter) => {
    const flag = fieldOf(parameter, "forceString") === true ? "--set-string" : "--set"
    const value = expansionFor(source, declaration)(textAt(parameter, "value"))
    return `${flag}=${textAt(parameter, "name")}=${/^\{.*\}$/.test(value) ? value : value.replace(/(?<!\\),/g, "\\,")}`
  })
  const files = listAt(source, "helm.fileParameters").map((parameter) => {
    const file = helmFile(textAt(parameter, "path") ?? "", rendering)
    context.claim(file)
    return `--set-file=${textAt(parameter, "name")}=${file}`
  })
  return [
    ...parameters,
    ...files,
    ...listAt(source, "helm.apiVersions").map((version) => `--api-versions=${String(version)}`),
    ...(fieldOf(source, "helm.skipSchemaValidation") === true ? ["--skip-schema-validation"] : [])
  ]
}

const chartRelease = (rendering: Rendering): ChartRelease => {
  const { declaration, source } = rendering
  const { object } = declaration
  const text = textAt(source, "helm.values")
  const inline =
    fieldOf(source, "helm.valuesObject") ?? (text && parseDocuments(text, "helm.values", "kubectl")[0]?.value)
  return {
    release: textAt(source, "helm.releaseName") ?? object.metadata.name,
    namespace: textAt(source, "helm.namespace") ?? textAt(object, "spec.destination.namespace") ?? "default",
    values: [...valueFiles(rendering), Object(inline)],
    flags: helmFlags(rendering),
    kubeVersion: textAt(source, "helm.kubeVersion"),
    skipsDefinitions: fieldOf(source, "helm.skipCrds") === true
  }
}

const directoryManifests = ({ context, declaration, source }: Rendering, { path, root }: Place): Manifests => {
  const directory = inSource(root, path)
  const find = (pattern: string): ReadonlyArray<string> =>
    globSync(pattern, { cwd: directory, expandDirectories: false })
  // In Argo CD's patterns, an asterisk matches a slash too.
  const matching = (pattern: string): ReadonlyArray<string> =>
    [pattern, `**/${pattern}`, pattern.replaceAll("/*", "/**/*")].flatMap(find)
  const [include, exclude] = ["include", "exclude"].map((key) => textAt(source, `directory.${key}`))
  const included = include === undefined ? undefined : matching(include)
  const excluded = exclude === undefined ? [] : matching(exclude)
  const isOutput = ownOutputBelow(directory)
  const files = find(`${fieldOf(source, "directory.recurse") === true ? "**/" : ""}*.{yaml,yml,json,jsonnet}`)
    .filter((file) => (included?.includes(file) ?? true) && !excluded.includes(file))
    .toSorted()
    .map((file) => join(directory, file))
    .filter((file) => !isOutput(file))
  files.forEach(context.claim)
  const jsonnet = {
    settings: fieldOf(source, "directory.jsonnet"),
    directory,
    root,
    expand: expansionFor(source, declaration)
  }
  return files.flatMap((file) => {
    if (file.endsWith(".jsonnet")) return jsonnetManifests(file, jsonnet, context)
    return readText(file).includes("+argocd:skip-file-rendering") ? [] : (manifestsIfAny(file) ?? [])
  })
}

/** The files in the source's directory change all of it but its address. Source: mergeSourceParameters. */
const withOverrides = (source: unknown, directory: string, { object }: Manifest, context: Context): unknown =>
  [".argocd-source.yaml", `.argocd-source-${object.metadata.name}.yaml`]
    .map((name) => join(directory, name))
    .filter(existsSync)
    .reduce((earlier, file) => {
      const patch = readDocuments(file)[0]?.value ?? {}
      context.claim(file)
      checkFields({ source: patch }, fieldsByKind["Application"]!, `${basename(file)}'s `, context)
      return mergePatch(earlier, patch)
    }, source)

const isEmpty = (value: unknown): boolean =>
  typeof value === "object" && value !== null ? Object.values(value).every(isEmpty) : !value

/** A source with the options of a tool is rendered by that tool. Source: GetAppSourceType, NormalizeSource. */
const toolFor = (source: unknown, directory: string): string => {
  const [named, second] = ["plugin", "helm", "kustomize", "directory"].filter((key) =>
    key === "plugin" ? isRecord(fieldOf(source, key)) : !isEmpty(fieldOf(source, key))
  )
  if (second !== undefined) throw new BadInput({ message: `Argo CD fails on both ${named} and ${second}; remove one` })
  if (named !== undefined) return named
  if (isChart(directory)) return "helm"
  return kustomizationIn(directory) === undefined ? "directory" : "kustomize"
}

const renderSource = (given: unknown, declaration: Manifest, context: Context): Manifests => {
  const [url, chart, path] = ["repoURL", "chart", "path"].map((key) => textAt(given, key))
  if (chart !== undefined || url?.startsWith("oci://")) {
    const version = textAt(given, "targetRevision")
    const remote = { url: url?.includes("://") ? url : `oci://${url}`, chart: chart ?? "", version }
    const release = chartRelease({ source: given, place: undefined, declaration, context })
    return renderRemoteChart(remote, release, declaration, context)
  }
  if (path === undefined && fieldOf(given, "ref") !== undefined) return []
  const place = { root: rootOf(given, path ?? ".", declaration, context), path: path ?? "." }
  const directory = inSource(place.root, place.path)
  const source = withOverrides(given, directory, declaration, context)
  const rendering = { source, place, declaration, context }
  switch (toolFor(source, directory)) {
    case "helm":
      return renderLocalChart(directory, chartRelease(rendering), context)
    case "kustomize": {
      const fields = editedByArgo(directory, fieldOf(source, "kustomize"), expansionFor(source, declaration))
      return built(directory, fields, place.root, context)
    }
    case "directory":
      return directoryManifests(rendering, place)
    default:
      // fields.ts refuses a plugin.
      context.claim(directory)
      return []
  }
}

export const argoApplication = (declaration: Manifest): Declared => {
  const { object } = declaration
  const namespace = textAt(object, "spec.destination.namespace")
  const cluster = textAt(object, "spec.destination.server") ?? textAt(object, "spec.destination.name") ?? ownServer
  const render = (context: Context): Manifests => {
    checkSyncOptions(syncOptionsOf(object), "the Application", context)
    if (annotationsOf(object)["argocd.argoproj.io/skip-reconcile"] === "true") {
      context.refuse("Argo CD skips it; remove the annotation argocd.argoproj.io/skip-reconcile")
    }
    const rendered = sourcesOf(declaration).flatMap((source) => renderSource(source, declaration, context))
    const manifests = inNamespace(forApply(rendered), namespace)
    return synced([...managedNamespace(declaration, manifests), ...manifests], object, context)
  }
  const isOwn = cluster === "in-cluster" || cluster.startsWith(ownServer)
  const createsNamespace = syncOptionsOf(object).includes("CreateNamespace=true")
  return { dependsOn: [], namespace, createsNamespace, cluster: isOwn ? undefined : cluster, render }
}
