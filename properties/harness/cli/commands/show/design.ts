/** `show --why` on the trace of a user's design. */
import { row } from "#harness/report/terminal.ts"
import type { Header } from "#traces/format.ts"

/** The steps of the counterexample, each with what its controller had in its caches. */
export const designText = ({ steps }: NonNullable<Header["design"]>): string => {
  const lines = steps.flatMap(({ says, seen }, index) => [
    `${String(index + 1).padStart(2)}. ${says}`,
    ...seen.map((text) => `      had seen ${text}`)
  ])
  return lines.length === 0 ? row("Steps", "none: the first state violates the property") : row("Steps", ...lines)
}
