/**
 * Renders a Kustomization of Flux. Source: kustomize-controller 1.9, internal/controller/kustomization_controller.go;
 * fluxcd/pkg, kustomize/kustomize_generator.go.
 */
import { existsSync, readdirSync, statSync } from "node:fs"
import { join, relative } from "node:path"
import { RE2JS } from "re2js"
import { isRecord } from "#model/objects/record.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { readDocuments } from "#harness/files/decode.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import type { ToolSettings } from "#harness/objects/marks.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import {
  dataOf,
  fluxDeclared,
  type LocalPath,
  localPath,
  namespaceOf,
  withCommonMetadata
} from "#harness/manifests/gitops/flux-sources.ts"
import { built } from "#harness/manifests/gitops/kustomization.ts"
import {
  type Context,
  type Declared,
  deployedWith,
  listAt,
  type Manifests,
  nameOfDeclaration,
  releaseName,
  textAt
} from "#harness/manifests/gitops/release.ts"
import { type Variables, withVariables } from "#harness/manifests/gitops/substitution.ts"
import { manifestsIfAny } from "#harness/manifests/render/directory.ts"
import { type Fields, kustomizationAt, kustomizationIn } from "#harness/manifests/render/kustomize-needs.ts"
import { forApply, type Manifest } from "#harness/manifests/render/manifest.ts"
import { ownOutputBelow } from "#harness/files/own-output.ts"

const holdsManifests = (path: string): boolean => {
  if (manifestsIfAny(path) !== undefined) return true
  if (readDocuments(path).length === 0) return false
  throw new BadInput({ message: `Flux fails on ${path}, which is no manifest; move it, or list it in .sourceignore` })
}

/** What Flux lists in the kustomization that it generates for a directory without one. Source: scanManifests. */
const resourcesIn = (
  directory: string,
  source: LocalPath,
  isOutput = ownOutputBelow(directory)
): ReadonlyArray<string> =>
  readdirSync(directory, { withFileTypes: true })
    // These are in the work tree only.
    .filter(({ name }) => !/^(?:\.git|node_modules|plimsoll-out)$/.test(name) && !isOutput(join(directory, name)))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(directory, entry.name)
      if (!entry.isDirectory())
        return /\.ya?ml$/.test(path) && !source.isIgnored(path) && holdsManifests(path) ? path : []
      const own = kustomizationIn(path)
      return own === undefined || source.isIgnored(own) ? resourcesIn(path, source, isOutput) : path
    })

/** An entry changes the one of the same name. Its tag and its digest are replaced together. */
const withImage = (images: ReadonlyArray<unknown>, image: unknown): ReadonlyArray<unknown> => {
  const { digest, name, newName, newTag } = Object(image)
  const index = images.findIndex((other) => textAt(other, "name") === name)
  if (index < 0) return [...images, image]
  const version = newTag || digest ? { newTag, digest } : {}
  return images.with(index, { ...Object(images[index]), ...(newName && { newName }), ...version })
}

/** Flux edits the directory's own kustomization. Source: GenerateManifest. */
const edited = (own: Fields, spec: unknown, directory: string): Fields => {
  const mayLack = fieldOf(spec, "ignoreMissingComponents") === true
  const components = listAt(spec, "components").filter((path) => !mayLack || existsSync(join(directory, String(path))))
  return {
    ...own,
    namespace: textAt(spec, "targetNamespace") ?? own["namespace"],
    namePrefix: textAt(spec, "namePrefix") ?? own["namePrefix"],
    nameSuffix: textAt(spec, "nameSuffix") ?? own["nameSuffix"],
    patches: [...listAt(own, "patches"), ...listAt(spec, "patches")],
    components: [...listAt(own, "components"), ...components],
    images: listAt(spec, "images").reduce(withImage, listAt(own, "images"))
  }
}

const builtAt = (source: LocalPath, spec: unknown, context: Context): Manifests => {
  const { isIgnored, path, root } = source
  if (!statSync(path).isDirectory()) throw new BadInput({ message: `its path ${path} is no directory` })
  const generated = (): Fields => ({ resources: resourcesIn(path, source).map((file) => `./${relative(path, file)}`) })
  const fields = edited(kustomizationAt(path) ?? generated(), spec, path)
  const claim = (file: string): void => {
    context.claim(file)
    const read = statSync(file).isDirectory() ? kustomizationIn(file) : file
    if (read && isIgnored(read)) context.refuse(`its source ignores ${read}; correct .sourceignore or spec.ignore`)
  }
  return built(path, fields, root, { ...context, claim })
}

/** Undefined if Flux substitutes nothing. */
const variablesOf = (declaration: Manifest, context: Context): Variables | undefined => {
  const postBuild = fieldOf(declaration.object, "spec.postBuild")
  const referred = listAt(postBuild, "substituteFrom").map((item) => dataOf(item, declaration, context))
  const own = Object.entries(fieldOf(postBuild, "substitute") ?? {}).map(([key, value]) => [key, String(value)])
  const variables: Variables = Object.assign({}, ...referred, Object.fromEntries(own))
  const isAlways = textAt(postBuild, "substituteStrategy") === "Always"
  return isAlways || Object.keys(variables).length > 0 ? variables : undefined
}

/** The patterns of a kustomize target are regular expressions. */
const isTarget = (object: ManifestObject, target: unknown, context: Context): boolean => {
  if (textAt(target, "labelSelector") ?? textAt(target, "annotationSelector")) {
    context.refuse("Plimsoll does not support a selector in spec.ignore; select by kind and name")
  }
  const [version, group = ""] = object.apiVersion.split("/").toReversed()
  const { name, namespace = "" } = object.metadata
  return Object.entries({ group, version, kind: object.kind, name, namespace }).every(([key, value]) => {
    const pattern = textAt(target, key)
    return pattern === undefined || RE2JS.matches(pattern, value ?? "")
  })
}

const healthChecksOf = (declaration: Manifest): ReadonlyArray<string> =>
  listAt(declaration.object, "spec.healthChecks").map((check) =>
    releaseName(
      textAt(check, "kind") ?? "",
      textAt(check, "namespace") ?? namespaceOf(declaration),
      textAt(check, "name") ?? ""
    )
  )

const settingsFor = (manifest: Manifest, declaration: Manifest, context: Context): ToolSettings => {
  const { deletionPolicy = "MirrorPrune", force, prune, wait } = Object(declaration.object["spec"])
  const isAwaited = wait === true || healthChecksOf(declaration).includes(nameOfDeclaration(manifest))
  return {
    tool: "Flux",
    forces: force === true,
    waitsIn: isAwaited ? ["install", "upgrade"] : [],
    ignoredPaths: listAt(declaration.object, "spec.ignore")
      .filter((rule) => isTarget(manifest.object, fieldOf(rule, "target"), context))
      .flatMap((rule) => listAt(rule, "paths").map(String)),
    isNeverPruned: prune !== true,
    outlivesRelease: deletionPolicy === "MirrorPrune" ? prune !== true : deletionPolicy === "Orphan"
  }
}

const render = (declaration: Manifest, context: Context): Manifests => {
  const { spec } = declaration.object
  const source = localPath(fieldOf(spec, "sourceRef"), textAt(spec, "path") ?? ".", declaration, context)
  const manifests = builtAt(source, spec, context)
  const encrypted = manifests.find(({ object }) => object.kind === "Secret" && isRecord(object["sops"]))
  if (encrypted !== undefined && textAt(spec, "decryption.provider") === undefined) {
    context.refuse(`Flux refuses ${subjectOf(encrypted.object)}, which SOPS encrypted; set spec.decryption`)
  }
  const variables = variablesOf(declaration, context)
  const final = forApply(manifests)
    .map((manifest) => (variables === undefined ? manifest : withVariables(manifest, variables)))
    .map((manifest) => withCommonMetadata(manifest, declaration))
  return deployedWith(final, (manifest) => settingsFor(manifest, declaration, context))
}

export const fluxKustomization = (declaration: Manifest): Declared => ({
  ...fluxDeclared(declaration),
  healthChecks: fieldOf(declaration.object, "spec.wait") === true ? [] : healthChecksOf(declaration),
  namespace: textAt(declaration.object, "spec.targetNamespace"),
  render: (context) => render(declaration, context)
})

/** The Flux Operator turns `spec.sync` into a source and a Kustomization. */
export const fluxInstance = (declaration: Manifest): Declared => ({
  dependsOn: [],
  namespace: namespaceOf(declaration),
  isList: true,
  render: () => {
    const namespace = namespaceOf(declaration)
    const { kind, name = namespace, path, ref, url } = Object(fieldOf(declaration.object, "spec.sync"))
    if (kind === undefined) return []
    const metadata = { name, namespace }
    const spec = { path, prune: true, sourceRef: { kind, name } }
    return [
      {
        apiVersion: "source.toolkit.fluxcd.io/v1",
        kind,
        metadata,
        spec: { url, ref: { [kind === "GitRepository" ? "name" : "tag"]: ref } }
      },
      { apiVersion: "kustomize.toolkit.fluxcd.io/v1", kind: "Kustomization", metadata, spec }
    ].map((object) => ({ ...declaration, object }))
  }
})

export const resourceSet = (): Declared => ({
  dependsOn: [],
  namespace: undefined,
  isList: true,
  render: () => {
    const remedy = "give the output of flux-operator build resourceset to -f in its place"
    throw new BadInput({ message: `Plimsoll does not render a ResourceSet; ${remedy}` })
  }
})
