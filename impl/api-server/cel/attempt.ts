/** Runs CEL programs whose errors are results. */
import { CostExceeded } from "#model/objects/cel/cost.ts"
import { CelError } from "#model/objects/cel/values.ts"

/** Returns the value, or the Error of the evaluation. */
export const attempt = (run: () => unknown): unknown => {
  try {
    return run()
  } catch (error) {
    if (error instanceof CelError || error instanceof CostExceeded) return error
    throw error
  }
}

/** MaxEvaluatedMessageExpressionSizeBytes. */
const message_max = 5 * 1024

/** The result of a messageExpression is ignored if it is an error, or no single line. */
export const asMessage = (result: unknown): string | undefined => {
  const text = typeof result === "string" ? result.trim() : ""
  return text === "" || text.includes("\n") || text.length > message_max ? undefined : text
}
