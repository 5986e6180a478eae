/** The data of the small store: a list of versions, which it also appends to a file. */
import { appendFileSync, existsSync, readFileSync } from "node:fs"

export interface Version {
  readonly key: string
  /** In base64. Absent for a deletion. */
  readonly value?: string | undefined
  readonly createRevision: number
  readonly modRevision: number
  readonly version: number
}

export interface KeyRange {
  readonly key: string
  readonly rangeEnd?: string
}

export const contains = ({ key, rangeEnd }: KeyRange, version: Version): boolean =>
  rangeEnd ? version.key >= key && version.key < rangeEnd : version.key === key

export class Data {
  readonly versions: Array<Version>
  readonly #file: string

  constructor(file: string) {
    this.#file = file
    const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : []
    // A kill may have cut a line short.
    this.versions = lines.filter((line) => line.endsWith("}")).map((line) => JSON.parse(line) as Version)
  }

  get revision(): number {
    return this.versions.at(-1)?.modRevision ?? 1
  }

  /** In the order in which the keys were first written. */
  list(range: KeyRange, revision: number = Infinity): Array<Version> {
    const known = this.versions.filter((version) => version.modRevision <= revision && contains(range, version))
    return [...new Map(known.map((version) => [version.key, version])).values()].filter(
      ({ value }) => value !== undefined
    )
  }

  add(key: string, value: string | undefined, modRevision: number): Version {
    const { createRevision = modRevision, version = 0 } = this.list({ key })[0] ?? {}
    this.versions.push({ key, value, createRevision, modRevision, version: version + 1 })
    return this.versions.at(-1)!
  }

  save(version: Version): void {
    appendFileSync(this.#file, `\n${JSON.stringify(version)}`)
  }
}
