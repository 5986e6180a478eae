/** Lists the objects of one resource in one column of a table. Equal listings are one object. */
import type { Mover, Unobserved } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import { withVersion } from "#model/composition/resource-versions.ts"
import { asViewed } from "#harness/model-check/explore/composition/anonymity.ts"
import type { Memoization } from "#harness/model-check/explore/composition/memoization.ts"
import { absent, keyOfNumbers, memo, type Pool } from "#harness/model-check/explore/composition/pool.ts"
import { kindOf, type Listing } from "#harness/model-check/explore/composition/reads.ts"
import type { Row } from "#harness/model-check/explore/composition/rows.ts"

export interface Reading {
  readonly listing: Listing
  /** The row of each of its objects. */
  readonly rows: ReadonlyArray<Row>
  /** Its objects, with one for each distinct row. Only anonymous objects can have equal rows. */
  readonly subjects: ReadonlyArray<Stored>
}

interface Columns {
  readonly rows: ReadonlyArray<Row>
  readonly authors: ReadonlyArray<Mover | undefined>
}

const emptyReading: Reading = { listing: { objects: [], unobserved: [] }, rows: [], subjects: [] }

export const writesAfter = ({ cells }: Row, column: number): number =>
  cells.filter((cell, at) => at > column && cell !== cells[at - 1]).length

const byName = (a: Row, b: Row): number => (a.name === b.name ? 0 : a.name! < b.name! ? -1 : 1)

export class Listings {
  /** The names that the listings have given to anonymous objects. */
  readonly viewedNames = new Set<string>()
  readonly #listings = new Map<string, Listing>([["", emptyReading.listing]])
  readonly #viewed: (position: number, version: number) => Stored | undefined
  readonly #versioned: (age: number, object: Stored) => Stored

  constructor(pool: Pool, memoization: Memoization) {
    this.#viewed = memoization.byArguments((position: number, version: number) => {
      const object = pool.objectOf(version)
      const viewed = object && asViewed(position, object)
      if (viewed !== object) this.viewedNames.add(viewed!.metadata.name)
      return viewed
    })
    this.#versioned = memoization.byArguments((age: number, object: Stored) => pool.shared(withVersion(object, age)))
  }

  /** As a user's controller reads them: with resourceVersions. No object is anonymous in its scope. */
  readVersioned(columns: Columns, column: number, resource: string): Reading {
    const { listing: plain, rows } = this.read(columns, column, resource)
    const ages = rows.map((row) => writesAfter(row, column))
    const key = `versions ${keyOfNumbers([...rows.map(({ cells }) => cells[column]!), ...ages])}`
    const listing = memo(this.#listings, key, () => ({
      objects: plain.objects.map((object, index) => this.#versioned(ages[index]!, object)),
      unobserved: []
    }))
    return { listing, rows, subjects: listing.objects }
  }

  read({ authors, rows: all }: Columns, column: number, resource: string): Reading {
    const kind = kindOf(resource)
    const ofKind = all.filter((row) => row.kind === kind)
    if (ofKind.length === 0) return emptyReading
    const rows = ofKind.filter(({ cells }) => cells[column] !== absent)
    rows.sort((a, b) => byName(a, b) || a.cells[column]! - b.cells[column]!)
    const versions = rows.map(({ cells }) => cells[column]!)
    const unobserved: Array<Unobserved> = []
    let key = keyOfNumbers(versions)
    for (let at = column; at < authors.length; at++) {
      const author = authors[at]?.name
      const row = ofKind.find(({ cells }) => cells[at] !== cells[at + 1])
      if (author === undefined || row === undefined) continue
      const position = rows.includes(row) ? rows.indexOf(row) : rows.length + at
      const [before, after] = [row.cells[at]!, row.cells[at + 1]!]
      unobserved.push({ author, before: this.#viewed(position, before), after: this.#viewed(position, after) })
      key += keyOfNumbers([absent, position, before, after]) + author
    }
    const listing = memo(this.#listings, key, () => ({
      objects: versions.map((version, position) => this.#viewed(position, version)!),
      unobserved
    }))
    const subjects = listing.objects.filter((_, position) => position === 0 || rows[position] !== rows[position - 1])
    // The copy has no spare capacity, and the search keeps very many.
    return { listing, rows: rows.slice(), subjects: subjects.length < rows.length ? subjects : listing.objects }
  }
}
