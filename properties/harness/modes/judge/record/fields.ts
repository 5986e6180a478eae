/** Typed access to a mapping in a kubeconfig. An error names the field and never its value, which may be a secret. */
import { readFileSync } from "node:fs"
import { dirname, resolve } from "node:path"
import { isRecord } from "#model/objects/record.ts"
import { describeError, CannotRecord } from "#harness/modes/judge/record/errors.ts"

/** As in Go, a field that is absent, null or empty has its zero value. */
export class Fields {
  /** The file that contains the mapping. */
  readonly file: string
  /** The keys and indexes that lead to the mapping within the file. */
  readonly path: ReadonlyArray<string | number>
  readonly values: Readonly<Record<string, unknown>>

  constructor(value: unknown, file: string, path: ReadonlyArray<string | number> = []) {
    this.file = file
    this.path = path
    const values = value ?? {}
    if (!isRecord(values)) throw this.error("", "expected a mapping")
    this.values = values
  }

  error(key: string, problem: string): CannotRecord {
    const path = [...this.path, key].filter((step) => step !== "").join(".").replace(/\.(\d+)/g, "[$1]")
    return new CannotRecord(`${this.file}: ${path === "" ? "" : `${path}: `}${problem}`)
  }

  has(key: string): boolean {
    return (this.values[key] ?? "") !== ""
  }

  text(key: string): string {
    return this.#scalar(key, this.values[key])
  }

  texts(key: string): ReadonlyArray<string> {
    return this.#list(key).map((item) => this.#scalar(key, item))
  }

  /** Accepts the booleans of YAML 1.1, as Go's parser does. */
  flag(key: string): boolean {
    const text = this.text(key)
    if (/^(true|yes|y|on)$/i.test(text)) return true
    if (/^(false|no|n|off|)$/i.test(text)) return false
    throw this.error(key, "expected true or false")
  }

  mapping(key: string): Fields {
    return new Fields(this.values[key], this.file, [...this.path, key])
  }

  mappings(key: string): ReadonlyArray<Fields> {
    return this.#list(key).map((item, index) => new Fields(item, this.file, [...this.path, key, index]))
  }

  /** The path in the field, resolved against the directory of the kubeconfig. */
  filePath(key: string): string {
    return resolve(dirname(this.file), this.text(key))
  }

  /** Reads the file that `key` names, or else decodes the field `key`-data. */
  pem(key: string): Buffer | undefined {
    if (!this.has(key)) return this.has(`${key}-data`) ? Buffer.from(this.text(`${key}-data`), "base64") : undefined
    try {
      return readFileSync(this.filePath(key))
    } catch (error) {
      throw this.error(key, `cannot read ${this.filePath(key)}: ${describeError(error)}`)
    }
  }

  #scalar(key: string, value: unknown): string {
    if (typeof value === "object" && value !== null) throw this.error(key, "expected a string")
    return String(value ?? "")
  }

  #list(key: string): ReadonlyArray<unknown> {
    const value = this.values[key] ?? []
    if (!Array.isArray(value)) throw this.error(key, "expected a list")
    return value
  }
}
