/** Finds out whether a user's property reads a hash or a stand-in of a ConfigMap's or a variable's value. */
import { Predicate } from "effect"
import type { ApiObject } from "#model/kinds.ts"
import { keepingFlags, replacedValue } from "#properties/framework/expectations/hidden-values.ts"
import { withGetters } from "#harness/checks/watched-secrets.ts"
import { withChildren } from "#harness/secrets/content-stand-ins.ts"

const isHidden = (value: unknown): boolean => typeof value === "string" && replacedValue.test(value)

/** These parts of an object are large, and have no hidden values. */
const skipped: ReadonlySet<string> = new Set(["managedFields", "status"])

export class WatchedContents {
  /** A part that two versions of an object share stays shared. */
  readonly #copies = new WeakMap<object, object>()
  readonly #onRead: () => void

  /** `onRead` gets the reason why the reading property cannot be decided. */
  constructor(onRead: (why: string) => void) {
    this.#onRead = () => onRead(`it reads a hidden value of a ConfigMap or of env; ${keepingFlags}`)
  }

  /** Returns the same object if it has no hidden value. A Secret has its own flag, and is watched separately. */
  of(object: ApiObject): ApiObject {
    return object.kind === "Secret" ? object : (this.#watched(object) as ApiObject)
  }

  #watched(value: unknown): unknown {
    if (!Predicate.isObjectKeyword(value)) return value
    if (!this.#copies.has(value)) this.#copies.set(value, this.#copy(value))
    return this.#copies.get(value)
  }

  #copy(value: object): object {
    const copy = withChildren(value, (child, key) => (skipped.has(key) ? child : this.#watched(child)))
    const hasHidden = Object.values(copy).some(isHidden)
    return hasHidden ? withGetters(copy, isHidden, this.#onRead) : copy
  }
}
