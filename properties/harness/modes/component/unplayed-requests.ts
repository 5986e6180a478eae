/** A value of --case asks for a result. So the verdict is inconclusive if no case that it names was played. */
import type { CaseRow } from "#harness/modes/component/suite-report.ts"

/** `rowsOf` returns the rows of the cases that a value names. */
export const unplayedRequests = (
  names: ReadonlyArray<string>,
  rowsOf: (name: string) => ReadonlyArray<CaseRow>
): ReadonlyArray<string> =>
  names.flatMap((name) => {
    const rows = rowsOf(name)
    if (rows.some(({ status }) => status !== "skipped")) return []
    return `no case of --case ${name} was played: ${rows[0]?.reason ?? "it has none for this release of Kubernetes"}`
  })

export const withIdOrGroup = (rows: ReadonlyArray<CaseRow>, name: string): ReadonlyArray<CaseRow> =>
  rows.filter(({ group, id }) => id === name || group === name)
