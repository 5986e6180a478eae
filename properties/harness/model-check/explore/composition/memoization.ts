/**
 * Computes each result once. That is valid for functions that depend on nothing but their arguments and the objects
 * that they read, as the movers, changes and properties of a scope must.
 */
import type { Observed } from "#model/composition/mover.ts"
import { observedBy, type Read } from "#harness/model-check/explore/composition/reads.ts"

/** Arguments are compared by identity. The one with the most values should come last, which saves memory. */
export interface Memoization {
  byArguments<Args extends ReadonlyArray<unknown>, Result>(
    compute: (...args: Args) => Result
  ): (...args: Args) => Result
  /**
   * Also compares the resources that the function reads. So a kubelet's sync, for example, is computed once for all
   * states with the same Nodes. A remembered call makes the same reads as a computed one.
   */
  byReads<Args extends ReadonlyArray<unknown>, Result>(
    compute: (objects: Observed, ...args: Args) => Result
  ): (read: Read, ...args: Args) => Result
}

export const noMemoization: Memoization = {
  byArguments: (compute) => compute,
  byReads:
    (compute) =>
    (read, ...args) =>
      compute(observedBy(read), ...args)
}

/** A decision tree, which branches first on each argument and then on each resource that was read. */
class Tree<Result> {
  hasResult = false
  result: Result | undefined
  /** The resource that the function reads next. */
  resource: string | undefined
  /** Most nodes have one child, which needs no Map. */
  #firstKey: unknown
  #first: Tree<Result> | undefined
  #others: Map<unknown, Tree<Result>> | undefined

  child(key: unknown): Tree<Result> {
    if (this.#first === undefined) {
      this.#firstKey = key
      this.#first = new Tree()
    }
    if (key === this.#firstKey) return this.#first
    this.#others ??= new Map()
    let child = this.#others.get(key)
    if (child === undefined) {
      child = new Tree()
      this.#others.set(key, child)
    }
    return child
  }

  keep(result: Result): Result {
    this.hasResult = true
    this.result = result
    return result
  }
}

const descend = <Result>(root: Tree<Result>, keys: ReadonlyArray<unknown>): Tree<Result> => {
  let node = root
  for (const key of keys) node = node.child(key)
  return node
}

/** Runs the computation, and adds its reads and its result to the tree. */
const learn = <Result>(root: Tree<Result>, read: Read, compute: (objects: Observed) => Result): Result => {
  const resources = new Set<string>()
  const objects = observedBy((resource) => {
    resources.add(resource)
    return read(resource)
  })
  const result = compute(objects)
  let node = root
  for (const resource of resources) {
    node.resource = resource
    node = node.child(read(resource))
  }
  return node.keep(result)
}

export const memoization: Memoization = {
  byArguments(compute) {
    const root = new Tree<ReturnType<typeof compute>>()
    return (...args) => {
      const node = descend(root, args)
      return node.hasResult ? node.result! : node.keep(compute(...args))
    }
  },
  byReads(compute) {
    const root = new Tree<ReturnType<typeof compute>>()
    return (read, ...args) => {
      const start = descend(root, args)
      let node = start
      while (node.resource !== undefined) node = node.child(read(node.resource))
      return node.hasResult ? node.result! : learn(start, read, (objects) => compute(objects, ...args))
    }
  }
}
