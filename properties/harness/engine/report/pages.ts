/** Writes the HTML pages of traces. */
import type { Link } from "#properties/harness/engine/explain/link.ts"
import { chainOfTrace } from "#properties/harness/engine/explain/subjects.ts"
import { writeText } from "#properties/harness/engine/report/outcome.ts"
import { describeViolation } from "#properties/harness/engine/report/violation.ts"
import { type ShownTrace, tracePage } from "#properties/harness/engine/pages/trace-page.ts"
import { withoutSecretValues } from "#properties/harness/engine/report/secret-values.ts"
import { withoutContents } from "#properties/harness/engine/report/page-contents.ts"

const holdsSecret = ({ lines }: ShownTrace): boolean =>
  lines.some(({ event }) => "object" in event && "resource" in event && event.resource === "secrets")

/**
 * Returns the chain with which the page begins. Only its owner can read the page if `isPrivate` is set or the trace
 * holds a Secret. Throws BadInput.
 */
export const writeTracePage = (file: string, trace: ShownTrace, isPrivate = false): ReadonlyArray<Link> => {
  const { broke } = trace.header
  const header = broke?.id === undefined ? trace.header
    : { ...trace.header, broke: { ...broke, ...describeViolation({ ...broke, id: broke.id }) } }
  const shown = withoutContents(withoutSecretValues({ ...trace, header }))
  const chain = trace.at === undefined ? chainOfTrace(shown) : []
  writeText(file, tracePage({ ...shown, chain }), isPrivate || holdsSecret(trace))
  return chain
}
