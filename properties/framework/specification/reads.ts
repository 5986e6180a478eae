/** Shows which fields of a view and of a write a condition reads. */

export type Path = ReadonlyArray<string | number>

export interface Read {
  readonly path: Path
  readonly value: unknown
}

const isPlain = (value: unknown): value is object =>
  Array.isArray(value) ||
  (typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype)

/** Returns a copy of `root` that reports each read. It does not see into sets, maps, classes or functions. */
export const recordingReads = <Root>(root: Root, onRead: (read: Read) => void): Root => {
  // Rules compare objects by identity, so each object has one copy.
  const copies = new Map<object, object>()
  const copyOf = (original: object, path: Path): object => {
    const known = copies.get(original)
    if (known !== undefined) return known
    const isList = Array.isArray(original)
    // A proxy may not replace the fields of a frozen object.
    const copy = new Proxy(isList ? [...original] : { ...original }, {
      get: (target, key) => {
        const value: unknown = Reflect.get(target, key)
        if (typeof key === "symbol" || typeof value === "function") return value
        const inner = [...path, isList && key !== "length" ? Number(key) : key]
        onRead({ path: inner, value })
        return isPlain(value) ? copyOf(value, inner) : value
      }
    })
    copies.set(original, copy)
    return copy
  }
  return isPlain(root) ? (copyOf(root, []) as Root) : root
}

/** "spec.containers[0].image". */
export const pathText = (path: Path): string =>
  path
    .map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`))
    .join("")
    .replace(/^\./, "")
