/** What a chart's values.schema.json says about its keys. Helm validates; this only chooses the values to try. */
import { isDeepStrictEqual } from "node:util"
import { isRecord } from "#model/objects/record.ts"
import { isEmpty, type KeyPath, type Setting, valueAt } from "#harness/modes/manifests/values/setting.ts"
import { listAt, textAt } from "#harness/manifests/gitops/release.ts"

type Node = Readonly<Record<string, unknown>>

const depth_max = 8

const typesOf = (node: Node): ReadonlyArray<unknown> => [node["type"] ?? []].flat()

export class ValuesSchema {
  readonly #root: unknown

  constructor(root: unknown) {
    this.#root = root
  }

  /** The keys that it lists. */
  paths(node: unknown = this.#root, path: KeyPath = []): ReadonlyArray<KeyPath> {
    if (path.length >= depth_max) return []
    return Object.entries(Object(this.#resolved(node)["properties"])).flatMap(([key, child]) => [
      [...path, key],
      ...this.paths(child, [...path, key])
    ])
  }

  /** The values that it offers for the key. */
  settingsOf(path: KeyPath, held: unknown): ReadonlyArray<Setting> {
    const node = this.#nodeAt(path) ?? {}
    const types = typesOf(node)
    const choices = types.includes("boolean") && !("enum" in node) ? [true, false] : listAt(node, "enum")
    const needsNumber = isEmpty(held) && types.some((type) => type === "integer" || type === "number")
    const examples = [...listAt(node, "examples"), ...(needsNumber ? [node["minimum"] || 1] : [])]
    return [
      ...choices.map((value): Setting => ({ path, value, trust: "choice" })),
      ...examples.map((value): Setting => ({ path, value, trust: "example" }))
    ].filter(({ value }) => !isEmpty(value))
  }

  /** False if it plainly refuses the setting. */
  admits({ path, value }: Setting): boolean {
    const node = this.#nodeAt(path)
    if (node === undefined) return false
    if ("const" in node) return isDeepStrictEqual(node["const"], value)
    if ("enum" in node) return listAt(node, "enum").some((option) => isDeepStrictEqual(option, value))
    const types = typesOf(node)
    const type = Array.isArray(value) ? "array" : typeof value
    return types.length === 0 || types.includes(type) || (Number.isInteger(value) && types.includes("integer"))
  }

  #resolved(node: unknown): Node {
    const pointer = textAt(node, "$ref")
    const target = pointer?.startsWith("#/") ? valueAt(this.#root, pointer.split("/").slice(1)) : node
    return isRecord(target) ? target : {}
  }

  /** Undefined if the schema forbids the key. */
  #nodeAt(path: KeyPath): Node | undefined {
    let node = this.#resolved(this.#root)
    for (const key of path) {
      const [patterned] = Object.values(Object(node["patternProperties"]))
      const child = valueAt(node, ["properties", key]) ?? patterned ?? node["additionalProperties"]
      if (child === false) return undefined
      node = this.#resolved(child)
    }
    return node
  }
}
