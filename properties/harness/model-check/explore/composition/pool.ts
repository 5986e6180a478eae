/** Gives equal JSON values the same number, so that the search compares numbers and computes each result once. */
import type { Stored } from "#model/composition/requests.ts"

/** Computes `make` once for each key. */
export const memo = <Key, Value>(table: Map<Key, Value>, key: Key, make: () => Value): Value => {
  let value = table.get(key)
  if (value === undefined) {
    value = make()
    table.set(key, value)
  }
  return value
}

/** A short key for a list of unsigned 32-bit numbers. */
export const keyOfNumbers = (numbers: ReadonlyArray<number>): string => {
  const codes: Array<number> = []
  for (const number of numbers) codes.push(number & 0xffff, number >>> 16)
  return String.fromCharCode(...codes)
}

/** The number that stands for an absent object. */
export const absent = 0

export class Pool {
  readonly #values: Array<object | undefined> = [undefined]
  readonly #byText = new Map<string, number>()
  /** A new object shares most of its parts with known ones, and those are not read again. */
  readonly #byIdentity = new WeakMap<object, number>()
  readonly #freezes: boolean

  /** With `freezes`, a function that changes a value throws. Otherwise it would change every state with that value. */
  constructor(freezes: boolean) {
    this.#freezes = freezes
  }

  /** Returns the same object for all equal values. */
  shared<Value extends object>(value: Value): Value {
    return this.#values[this.idOf(value)] as Value
  }

  idOf(value: object | undefined): number {
    if (value === undefined) return absent
    let id = this.#byIdentity.get(value)
    if (id === undefined) {
      id = memo(this.#byText, this.#textOf(value), () => this.#values.push(value) - 1)
      this.#byIdentity.set(value, id)
      if (this.#freezes) Object.freeze(value)
    }
    return id
  }

  objectOf(id: number): Stored | undefined {
    return this.#values[id] as Stored | undefined
  }

  #textOf(value: object): string {
    const fields = value as Readonly<Record<string, unknown>>
    const isList = Array.isArray(value)
    let text = isList ? "[" : "{"
    for (const key of isList ? Object.keys(value) : Object.keys(value).sort()) {
      const field = fields[key]
      if (field === undefined) continue
      const isNested = typeof field === "object" && field !== null
      text += `${key}\n${isNested ? `#${this.idOf(field)}` : JSON.stringify(field)}\n`
    }
    return text
  }
}
