/** The views that a mover may have. Each cache shows any commit from the one that it has reached to the last. */
import type { Mover } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import { storedPrefix } from "#model/composition/design/chart-syncs.ts"
import type { Read } from "#harness/model-check/explore/composition/reads.ts"
import type { Behind, Store, Tables } from "#harness/model-check/explore/composition/tables.ts"

export interface View {
  readonly read: Read
  /** It gains an entry when `read` first meets a table whose cache may lag. */
  behind: Behind
}

const fresh: Behind = []

export const isStale = (behind: Behind): boolean => behind.some(({ commits }) => commits > 0)

/**
 * Calls `visit` for each subject in each view. Only the call shows which tables the mover reads. So it first gets the
 * last commit of each, and is then repeated for their earlier commits.
 */
export const forEachView = (
  tables: Tables,
  store: Store,
  mover: Mover,
  visit: (subject: Stored, view: View) => void
): void => {
  const lagOf = (table: string): number => tables.lagOf(store, table, mover)
  const read: Read = (resource) => {
    if (resource.startsWith(storedPrefix)) {
      return tables.read(store, resource.slice(storedPrefix.length), 0, mover).listing
    }
    const table = tables.tableOf(resource)
    const chosen = view.behind.find((entry) => entry.table === table)
    if (chosen === undefined && lagOf(table) > 0) view.behind = [...view.behind, { table, commits: 0 }]
    return tables.read(store, resource, chosen?.commits, mover).listing
  }
  const view: View = { read, behind: fresh }

  const visitAll = (subject: Stored, chosen: Behind): void => {
    view.behind = chosen
    visit(subject, view)
    const { behind } = view
    for (let index = chosen.length; index < behind.length; index++) {
      const { table } = behind[index]!
      for (let commits = 1; commits <= lagOf(table); commits++) {
        visitAll(subject, [...behind.slice(0, index), { table, commits }])
      }
    }
  }

  const table = tables.tableOf(mover.of)
  const lag = lagOf(table)
  for (let commits = 0; commits <= lag; commits++) {
    const chosen = lag === 0 ? fresh : [{ table, commits }]
    for (const subject of tables.read(store, mover.of, commits, mover).subjects) visitAll(subject, chosen)
  }
}
