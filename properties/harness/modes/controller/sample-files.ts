/** Reads a controller's manifests, without the objects and files of a samples folder that are no samples. */
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { manifestsOfParts, type ReadOptions, type ReadPart, readParts } from "#harness/manifests/render.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"

type Parts = ReadonlyArray<ReadPart>
type OnNote = (note: string) => void

const definitionsIn = (parts: Parts): ReadonlyArray<ManifestObject> =>
  parts.flatMap(({ manifests }) => manifests.map(({ object }) => object)).filter(isDefinition)

/** Undefined for a sample, and for an object of another project, which is skipped like those of the installation. */
const whyNoSample = (object: ManifestObject, definitions: ReadonlyArray<ManifestObject>): string | undefined => {
  const { apiVersion, kind } = object
  if (!definitions.some((definition) => apiVersion.startsWith(`${String(fieldOf(definition, "spec.group"))}/`))) return
  if (locate(apiVersion, kind, definitions) === undefined) return `no CRD serves ${kind} in ${apiVersion}`
  // kubebuilder writes such a sample, and many projects never fill it in.
  return object["spec"] === null ? `its ${kind} has an empty spec` : undefined
}

const samplesIn = (folder: Parts, definitions: ReadonlyArray<ManifestObject>, onSkipped: OnNote): Parts => {
  const skip = (place: string, why: string): void => onSkipped(`skipped ${place}, which is no sample: ${why}`)
  const isSample = ({ file, line, object }: Manifest): boolean => {
    const why = whyNoSample(object, definitions)
    if (why !== undefined) skip(`${file}:${line}`, why)
    return why === undefined
  }
  const parts = folder.map((part) => ({ ...part, manifests: part.manifests.filter(isSample) }))
  // A mistake in the only sample is bad input.
  if (parts.every(({ manifests }) => manifests.length === 0)) return parts
  for (const { path, problem } of parts) if (problem !== undefined) skip(path, problem.message.split("\n")[0]!)
  return parts.filter(({ problem }) => problem === undefined)
}

/**
 * A samples folder is a directory of -f that has no CRD, while another input has one. `onSkipped` is told of each of
 * its files and objects that cannot be played. Throws BadInput.
 */
export const readWithSamples = (
  paths: ReadonlyArray<string>,
  onNote: OnNote,
  options: ReadOptions,
  onSkipped: OnNote
): ReadonlyArray<Manifest> => {
  const parts = readParts(paths, options)
  const definitions = definitionsIn(parts)
  const kept = [...Map.groupBy(parts, ({ directory, path }) => directory ?? path).values()].flatMap((own) => {
    const isSamplesFolder = own[0]!.directory !== undefined && definitions.length > 0 && definitionsIn(own).length === 0
    return isSamplesFolder ? samplesIn(own, definitions, onSkipped) : own
  })
  return manifestsOfParts(kept, paths, onNote, options)
}
