/** Reads typed fields from a body that the HTTP server answers itself. A field of another type is a bad request. */
import { invalidRequest } from "#impl/http/refusals.ts"
import { isRecord } from "#model/objects/record.ts"

export class BodyFields {
  readonly given: Readonly<Record<string, unknown>>
  readonly #prefix: string

  /** Throws Refusal, as do the methods. */
  constructor(value: unknown, path = "") {
    if (!isRecord(value)) throw invalidRequest(`${path || "the body"} is not an object`)
    this.given = value
    this.#prefix = path && `${path}.`
  }

  has(name: string): boolean {
    return (this.given[name] ?? undefined) !== undefined
  }

  object(name: string): BodyFields {
    return new BodyFields(this.given[name] ?? {}, this.#prefix + name)
  }

  text(name: string): string {
    return this.#read(name, "", "a string", (value) => typeof value === "string")
  }

  texts(name: string): ReadonlyArray<string> {
    return this.#read(name, [], "a list of strings",
      (value) => Array.isArray(value) && value.every((one) => typeof one === "string"))
  }

  integer(name: string, absent: number): number {
    return this.#read(name, absent, "an integer", Number.isInteger)
  }

  #read<T>(name: string, absent: T, type: string, isValid: (value: unknown) => boolean): T {
    const value = this.given[name] ?? absent
    if (!isValid(value)) throw invalidRequest(`${this.#prefix}${name} is not ${type}`)
    return value as T
  }
}
