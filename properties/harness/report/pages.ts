/** Writes the HTML pages of traces. */
import type { Link } from "#harness/explain/link.ts"
import { chainOfTrace } from "#harness/explain/subjects.ts"
import { writeShown } from "#harness/report/outcome.ts"
import { describeViolation } from "#harness/report/violation.ts"
import { type ShownTrace, tracePage } from "#harness/report/pages/trace-page.ts"
import { withoutSecretValues } from "#harness/report/secret-values.ts"
import { withoutContents } from "#harness/report/page-contents.ts"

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
  writeShown(file, tracePage({ ...shown, chain }), isPrivate || holdsSecret(trace))
  return chain
}
