/** Shows a description from the model, with the parts between backticks as code. */
import type { JSX } from "preact"

export const prose = (text: string): ReadonlyArray<JSX.Element | string> =>
  text.split("`").map((part, i) => i % 2 === 0 ? part : <code>{part}</code>)
