/** Reads and replaces the parts of a JSON value without changing the value itself. */

/** Object keys and array indexes, from the root. */
export type Path = ReadonlyArray<string | number>

export const isComposite = (value: unknown): value is Record<string | number, unknown> =>
  typeof value === "object" && value !== null

export const valueAt = (value: unknown, path: Path): unknown =>
  path.reduce((part, key) => isComposite(part) ? part[key] : undefined, value)

/** A copy with the part replaced, or removed if `part` is undefined. A path without a parent changes nothing. */
export const replaced = <T>(value: T, path: Path, part: unknown): T => {
  const [key, ...rest] = path
  if (key === undefined) return part as T
  if (!isComposite(value)) return value
  const child = replaced(value[key], rest, part)
  if (child === value[key]) return value
  if (Array.isArray(value)) {
    return [...value.slice(0, key as number), ...child === undefined ? [] : [child],
      ...value.slice(key as number + 1)] as T
  }
  if (child !== undefined) return { ...value, [key]: child }
  const { [key]: _, ...others } = value
  return others as T
}

export const keysOf = (value: unknown): Path =>
  Array.isArray(value) ? [...value.keys()] : isComposite(value) ? Object.keys(value) : []

/** Every part with its path, parents first. */
export const partsOf = (value: unknown, path: Path = []): ReadonlyArray<readonly [Path, unknown]> =>
  [[path, value], ...keysOf(value).flatMap((key) => partsOf(valueAt(value, [key]), [...path, key]))]

/** The path as text, with `*` for each array index. */
export const patternOf = (path: Path): string => path.map((key) => typeof key === "number" ? "*" : key).join(".")
