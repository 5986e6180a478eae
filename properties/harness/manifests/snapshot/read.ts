/** Reads the state of a cluster from any input of `judge`, and tells such an input from manifests. */
import { existsSync, statSync } from "node:fs"
import type { ApiObject } from "#model/kinds.ts"
import { epoch_ms } from "#model/limits.ts"
import { isChange } from "#properties/framework/history.ts"
import { Coverage } from "#properties/framework/history/coverage.ts"
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"
import { openInput } from "#properties/harness/engine/files/input.ts"
import { findFiles } from "#properties/harness/engine/files/paths.ts"
import { readText } from "#properties/harness/engine/files/text.ts"
import { newFacts, readClusterInto } from "#properties/harness/judge/read.ts"
import { parseCovers } from "#properties/harness/judge/read/covers-flag.ts"
import { damagedText } from "#properties/harness/judge/read/damage.ts"
import type { Sink } from "#properties/harness/judge/read/segments.ts"
import { type Opened, openFiles, sourceOf } from "#properties/harness/judge/read/source.ts"
import { isChart } from "#properties/harness/manifests/render/helm.ts"
import { kustomizationIn } from "#properties/harness/manifests/render/kustomize.ts"
import { isNamespaced } from "#model/kinds/catalogue.ts"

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
  /** False for a recording, a watch or a log, which cannot be applied as manifests. */
  readonly isDump: boolean
  /** The paths that hold manifests, alone or beside the state. */
  readonly manifestPaths: ReadonlyArray<string>
  readonly notes: ReadonlyArray<string>
}

const hasStoredObjects = async (directory: string): Promise<boolean> => {
  if (isChart(directory) || kustomizationIn(directory) !== undefined) return false
  for (const { path } of findFiles([directory])) {
    const head = await openInput(path).then(
      (input) => input.head,
      () => ""
    )
    if (/\bresourceVersion"?:/.test(head)) return true
  }
  return false
}

/** Undefined if the path holds no state of a cluster. The reader of manifests then reports what is wrong with it. */
const opened = async (path: string): Promise<ReadonlyArray<Opened> | undefined> => {
  try {
    const stats = path !== "-" && existsSync(path) ? statSync(path) : undefined
    if (stats?.isDirectory() === true && !(await hasStoredObjects(path))) return undefined
    // `readText` keeps the text of a pipe, for whichever reader follows.
    if (path === "-" || stats?.isFIFO() === true) readText(path)
    const files = await openFiles([path])
    return files.some(({ form }) => form === "trace") ? undefined : files
  } catch (error) {
    if (error instanceof BadInput) return undefined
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

/** Undefined if no path holds the state of a cluster. Rejects with BadInput. */
export const readClusterState = async (
  paths: ReadonlyArray<string>,
  covers: ReadonlyArray<string> = []
): Promise<ClusterState | undefined> => {
  const facts = newFacts(parseCovers(covers))
  const byPath = new Map<string, ReadonlyArray<Opened> | undefined>()
  for (const path of paths) byPath.set(path, await opened(path))
  const sources = [...byPath.values()].flatMap((files = []) => files.map((file) => sourceOf(file, facts)))
  if (sources.length === 0) return undefined
  const isDump = sources.every(({ form }) => form === "snapshot" || form === "other")
  const last = new LastState()
  try {
    await readClusterInto(sources, facts, last, { sortsAudit: true })
  } catch (error) {
    if (error instanceof BadInput && isDump) return undefined
    throw error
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
    isDump,
    manifestPaths: paths.filter((path) => byPath.get(path)?.some(({ input }) => mixed.includes(input)) ?? true),
    notes: facts.damaged.map(damagedText)
  }
}
