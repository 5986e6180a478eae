/** Limits the work of one evaluation of a CEL expression. It counts operations, so every machine gives one result. */
import type { ASTNode } from "@marcbachmann/cel-js"
import { childrenOf, loopMacros } from "#properties/expectations/syntax.ts"

/** Kubernetes allows 1,000,000 for a rule about one object; an expectation may compare all pairs of a set. */
export const celCost_max = 3_000_000
const elementsPerOperation = 10
/** A loop goes on after an error, and an exception takes far longer than an operation. */
const errorCost = 100

export class CostExceeded extends Error {
  constructor() {
    super(`the expression exceeds the cost limit of ${celCost_max.toLocaleString("en-US")} operations`)
  }
}

const sizes = new WeakMap<object, number>()

/** The characters and elements of a value, at any depth. */
const sizeOf = (value: unknown): number => {
  if (typeof value === "string" || value instanceof Uint8Array) return value.length
  if (typeof value !== "object" || value === null) return 0
  const size = sizes.get(value) ?? Object.values(value).reduce<number>((sum, inner) => sum + 1 + sizeOf(inner), 0)
  sizes.set(value, size)
  return size
}

const cheapFunctions: ReadonlySet<string> = new Set(["bind", "condition", "dyn", "orValue", "ready", ...loopMacros])
const traversingOperators: ReadonlySet<string> = new Set(["==", "!=", "in", "+", "<", "<=", ">", ">="])

type Measure = (value: unknown) => number
const nothing: Measure = () => 0

/** How much of each operand the node traverses. */
const operandMeasure = (node: ASTNode): Measure => {
  if (node.op !== "call" && node.op !== "rcall") return traversingOperators.has(node.op) ? sizeOf : nothing
  if (node.args[0] === "size") return (value) => (Array.isArray(value) ? 0 : sizeOf(value))
  return cheapFunctions.has(node.args[0]) ? nothing : sizeOf
}

type Evaluate = (evaluator: unknown, node: unknown, context: unknown) => unknown

export class CostMeter {
  #spent = 0
  readonly #exceeded = new CostExceeded()

  constructor(root: ASTNode) {
    this.#attach(root, nothing)
  }

  /** Throws CostExceeded, also if an operator such as `||` has absorbed that error. */
  run(evaluate: () => unknown): unknown {
    this.#spent = 0
    try {
      return evaluate()
    } finally {
      this.#charge(0)
    }
  }

  #charge(cost: number): void {
    this.#spent += cost
    if (this.#spent > celCost_max) throw this.#exceeded
  }

  /** The library has no hook for this. Each node has an `evaluate` method, which replaces itself at its first call. */
  #attach(node: ASTNode, measure: Measure): void {
    let inner = (node as unknown as { readonly evaluate: Evaluate }).evaluate
    let isRunning = false
    const metered: Evaluate = (evaluator, self, context) => {
      if (isRunning) return inner.call(node, evaluator, self, context)
      this.#charge(1)
      isRunning = true
      try {
        const value = inner.call(node, evaluator, self, context)
        this.#charge(measure(value) / elementsPerOperation)
        return value
      } catch (error) {
        this.#spent += errorCost
        throw error
      } finally {
        isRunning = false
      }
    }
    Object.defineProperty(node, "evaluate", {
      get: () => metered,
      set: (next: Evaluate) => {
        inner = next
      }
    })
    for (const child of childrenOf(node)) this.#attach(child, operandMeasure(node))
  }
}
