/** Reads Kubernetes manifests from files, directories, standard input, Helm charts and kustomizations. */
import { existsSync, statSync } from "node:fs"
import { basename, dirname } from "node:path"
import { BadInput, nameOf } from "#harness/files/bad-input.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { findFiles, identityOf } from "#harness/files/paths.ts"
import { readText } from "#harness/files/text.ts"
import { contentsOf, manifestsIfAny, type Part, refuseAlternatives } from "#harness/manifests/render/directory.ts"
import { type ChartOptions, isChart, renderChart } from "#harness/manifests/render/helm.ts"
import {
  buildKustomization,
  type BuildOptions,
  kustomizationIn,
  kustomizationNames
} from "#harness/manifests/render/kustomize.ts"
import { droppedFrom, forApply, type Manifest, objectsIn } from "#harness/manifests/render/manifest.ts"
import { documentsIn } from "#harness/manifests/render/exports.ts"

const skippedNames_max = 5

const nothingIn = (names: ReadonlyArray<string>, notes: ReadonlyArray<string> = []): BadInput =>
  new BadInput({ message: [`found no Kubernetes object in ${names.join(", ")}`, ...notes].join("; ") })

/** The manifests of YAML or JSON text. `file` names it in messages. Throws BadInput. */
export const parseManifests = (text: string, file = "manifests"): ReadonlyArray<Manifest> => {
  const manifests = forApply(parseDocuments(text, file, "kubectl").flatMap(objectsIn))
  if (manifests.length === 0) throw nothingIn([file])
  return manifests
}

const skippedNotes = (files: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (files.length === 0) return []
  const more = files.length > skippedNames_max ? ` and ${files.length - skippedNames_max} more` : ""
  return [`files that are no manifests were skipped: ${files.slice(0, skippedNames_max).join(", ")}${more}`]
}

/** Chart.yaml and kustomization.yaml stand for their directory. */
export const inputPath = (path: string): string =>
  ["Chart.yaml", ...kustomizationNames].includes(basename(path)) && existsSync(path) ? dirname(path) : path

export interface ReadOptions extends ChartOptions, Pick<BuildOptions, "allowed"> {
  /** Replaces the rendering of charts. A chart may then yield no object. */
  readonly render?: ((chart: string) => ReadonlyArray<Manifest>) | undefined
}

/** A file, a chart or a kustomization, with its manifests or the reason for which it has none. */
export interface ReadPart extends Part {
  /** The directory that the user gave, if the part was found in one. */
  readonly directory: string | undefined
  readonly isSkipped?: boolean
  readonly problem?: BadInput
}

const manifestsAt = (
  path: string,
  isInDirectory: boolean,
  options: ReadOptions
): ReadonlyArray<Manifest> | undefined => {
  if (isChart(path)) return options.render?.(path) ?? renderChart(path, options)
  if (kustomizationIn(path) !== undefined) return buildKustomization(path, { allowed: options.allowed })
  if (isInDirectory) return manifestsIfAny(path)
  return documentsIn(readText(path), nameOf(path)).flatMap(objectsIn)
}

/** The parts of the paths, in order and each once. Throws BadInput. */
export const readParts = (paths: ReadonlyArray<string>, options: ReadOptions): ReadonlyArray<ReadPart> => {
  const seen = new Set<string>()
  const read = (path: string, directory: string | undefined): ReadonlyArray<ReadPart> => {
    if (seen.has(identityOf(path))) return []
    seen.add(identityOf(path))
    try {
      const manifests = manifestsAt(path, directory !== undefined, options)
      return [{ path, directory, manifests: manifests ?? [], isSkipped: manifests === undefined }]
    } catch (problem) {
      if (problem instanceof BadInput) return [{ path, directory, manifests: [], problem }]
      throw problem
    }
  }
  return paths.flatMap((argument) => {
    const isDirectory = argument !== "-" && existsSync(argument) && statSync(argument).isDirectory()
    if (isDirectory) return contentsOf(argument).flatMap((path) => read(path, argument))
    return findFiles([argument]).flatMap(({ path }) => read(inputPath(path), undefined))
  })
}

/** If `paths` names any, the parts must have an object. Throws BadInput. */
export const manifestsOfParts = (
  parts: ReadonlyArray<ReadPart>,
  paths: ReadonlyArray<string>,
  onNote: (note: string) => void,
  options: ReadOptions
): ReadonlyArray<Manifest> => {
  const problem = parts.find((part) => part.problem !== undefined)?.problem
  if (problem !== undefined) throw problem
  for (const [directory, own] of Map.groupBy(parts, (part) => part.directory)) {
    if (directory !== undefined) refuseAlternatives(own, options.namespace ?? "default")
  }
  const given = parts.flatMap((part) => part.manifests)
  const manifests = forApply(given)
  const notes = skippedNotes(parts.filter(({ isSkipped }) => isSkipped).map(({ path }) => path))
  const mayBeEmpty = paths.length === 0 || (options.render !== undefined && parts.some(({ path }) => isChart(path)))
  if (manifests.length === 0 && !mayBeEmpty) throw nothingIn(paths.map(nameOf), notes)
  for (const note of [...notes, ...droppedFrom(given)]) onNote(note)
  return manifests
}

/** The manifests of the paths, in order. `onNote` is told of skipped files. Throws BadInput. */
export const readManifestsSync = (
  paths: ReadonlyArray<string>,
  onNote: (note: string) => void = () => {},
  options: ReadOptions = {}
): ReadonlyArray<Manifest> => manifestsOfParts(readParts(paths, options), paths, onNote, options)
