/**
 * Reads a recording of `plimsoll record`: the header {"recording":1,…}, then in order of arrival LIST, OPENED, ADDED,
 * MODIFIED, DELETED, BOOKMARK, ERROR, CLOSED and FAILED for each resource, and the marks of a test driver.
 */
import { isOpenResource } from "#model/kinds/catalogue.ts"
import { epoch_ms } from "#model/limits.ts"
import { releaseOf } from "#model/kinds/releases.ts"
import { kindOf } from "#model/observed.ts"
import { Account } from "#harness/recordings/read/account.ts"
import {
  BadInputFile, faultyIdentityField, type Observation, isStored, itemsOf, revisionOf
} from "#harness/recordings/read/observations.ts"
import type { Facts } from "#harness/recordings/read/facts.ts"
import { Streams } from "#harness/recordings/read/streams.ts"
import { changeTypes, endsInLoss } from "#harness/recordings/read/formats/watch.ts"

interface RecordedLine {
  readonly recording?: unknown
  readonly namespace?: unknown
  readonly snapshot?: unknown
  readonly flags?: unknown
  readonly versions?: { readonly apiserver?: unknown } | null
  readonly at?: string
  readonly resource?: string
  readonly type?: string
  readonly object?: any
  readonly resourceVersion?: string
  readonly what?: string
}
interface Placed {
  readonly at_ms: number
  readonly where: string
}

/** Format 2 adds `namespace` to the header, and format 3 adds `snapshot`. */
const recordingFormats: ReadonlyArray<unknown> = [1, 2, 3]

/** Release 0.7.0 did not mark a snapshot. Only --snapshot made it list RuntimeClasses unasked, and end so soon. */
const unmarkedSnapshot_max_ms = 30_000
/** With --resources, such a snapshot has no change, and ends right after its last list. */
const listsOnly_max_ms = 1_000

const keyOf = (object: any): string => {
  const { name = "(no name)", namespace } = object?.metadata ?? {}
  return [namespace, name].filter((part) => typeof part === "string" && part !== "").join("/")
}

export class RecordingReader {
  /** The objects whose last version was left out, each as "RESOURCE KEY". */
  readonly #leftOut = new Set<string>()
  #lastList_ms = -Infinity
  #hasChanges = false
  readonly #facts: Facts
  readonly #account: Account
  readonly #streams = new Streams()
  #at_ms = -Infinity
  #runtimeClasses_ms = -Infinity

  constructor(facts: Facts, account = new Account("", "recording")) {
    this.#facts = facts
    this.#account = account
    facts.streams.push(this.#streams)
  }

  read(line: RecordedLine, where: string): Observation | undefined {
    this.#account.read()
    const observation = this.#read(line, where)
    if (observation === undefined) return undefined
    if (observation.what !== "change" && observation.what !== "listed") this.#account.skip("control", where)
    this.#streams.onEvent(observation)
    return observation
  }
  #read(line: RecordedLine, where: string): Observation | undefined {
    if (line.recording !== undefined) return this.#header(line, where)
    const { at, resource, type, what } = line
    if (typeof type !== "string" || !(resource === undefined || typeof resource === "string")) {
      return void this.#account.skip("unrecognized", where)
    }
    if (at !== undefined || this.#at_ms === -Infinity) {
      const at_ms = typeof at === "string" ? Date.parse(at) - epoch_ms : NaN
      if (Number.isNaN(at_ms)) throw new BadInputFile(`${where}: "at" is not a time: ${JSON.stringify(at)}`)
      this.#at_ms = Math.max(this.#at_ms, at_ms)
    }
    const at_ms = this.#at_ms
    if (resource === "runtimeclasses" && this.#runtimeClasses_ms === -Infinity) this.#runtimeClasses_ms = at_ms
    const isSoonAfterClasses = at_ms - this.#runtimeClasses_ms < unmarkedSnapshot_max_ms
    if (type === "END" && (isSoonAfterClasses || at_ms - this.#lastList_ms < listsOnly_max_ms)) {
      this.#facts.isRecordedSnapshot = true
    }
    if (type === "LIST" && !this.#hasChanges) this.#lastList_ms = at_ms
    if (["ADDED", "MODIFIED", "DELETED"].includes(type)) {
      this.#hasChanges = true
      this.#lastList_ms = -Infinity
    }
    if (resource !== undefined) {
      const isKnown = kindOf(resource) !== undefined || isOpenResource(resource)
      return this.#readWatchLine(line, isKnown ? resource : `${resource}@`, { at_ms, where })
    }
    if (changeTypes.has(type)) throw new BadInputFile(`${where}: the ${type} event has no "resource"`)
    return type === "FAULT" ? { what: "disturbed", at_ms, where, why: String(what) } : { what: "ticked", at_ms, where }
  }

  #header({ flags, namespace, recording, snapshot, versions }: RecordedLine, where: string): undefined {
    if (!recordingFormats.includes(recording)) {
      throw new BadInputFile(`${where}: the recording has format ${JSON.stringify(recording)}, and this version of ` +
        `Plimsoll reads formats ${recordingFormats.slice(0, -1).join(", ")} and ${recordingFormats.at(-1)}`)
    }
    this.#facts.flags = { ...this.#facts.flags, ...(flags as object | undefined) }
    if (typeof namespace === "string") {
      this.#facts.namespaces = [namespace]
      this.#facts.notes.push(`${where}: only the namespace ${namespace} was recorded`)
    }
    if (snapshot === true) this.#facts.isRecordedSnapshot = true
    this.#facts.release = releaseOf(versions?.apiserver) ?? this.#facts.release
    this.#account.skip("control", where)
  }

  #readWatchLine(line: RecordedLine, resource: string, { at_ms, where }: Placed): Observation | undefined {
    const { object, type = "" } = line
    const account = this.#account
    const changeType = changeTypes.get(type)
    if (changeType !== undefined) {
      if (!isStored(object)) {
        this.#leaveOut(object, resource, { at_ms, where })
        return { what: "incomplete", at_ms, where, need: resource, revision: 0 }
      }
      const hole = this.#leftOut.delete(`${resource} ${keyOf(object)}`) && { isAfterHole: true as const }
      const revision = revisionOf(object)
      return { what: "change", at_ms, where, account, type: changeType, resource, revision, object, ...hole }
    }
    const revision = Number((type === "OPENED" ? line : object?.metadata)?.resourceVersion ?? 0) || 0
    switch (type) {
      case "LIST": {
        const objects = itemsOf(object ?? {})
        if (revision === 0) throw new BadInputFile(`${where}: the list has no metadata.resourceVersion`)
        for (const item of objects) if (!isStored(item)) this.#leaveOut(item, resource, { at_ms, where })
        return { what: "listed", at_ms, where, account, resource, revision, objects: objects.filter(isStored) }
      }
      case "OPENED":
        return { what: "opened", at_ms, where, resource, revision }
      case "BOOKMARK":
        return { what: "passed", at_ms, where, resource, revision }
      case "ERROR":
        return !endsInLoss(object) ? { what: "closed", at_ms, where, resource }
          : { what: "gap", at_ms, where, resource, revision: 0, why: String(object?.message ?? "the watch failed") }
      case "CLOSED":
      case "FAILED":
        return { what: "closed", at_ms, where, resource }
      default:
        return void account.skip("unrecognized", where)
    }
  }

  /** The object is a finding. Its absence from the checked events must not count as absence from the cluster. */
  #leaveOut(object: any, resource: string, placed: Placed): void {
    const field = faultyIdentityField(object)!
    this.#facts.unidentified.push({ ...placed, resource, field, key: keyOf(object) })
    this.#facts.partial.add(resource)
    this.#leftOut.add(`${resource} ${keyOf(object)}`)
  }
}
