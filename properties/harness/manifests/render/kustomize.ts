/** Builds a kustomization with the user's kubectl or kustomize. */
import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs"
import { dirname, join, relative, resolve, sep } from "node:path"
import { BadInput } from "#harness/files/bad-input.ts"
import { readDocuments } from "#harness/files/decode.ts"
import { childOf, type Located, parseDocuments } from "#harness/files/documents.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { type Manifest, objectsIn } from "#harness/manifests/render/manifest.ts"
import { outputOf, withScratch } from "#harness/manifests/render/renderer.ts"
import { locatedIn } from "#harness/manifests/render/template-lines.ts"
import type { Allowed } from "#harness/manifests/render/allowed.ts"
import { isBelow } from "#harness/files/paths.ts"
import {
  type Fields,
  kustomizationAt,
  kustomizationIn,
  kustomizationNames,
  kustomizeNeeds
} from "#harness/manifests/render/kustomize-needs.ts"

export { kustomizationIn, kustomizationNames }

const originKey = "config.kubernetes.io/origin"

export interface BuildOptions {
  /** Without it, bases may be fetched and charts may not. */
  readonly allowed?: Allowed | undefined
  /** These replace the directory's own kustomization. They need `root`. */
  readonly fields?: Fields
  /** The repository, any of whose files the kustomization may read. Without it, only those below its directory. */
  readonly root?: string
}

/** The absolute paths that the kustomization includes. A Component cannot be built alone, so it lists itself. */
export const pathsUsedBy = (directory: string): ReadonlyArray<string> =>
  readDocuments(kustomizationIn(directory)!).flatMap((document) => {
    const paths = ["resources", "bases", "components"].flatMap((key) => childOf(document, key).value ?? [])
    if (childOf(document, "kind").value === "Component") paths.push(".")
    return paths.map((path) => resolve(directory, String(path)))
  })

/** kustomize before 5.8.1 asks for Helm's version with a flag that Helm 4 lacks, and then accepts only Helm 3. */
const helmScript = '#!/bin/sh\nif [ "$1" = version ]; then echo v3.0.0; else exec helm "$@"; fi\n'

const build = (directory: string, flags: ReadonlyArray<string>, name = directory): ReadonlyArray<Located> => {
  const args = [resolve(directory), ...flags]
  const text = outputOf("kubectl", ["kustomize", ...args], name) ?? outputOf("kustomize", ["build", ...args], name)
  if (text !== undefined) return parseDocuments(text, `the output of ${name}`, "kubectl")
  throw new BadInput({
    message: `${name} is a kustomization, and neither kubectl nor kustomize is on the PATH; install one`
  })
}

/** The flags that the build needs. Throws BadInput if it needs more than is allowed. */
const flagsFor = (name: string, scratch: string, options: BuildOptions): ReadonlyArray<string> => {
  const { allowed, fields = kustomizationAt(name) ?? {}, root } = options
  const { commands, downloads, paths, usesHelm } = kustomizeNeeds(name, fields)
  const refusal = (need: string, word: string): BadInput =>
    new BadInput({ message: `${name} needs ${need}; --allow ${word} permits that` })
  if (downloads.length > 0 && !(allowed?.downloads ?? !usesHelm)) throw refusal(downloads[0]!, "downloads")
  const outside = root && [...paths].find((path) => !isBelow(realpathSync(path) + sep, realpathSync(root)))
  const command = commands[0] ?? (outside && `${outside}, which is outside its repository`)
  if (command && allowed?.commands !== true) throw refusal(command, "commands")
  if (usesHelm) writeFileSync(join(scratch, "helm"), helmScript, { mode: 0o700 })
  return [
    ...(root === undefined ? [] : ["--load-restrictor=LoadRestrictionsNone"]),
    ...(usesHelm ? ["--enable-helm", `--helm-command=${join(scratch, "helm")}`] : []),
    ...(allowed?.commands === true ? ["--enable-alpha-plugins"] : [])
  ]
}

/** Removes the annotation that names the object's file, relative to `base`, and returns that file if it is local. */
const withoutOrigin = (document: Located, base: string): { readonly value: unknown; readonly file?: string } => {
  const object = document.value as ManifestObject
  const { annotations: { [originKey]: origin = "", ...annotations } = {}, ...metadata } = object.metadata
  const value = { ...object, metadata: Object.keys(annotations).length === 0 ? metadata : { ...metadata, annotations } }
  const {
    configuredIn,
    path = configuredIn,
    repo
  } = (parseDocuments(origin, originKey)[0]?.value ?? {}) as Record<string, string>
  const isLocal = path !== undefined && repo === undefined && existsSync(resolve(base, path))
  return isLocal ? { value, file: resolve(base, path) } : { value }
}

/**
 * Fills `copy` with links to the directory's entries, and does so for its ancestors up to `levels`, so that the same
 * relative paths lead to the same files. The kustomization is left out.
 */
const linkEntries = (directory: string, copy: string, levels: number): void => {
  mkdirSync(copy, { recursive: true })
  for (const name of readdirSync(directory).filter((entry) => !kustomizationNames.includes(entry))) {
    if (!existsSync(join(copy, name))) symlinkSync(join(directory, name), join(copy, name))
  }
  if (levels > 0) linkEntries(dirname(directory), dirname(copy), levels - 1)
}

/** Returns a directory below `scratch` in which a kustomization with these fields can stand for the directory's own. */
const standInFor = (directory: string, fields: Fields, scratch: string): string => {
  const names = directory.split(sep).slice(1)
  const climbs = (JSON.stringify(fields).match(/(?:\.\.\/*)+/g) ?? []).map((path) => path.split("..").length - 1)
  const levels = Math.min(Math.max(0, ...climbs), names.length)
  const copy = join(scratch, "tree", ...names.slice(names.length - levels))
  linkEntries(directory, copy, levels)
  return copy
}

const outsideRemedy =
  "kustomize reads no file outside the kustomization's folder. Move the file there, or give it a kustomization of " +
  "its own; or pipe kustomize build --load-restrictor LoadRestrictionsNone to -f -"

/** Each manifest names the file that defines it before any patch. Throws BadInput. */
export const buildKustomization = (directory: string, options: BuildOptions = {}): ReadonlyArray<Manifest> =>
  withScratch((temporary) => {
    const scratch = realpathSync(temporary)
    const real = realpathSync(directory)
    const flags = flagsFor(directory, scratch, options)
    // Only a kustomization can ask for the origins of objects, so a temporary one replaces or includes the user's.
    const { fields = { resources: [relative(scratch, real)] } } = options
    const place = options.fields === undefined ? scratch : standInFor(real, fields, scratch)
    const write = (more: Fields): void =>
      writeFileSync(join(place, "kustomization.yaml"), JSON.stringify({ ...fields, ...more }))
    const own = kustomizationIn(directory) ?? join(directory, "kustomization.yaml")
    const withOrigins = (): ReadonlyArray<Located> => {
      write({ buildMetadata: ["originAnnotations"] })
      return build(place, flags).map((document) => {
        const { file, value } = withoutOrigin(document, place === scratch ? scratch : real)
        return locatedIn(file ? join(directory, relative(real, file)) : own, { ...document, value })
      })
    }
    // An old kustomize has no origins. For any other cause, this build reports it with the user's paths.
    const withoutOrigins = (): ReadonlyArray<Located> => {
      write({})
      try {
        return build(place === scratch ? directory : place, flags, directory).map((one) => locatedIn(own, one))
      } catch (error) {
        if (!(error instanceof BadInput)) throw error
        const message = error.message.replaceAll(place, directory)
        throw new BadInput({ message: / is not in or below /.test(message) ? `${message}\n${outsideRemedy}` : message })
      }
    }
    let documents: ReadonlyArray<Located>
    try {
      documents = withOrigins()
    } catch {
      documents = withoutOrigins()
    }
    return documents.flatMap(objectsIn).map((manifest) => ({ ...manifest, kustomization: directory }))
  })
