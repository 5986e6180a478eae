/**
 * Applies a JSON patch as Kubernetes does. Unlike in RFC 6902, an absent key reads as null, so that it can be replaced,
 * tested and copied; an absent value is null; and a negative index counts from the end.
 * Source: gopkg.in/evanphx/json-patch.v4 patch.go, which v1.36 uses.
 */
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"

type Fields = Readonly<Record<string, unknown>>
type Edit = (container: object, key: string) => object

/** kube-apiserver's JSONPatchMaxCopyBytes. */
const copied_max_bytes = 3 * 1024 * 1024

class Inapplicable extends Error {}
const fail = (): never => {
  throw new Inapplicable()
}

const containerOf = (value: unknown): object => (typeof value === "object" && value !== null ? value : fail())

/** Text before the first slash is ignored. */
const keysOf = (pointer: unknown): ReadonlyArray<string> => {
  if (typeof pointer !== "string" || !pointer.includes("/")) return fail()
  return pointer
    .split("/")
    .slice(1)
    .map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"))
}

const indexOf = (key: string, length: number): number => {
  const index = Number(key)
  if (!/^[+-]?\d+$/.test(key) || index >= length || index < -length) fail()
  return index < 0 ? index + length : index
}

const childOf = (container: object, key: string): unknown =>
  Array.isArray(container) ? container[indexOf(key, container.length)] : (ownValue(container as Fields, key) ?? null)

const valueAt = (document: object, pointer: unknown): unknown =>
  keysOf(pointer).reduce<unknown>((value, key) => childOf(containerOf(value), key), document)

const replace =
  (value: unknown): Edit =>
  (container, key) =>
    Array.isArray(container) ? container.with(indexOf(key, container.length), value) : { ...container, [key]: value }

const add =
  (value: unknown): Edit =>
  (container, key) => {
    if (!Array.isArray(container)) return { ...container, [key]: value }
    return container.toSpliced(key === "-" ? container.length : indexOf(key, container.length + 1), 0, value)
  }

const remove: Edit = (container, key) => {
  if (Array.isArray(container)) return container.toSpliced(indexOf(key, container.length), 1)
  const { [key]: _removed, ...rest } = container as Fields
  return Object.hasOwn(container, key) ? rest : fail()
}

const edited = (container: object, [key = "", ...rest]: ReadonlyArray<string>, edit: Edit): object => {
  if (rest.length === 0) return edit(container, key)
  return replace(edited(containerOf(childOf(container, key)), rest, edit))(container, key)
}

const applyOperation = (document: object, { from, op, path, value = null }: Fields): object => {
  switch (op) {
    case "add":
      return edited(document, keysOf(path), add(value))
    case "remove":
      return edited(document, keysOf(path), remove)
    case "replace":
      return path === "" ? containerOf(value) : edited(document, keysOf(path), replace(value))
    case "move":
      return edited(edited(document, keysOf(from), remove), keysOf(path), add(valueAt(document, from)))
    case "copy":
      return edited(document, keysOf(path), add(valueAt(document, from)))
    case "test":
      return equal(path === "" ? document : valueAt(document, path), value) ? document : fail()
    default:
      return fail()
  }
}

/** Undefined if an operation does not apply. The result shares its unchanged parts with the target. */
export const applyJsonPatch = (target: object, operations: ReadonlyArray<unknown>): object | undefined => {
  let document = target
  let copied_bytes = 0
  try {
    for (const given of operations) {
      const operation = containerOf(given) as Fields
      if (operation["op"] === "copy") copied_bytes += JSON.stringify(valueAt(document, operation["from"])).length
      if (copied_bytes > copied_max_bytes) return undefined
      document = applyOperation(document, operation)
    }
    return document
  } catch (error) {
    if (error instanceof Inapplicable) return undefined
    throw error
  }
}
