/** The charts as claims of a report. */
import type { Coverage } from "#harness/checks/conformance/coverage.ts"
import { conformsTo } from "#harness/checks/violation.ts"
import { sumOf } from "#harness/counts.ts"
import type { Claim } from "#harness/report/report.ts"

/** The premises of a chart are the transitions that it took. */
export const chartClaims = (coverage: Coverage, selected: ReadonlySet<string>): ReadonlyArray<Claim> =>
  Object.entries(coverage.counts())
    .filter(([id]) => selected.has(id))
    .map(([id, { transitions }]) => ({
      id,
      says: conformsTo(id),
      kind: "chart",
      isRequested: false,
      premises: sumOf(transitions, Number),
      exempted: {}
    }))
