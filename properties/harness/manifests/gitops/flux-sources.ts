/** Finds the files of Flux's sources, and the data that a release reads from ConfigMaps and Secrets. */
import { existsSync, statSync } from "node:fs"
import { basename, join, posix } from "node:path"
import { globSync } from "tinyglobby"
import { BadInput } from "#harness/files/bad-input.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import { fieldsByKind } from "#harness/manifests/gitops/fields.ts"
import { type Context, type Declared, listAt, releaseName, textAt } from "#harness/manifests/gitops/release.ts"
import { globSource, isIgnoredBy } from "#harness/manifests/gitops/source-ignore.ts"
import { gitRoot } from "#harness/manifests/gitops/git-root.ts"
import { inSource, mappedPath, type Source, unmapped } from "#harness/manifests/gitops/sources.ts"
import type { Variables } from "#harness/manifests/gitops/substitution.ts"
import { checkFields } from "#harness/manifests/gitops/unknown-fields.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { ownOutputBelow } from "#harness/files/own-output.ts"

export const namespaceOf = ({ object }: Manifest): string => object.metadata.namespace || "default"

export interface FluxSource extends Source {
  readonly kind: string
  readonly spec: unknown
}

/** Source: source-controller, api/v1/gitrepository_types.go, which also gives this precedence. */
const revisionOf = (spec: unknown): string | undefined =>
  ["commit", "name", "semver", "tag", "branch"].map((key) => textAt(spec, `ref.${key}`)).find(Boolean)

const checkSource = ({ object }: Manifest, context: Context): void => {
  const fields = fieldsByKind[object.kind]
  if (fields !== undefined) checkFields(object["spec"], fields, `${subjectOf(object)}'s spec.`, context)
  if (fieldOf(object, "spec.suspend") === true) context.refuse(`${subjectOf(object)} is suspended; remove spec.suspend`)
}

export const fluxSource = (reference: unknown, declaration: Manifest, context: Context): FluxSource => {
  const kind = textAt(reference, "kind") ?? "GitRepository"
  const name = textAt(reference, "name") ?? ""
  const found = context.find(kind, textAt(reference, "namespace") ?? namespaceOf(declaration), name)
  const spec = found?.object["spec"]
  const source = { kind, name, spec, url: textAt(spec, "url"), revision: revisionOf(spec) }
  // The copy that the user gives for this very source is its artifact.
  if (found !== undefined && !context.sources.has(name)) checkSource(found, context)
  return source
}

const isExcluded = (path: string, base: string, rule: unknown): boolean =>
  listAt(rule, "exclude").some((pattern) => {
    const candidates = [path, posix.relative(base, path), ...(String(pattern).includes("/") ? [] : [basename(path)])]
    return candidates.some((candidate) => new RegExp(`^${globSource(String(pattern))}$`).test(candidate))
  })

/** Source: source-watcher, internal/builder/builder.go, applyCopyOperation. */
const copyToArtifact = (rule: unknown, generator: Manifest, artifact: string, context: Context): void => {
  const [, alias, from = ""] = /^@([^/]+)\/(.*)$/.exec(textAt(rule, "from") ?? "") ?? []
  const source = listAt(generator.object, "spec.sources").find((item) => textAt(item, "alias") === alias)
  const strategy = textAt(rule, "strategy") ?? "Overwrite"
  if (source === undefined || textAt(source, "kind") === "ExternalArtifact" || strategy !== "Overwrite") {
    const cause = `Plimsoll cannot evaluate the copy of ${textAt(rule, "from")} in ${subjectOf(generator.object)}`
    throw new BadInput({ message: `${cause}; give the artifact's folder with --source NAME=PATH` })
  }
  const base = from.replace(/[^/]*[*?[{].*$/, "")
  const { isIgnored, path, root } = localPath(source, base, generator, context)
  const to = textAt(rule, "to")?.replace(/^@artifact/, "") ?? ""
  const isOneFile = base === from && statSync(path).isFile()
  const pattern = base === from && !isOneFile ? posix.join(from, "**") : from
  // A copy keeps the part of its path that follows this.
  let dropped = from.endsWith("/**") ? base : "."
  if (base === from) dropped = posix.dirname(from)
  const ignore = ["**/.git/**", "**/node_modules/**"]
  const isOutput = ownOutputBelow(root)
  for (const file of globSync(pattern, { cwd: root, dot: true, ignore, expandDirectories: false })) {
    if (isOutput(join(root, file))) continue
    if (file.startsWith("..") || isExcluded(file, base, rule) || isIgnored(join(root, file))) continue
    const target = isOneFile && !to.endsWith("/") ? to : posix.join(to, posix.relative(dropped, file))
    context.copies.copy(join(root, file), inSource(artifact, target))
  }
}

const generatedArtifact = (name: string | undefined, context: Context): string | undefined => {
  for (const generator of context.known().filter(({ object }) => object.kind === "ArtifactGenerator")) {
    const artifact = listAt(generator.object, "spec.artifacts").find((item) => textAt(item, "name") === name)
    if (artifact === undefined) continue
    checkSource(generator, context)
    const sources = listAt(generator.object, "spec.sources").map((item) => fluxSource(item, generator, context))
    return context.copies.folder(JSON.stringify([artifact, sources]), `${name}:`, (folder) => {
      for (const rule of listAt(artifact, "copy")) copyToArtifact(rule, generator, folder, context)
    })
  }
  return undefined
}

export interface LocalPath {
  readonly root: string
  readonly path: string
  /** True for a file that Flux's artifact lacks. */
  readonly isIgnored: (file: string) => boolean
}

const rootOf = (source: FluxSource, path: string, declaration: Manifest, context: Context): string => {
  if (source.kind === "GitRepository" || mappedPath(source, context) !== undefined) {
    return gitRoot(source, path, declaration, context)
  }
  const generated = source.kind === "ExternalArtifact" ? generatedArtifact(source.name, context) : undefined
  if (generated === undefined) throw unmapped(`its ${source.kind}`, source)
  if (existsSync(inSource(generated, path))) return generated
  throw new BadInput({ message: `the artifact ${source.name} has no ${path}` })
}

/** Throws BadInput. */
export const localPath = (reference: unknown, path: string, declaration: Manifest, context: Context): LocalPath => {
  const source = fluxSource(reference, declaration, context)
  const root = rootOf(source, path, declaration, context)
  return { root, path: inSource(root, path), isIgnored: (file) => isIgnoredBy(source.spec, root, file) }
}

/** The data of a ConfigMap or a Secret. */
export const dataIn = (object: ManifestObject): Variables => {
  const decoded = (value: unknown): string =>
    object.kind === "Secret" ? Buffer.from(String(value), "base64").toString() : String(value)
  const data = Object.entries(object["data"] ?? {}).map(([key, value]) => [key, decoded(value)])
  const plain = Object.entries(object["stringData"] ?? {}).map(([key, value]) => [key, String(value)])
  return Object.fromEntries([...data, ...plain])
}

/** The data of the object that a reference names. If a required one is absent, the release is refused. */
export const dataOf = (reference: unknown, declaration: Manifest, context: Context): Variables | undefined => {
  const kind = textAt(reference, "kind") ?? "ConfigMap"
  const name = textAt(reference, "name") ?? ""
  const object = context.find(kind, namespaceOf(declaration), name)?.object
  if (object !== undefined) return dataIn(object)
  const subject = releaseName(kind, namespaceOf(declaration), name)
  if (fieldOf(reference, "optional") === true) context.assume(`what the optional ${subject} would change`)
  else context.refuse(`it reads ${subject}, which the repository lacks; supply it with another -f`)
  return undefined
}

/** What a Kustomization and a HelmRelease declare in the same way. */
export const fluxDeclared = (declaration: Manifest): Pick<Declared, "cluster" | "dependsOn"> => {
  const { object } = declaration
  const config = textAt(object, "spec.kubeConfig.secretRef.name") ?? textAt(object, "spec.kubeConfig.configMapRef.name")
  return {
    cluster: config && `${namespaceOf(declaration)}/${config}`,
    dependsOn: listAt(object, "spec.dependsOn").map((item) =>
      releaseName(object.kind, textAt(item, "namespace") ?? namespaceOf(declaration), textAt(item, "name") ?? "")
    )
  }
}

/** `commonMetadata` replaces the object's own labels and annotations of the same keys, and leaves its pods alone. */
export const withCommonMetadata = (manifest: Manifest, declaration: Manifest): Manifest => {
  const { object } = manifest
  const { annotations, labels } = Object(fieldOf(declaration.object, "spec.commonMetadata"))
  const metadata = {
    ...object.metadata,
    ...(labels && { labels: { ...object.metadata.labels, ...labels } }),
    ...(annotations && { annotations: { ...object.metadata.annotations, ...annotations } })
  }
  return { ...manifest, object: { ...object, metadata } }
}
