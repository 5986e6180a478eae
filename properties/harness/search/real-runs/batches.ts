/**
 * The files of the shipped real runs. A *batch* is a compressed file with one recording on each line. The batch of a
 * known defect or of an unsimulated feature has its name and only its recording, so that it can be recorded again.
 */
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib"
import type { Line } from "#model/events.ts"
import { isChange } from "#properties/framework/history.ts"
import { packageFile } from "#harness/package-files.ts"
import { omittedField, type Recording } from "#harness/search/real-runs/recording.ts"
import type { Patch } from "#harness/search/stored/format.ts"
import { patched, patchOf } from "#harness/search/stored/patch.ts"

export const realDirectory: string = packageFile("traces/real")
const extension = ".br"

export const batchFile = (name: string, directory = realDirectory): string => join(directory, name + extension)

export const batchNames = (directory = realDirectory): ReadonlyArray<string> =>
  readdirSync(directory)
    .filter((file) => file.endsWith(extension))
    .map((file) => file.slice(0, -extension.length))
    .sort()

/** An object is stored as a patch of its previous version. A new one is a patch of the last object of its resource. */
class Bases {
  readonly #latest = new Map<string, unknown>()

  of({ key, resource }: { readonly key: string; readonly resource: string }): unknown {
    return this.#latest.get(key) ?? this.#latest.get(resource)
  }

  set({ key, resource }: { readonly key: string; readonly resource: string }, object: unknown): void {
    this.#latest.set(key, object).set(resource, object)
  }
}

const withoutOmitted = (object: object): unknown =>
  JSON.parse(JSON.stringify(object, (key, value) => (key === omittedField ? undefined : value)))

const encode = (recording: Recording): string => {
  const bases = new Bases()
  const lines = recording.lines.map((line) => {
    const { event } = line
    if (!isChange(event)) return line
    const object = withoutOmitted(event.object)
    const patch = patchOf(bases.of(event), object)
    bases.set(event, object)
    return { ...line, event: { ...event, object: patch, previous: undefined } }
  })
  return JSON.stringify({ ...recording, lines })
}

const decode = (text: string): Recording => {
  const recording = JSON.parse(text) as Recording
  const bases = new Bases()
  for (const { event } of recording.lines as ReadonlyArray<Line>) {
    if (!isChange(event)) continue
    const previous = bases.of(event)
    const object = patched(previous, event.object as unknown as Patch)
    Object.assign(event, { object }, event.type === "object.updated" && { previous })
    bases.set(event, object)
  }
  return recording
}

const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS, [constants.BROTLI_PARAM_QUALITY]: 9 }

export const encodeBatch = (recordings: ReadonlyArray<Recording>): Buffer =>
  brotliCompressSync(recordings.map(encode).join("\n"), { params })

export const readBatch = (name: string, directory = realDirectory): ReadonlyArray<Recording> =>
  brotliDecompressSync(readFileSync(batchFile(name, directory)))
    .toString()
    .split("\n")
    .map(decode)

/** Reads one batch at a time. */
export const realRuns = (directory = realDirectory): IteratorObject<Recording> =>
  batchNames(directory)
    .values()
    .flatMap((name) => readBatch(name, directory))
