/** Traverses the syntax tree of a CEL expression. */
import type { ASTNode } from "@marcbachmann/cel-js"

/** The operands, or the receiver and the arguments. */
export const childrenOf = (node: ASTNode): ReadonlyArray<ASTNode> => {
  if (node.op === "value") return []
  const parts: ReadonlyArray<unknown> = [node.args].flat(2)
  return parts.filter((part): part is ASTNode => typeof part === "object")
}

/** The macros that bind their first argument to each element of their receiver. */
export const loopMacros: ReadonlySet<string> = new Set(["all", "exists", "exists_one", "filter", "map"])
