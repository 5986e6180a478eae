/** Reads the state of a cluster from any input of `judge`, and tells such an input from manifests. */
import { existsSync, statSync } from "node:fs"
import type { ApiObject } from "#model/kinds.ts"
import { epoch_ms } from "#model/limits.ts"
import { isChange } from "#properties/framework/history.ts"
import { Coverage } from "#properties/framework/history/coverage.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { openInput } from "#harness/files/input.ts"
import { findFiles } from "#harness/files/paths.ts"
import { readText } from "#harness/files/text.ts"
import { newFacts, readClusterInto } from "#harness/recordings/read.ts"
import { parseCovers } from "#harness/recordings/read/covers-flag.ts"
import { lossesIn } from "#harness/recordings/read/losses.ts"
import type { Sink } from "#harness/recordings/read/segments.ts"
import { type Opened, openFiles, type Source, sourceOf } from "#harness/recordings/read/source.ts"
import { isChart } from "#harness/manifests/render/helm.ts"
import { kustomizationIn } from "#harness/manifests/render/kustomize.ts"
import { isNamespaced } from "#model/kinds/catalogue.ts"
import { type FileKind, fileKindOf } from "#harness/files/file-kind.ts"
import { type Moments, momentsNote } from "#harness/recordings/read/moments.ts"

/** An object as a file has it. It may lack any field but its name and uid. */
export interface Found {
  readonly resource: string
  readonly object: ApiObject
}

export interface ClusterState {
  readonly found: ReadonlyArray<Found>
  /** True if an object of the resource that is not found does not exist. Without a namespace, in all namespaces. */
  readonly covers: (resource: string, namespace?: string) => boolean
  /** The Unix time at which a recording or a log ends. */
  readonly ended_ms: number | undefined
  /** The release of the API server, if a recording names it. */
  readonly release?: string | undefined
  /** False for a recording, a watch or a log, which cannot be applied as manifests. */
  readonly isDump: boolean
  /** False if --covers cannot add to the coverage: a recording says what it has, and a damaged list stays unknown. */
  readonly takesCovers: boolean
  /** The parts of the files that were not read. */
  readonly losses: ReadonlyArray<string>
  /** The objects that the input has at one of its moments, and lacks at another. */
  readonly disputed: Moments["disputed"]
  /** The paths that hold manifests, alone or beside the state. */
  readonly manifestPaths: ReadonlyArray<string>
  readonly notes: ReadonlyArray<string>
}

const stateKinds: ReadonlySet<FileKind> = new Set(["recording", "audit log", "watch", "table", "archive"])

/** The schema in a CRD may have the key resourceVersion too, so only a number after it shows an exported object. */
const looksLikeState = (head: string): boolean =>
  stateKinds.has(fileKindOf(head)) || /\bresourceVersion"?: *["']?\d/.test(head)

/** A list that was cut may end before its first resourceVersion. */
const beginsList = (head: string): boolean => /^apiVersion: \S+\s*(?:$|items:)/.test(head)

const headOf = (path: string): Promise<string> =>
  openInput(path).then(
    ({ head }) => head,
    () => ""
  )

const hasStoredObjects = async (directory: string): Promise<boolean> => {
  if (kustomizationIn(directory) !== undefined) return false
  for (const { path } of findFiles([directory])) if (/\bresourceVersion"?:/.test(await headOf(path))) return true
  return false
}

/**
 * Undefined if the path holds no state of a cluster. The reader of manifests then reports what is wrong with it.
 * Rejects with BadInput for a state that cannot be read.
 */
const opened = async (path: string): Promise<ReadonlyArray<Opened> | undefined> => {
  let isState = false
  try {
    const stats = path !== "-" && existsSync(path) ? statSync(path) : undefined
    const isDirectory = stats?.isDirectory() === true
    // `readText` keeps the text of a pipe, for whichever reader follows.
    if (path === "-" || stats?.isFIFO() === true) readText(path)
    const head = isDirectory ? "" : await headOf(path)
    // Any other .tgz file, such as a support bundle, must be unpacked.
    const isPackagedChart = isChart(path) && head.includes("Chart.yaml")
    if (isPackagedChart || (isDirectory && (isChart(path) || !(await hasStoredObjects(path))))) return undefined
    isState = looksLikeState(head) || (beginsList(head) && !/^kind: \w*List/m.test(readText(path)))
    const files = await openFiles([path])
    return files.some(({ form }) => form === "trace") ? undefined : files
  } catch (error) {
    if (error instanceof BadInput && !isState) return undefined
    throw error
  }
}

/** Keeps the objects of the last segment. */
class LastState implements Sink {
  readonly byUid = new Map<string, Found>()
  coverage = new Coverage()
  ended_ms = 0

  begin(_: number, coverage = new Coverage()): void {
    this.byUid.clear()
    this.coverage = coverage
  }
  readonly line: Sink["line"] = (line) => {
    const { entity, event } = line
    if (!isChange(event)) return
    const { resource } = event
    const object = event.object as ApiObject
    this.coverage.noteObject(resource, object.metadata.namespace ?? (isNamespaced(resource) ? "default" : undefined))
    if (event.type === "object.deleted") this.byUid.delete(entity)
    else this.byUid.set(entity, { resource, object })
  }
  end(at_ms: number): void {
    this.ended_ms = at_ms + epoch_ms
  }
  forget(): void {}
  disturbed(): void {}
}

const isDamagedState = ({ account, input }: Source): boolean =>
  account.accounted.skipped.some(({ reason }) => reason === "damaged-file") &&
  (looksLikeState(input.head) || beginsList(input.head))

/** Undefined if no path holds the state of a cluster. Rejects with BadInput. */
export const readClusterState = async (
  paths: ReadonlyArray<string>,
  covers: ReadonlyArray<string> = [],
  onProgress?: (read: number, size: number) => void
): Promise<ClusterState | undefined> => {
  const facts = newFacts(parseCovers(covers))
  const byPath = new Map<string, ReadonlyArray<Opened> | undefined>()
  for (const path of paths) byPath.set(path, await opened(path))
  const sources = [...byPath.values()].flatMap((files = []) => files.map((file) => sourceOf(file, facts)))
  if (sources.length === 0) return undefined
  const isDump = sources.every(({ form }) => form === "snapshot" || form === "other")
  const last = new LastState()
  // Loading gives these objects stand-ins, together with the manifests beside them.
  const options = { sortsAudit: true, keepsContents: true, ...(onProgress && { onProgress }) }
  try {
    await readClusterInto(sources, facts, last, options)
  } catch (error) {
    const isState = !isDump || sources.some(({ input }) => looksLikeState(input.head) || beginsList(input.head))
    if (error instanceof BadInput && !isState) return undefined
    throw error
  }
  const resources = new Set(Array.from(last.byUid.values(), ({ resource }) => resource))
  const damaged = sources.find(isDamagedState)
  // Without pods and Nodes the rest would be checked as manifests, and the damaged file may have held them.
  if (damaged !== undefined && !(resources.has("pods") && resources.has("nodes"))) {
    throw new BadInput({
      message: facts.damaged.find((message) => message.includes(damaged.input.name)) ?? facts.damaged[0]!
    })
  }
  const mixed = sources
    .filter(
      ({ account, form }) =>
        form === "snapshot" && account.accounted.skipped.some(({ reason }) => reason === "not-stored")
    )
    .filter(({ isInDirectory }) => !isInDirectory)
    .map(({ input }) => input)
  return {
    found: [...last.byUid.values()],
    covers: (resource, namespace) => !facts.partial.has(resource) && last.coverage.covers(resource, namespace),
    ended_ms: facts.hasTimes && !isDump ? last.ended_ms : undefined,
    release: facts.release,
    isDump,
    takesCovers: facts.damaged.length === 0 && sources.every(({ form }) => form !== "recording"),
    manifestPaths: paths.filter((path) => byPath.get(path)?.some(({ input }) => mixed.includes(input)) ?? true),
    disputed: facts.moments?.disputed ?? [],
    losses: sources.flatMap(({ account }) => lossesIn(account.accounted)),
    notes: facts.moments ? [momentsNote(facts.moments)] : []
  }
}
