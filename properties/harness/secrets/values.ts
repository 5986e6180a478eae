/** Finds the values of Secrets in objects, patches, requests, steps and events. The data may be malformed. */

/** Returns what takes the place of a value. `pointer` is its place in the Secret, such as "/data/password". */
export type Replace = (value: unknown, pointer: string) => unknown

/** The id of the warning that a command writes the values of Secrets to files. */
export const valuesWrittenId = "plimsoll.secret-values-written"

type Fields = Readonly<Record<string, unknown>>

const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype

/** Maps the items of an array or the fields of a plain object. Returns the same value if none of them changes. */
export const mapChildren = <T>(value: T, map: (child: unknown, key: string) => unknown): T => {
  if (!Array.isArray(value) && !isFields(value)) return value
  let copy: object | undefined
  for (const key of Object.keys(value)) {
    const child = (value as Fields)[key]
    const mapped = map(child, key)
    if (mapped === child) continue
    copy ??= Array.isArray(value) ? [...value] : { ...value }
    Reflect.set(copy, key, mapped)
  }
  return (copy ?? value) as T
}

export const isAnnotation = (pointer: string): boolean => pointer.startsWith("/metadata/annotations/")
export const isBase64Field = (pointer: string): boolean => pointer.startsWith("/data/")

/** Tools copy a Secret into its annotations, and a misspelt field may hold values too. "$" begins a patch directive. */
const publicPointer = /^\/(?:apiVersion|kind|type|immutable)$|^\/metadata\/(?!annotations|data|stringData)|\/\$/

/** These decide when and how a run deploys the Secret. */
const orderPointer =
  /^\/metadata\/annotations\/(?:plimsoll\/(?:deployed-by|release)$|helm\.sh\/hook|argocd\.[\w.]+\/(?:hook|sync-))/

/** Replaces the values in a Secret, or in a patch of one. */
export const replaceInSecret = <T>(part: T, replace: Replace, pointer = ""): T => {
  if (part === null || part === undefined || publicPointer.test(pointer) || orderPointer.test(pointer)) return part
  if (typeof part !== "object") return replace(part, pointer) as T
  if (pointer !== "" || !Array.isArray(part)) {
    return mapChildren(part, (child, key) => replaceInSecret(child, replace, `${pointer}/${key}`))
  }
  return mapChildren(part, (operation) =>
    mapChildren(operation, (child, key) =>
      ["op", "path", "from"].includes(key) ? child : replaceInSecret(child, replace, String(Object(operation).path))
    )
  )
}

/** A reference to a Secret has its kind too, but no metadata. */
export const isSecretObject = (value: unknown): boolean =>
  isFields(value) && value["kind"] === "Secret" && (value["apiVersion"] ?? "v1") === "v1" && "metadata" in value

const bodies: ReadonlySet<string> = new Set(["object", "previous", "patch"])

/** Maps every Secret, and every patch of one, at any depth. */
export const mapSecrets = <T>(value: T, map: (secret: unknown) => unknown): T => {
  if (typeof value !== "object" || value === null) return value
  if (isSecretObject(value)) return map(value) as T
  const { resource, target } = value as { readonly resource?: unknown; readonly target?: Fields }
  const concernsSecret = (resource ?? target?.["resource"]) === "secrets"
  return mapChildren(value, (child, key) => (concernsSecret && bodies.has(key) ? map(child) : mapSecrets(child, map)))
}

/** Replaces the values of every Secret at any depth. */
export const replaceSecretValues = <T>(value: T, replace: Replace): T =>
  mapSecrets(value, (secret) => replaceInSecret(secret, replace))
