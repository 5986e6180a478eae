/** A row is the recent versions of one object, oldest first. Equal rows are one `Row`. */
import { absent, memo, type Pool } from "#harness/model-check/explore/composition/pool.ts"

export interface Row {
  readonly id: number
  /** The ids of the versions in the pool. */
  readonly cells: ReadonlyArray<number>
  readonly latest: number
  /** Both are undefined if the object is absent in every version. */
  readonly kind: string | undefined
  readonly name: string | undefined
  /** What has been derived from it, by the version that was added, by the versions dropped, and by node. */
  readonly extended: Map<number, Row>
  readonly trimmed: Array<Row | undefined>
  readonly moved: Array<Row | undefined>
}

export class Rows {
  readonly pool: Pool
  readonly #rows = new Map<string, Row>()

  constructor(pool: Pool) {
    this.pool = pool
  }

  of(cells: ReadonlyArray<number>): Row {
    return memo(this.#rows, cells.join(), () => {
      const object = this.pool.objectOf(cells.find((cell) => cell !== absent) ?? absent)
      return {
        id: this.#rows.size,
        cells,
        latest: cells.at(-1)!,
        kind: object?.kind,
        name: object?.metadata.name,
        extended: new Map(),
        trimmed: [],
        moved: []
      }
    })
  }

  extended(row: Row, version: number): Row {
    return row.extended.get(version) ?? memo(row.extended, version, () => this.of([...row.cells, version]))
  }

  /** Without its oldest versions. */
  trimmed(row: Row, count: number): Row {
    return (row.trimmed[count] ??= this.of(row.cells.slice(count)))
  }
}
