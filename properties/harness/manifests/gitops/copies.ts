/** The temporary folders that hold other revisions and generated artifacts, and the names that reports give them. */
import { cpSync, mkdtempSync, realpathSync } from "node:fs"
import { join, resolve, sep } from "node:path"
import { isBelow } from "#harness/files/paths.ts"

export class Copies {
  readonly #scratch: () => string
  readonly #folders = new Map<string, string>()
  /** By the path of a copied file. */
  readonly #originals = new Map<string, string>()
  /** What stands for the path of a folder in a report. */
  readonly #labels = new Map<string, string>()

  constructor(scratch: () => string) {
    this.#scratch = scratch
  }

  /** The folder with this key. `fill` writes it the first time. Reports name its files by `label` and their path. */
  folder(key: string, label: string, fill: (folder: string) => void): string {
    const known = this.#folders.get(key)
    if (known !== undefined) return known
    const folder = realpathSync(mkdtempSync(join(this.#scratch(), "source-")))
    this.#labels.set(folder, label)
    fill(folder)
    this.#folders.set(key, folder)
    return folder
  }

  copy(original: string, copy: string): void {
    cpSync(original, copy, { dereference: true })
    this.#originals.set(copy, original)
  }

  has(path: string): boolean {
    return [...this.#labels.keys()].some((folder) => isBelow(resolve(path), folder))
  }

  /** The file that a copy was made of. Any other path is returned as it is. */
  originalOf(path: string): string {
    return this.#originals.get(path) ?? path
  }

  /** Replaces the temporary paths in a text. */
  named(text: string): string {
    let result = this.originalOf(text)
    for (const [folder, label] of this.#labels)
      result = result.replaceAll(folder + sep, label).replaceAll(folder, label)
    return result
  }
}
