/** The CEL library. Every run imports this file and few have rules, so the library is loaded on first use. */
import { createRequire } from "node:module"
import type * as Cel from "@marcbachmann/cel-js"

let loaded: typeof Cel | undefined
export const library = (): typeof Cel => loaded ??= createRequire(import.meta.url)("@marcbachmann/cel-js") as typeof Cel

const programs = new Map<string, Cel.ParseResult>()
/** Evaluates one of the library's own operations on `a` and `b`, such as "a + b". */
export const builtIn = (source: string, a: unknown, b?: unknown): unknown => {
  if (!programs.has(source)) programs.set(source, library().parse(source))
  return programs.get(source)!({ a, b })
}
