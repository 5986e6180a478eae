/**
 * The resourceVersions that a user's controller reads in the search. A version names its object, and counts the writes
 * that have followed it. Stored objects therefore need none, and states that differ only in past writes are one.
 */

interface Stored {
  readonly kind: string
  readonly metadata: { readonly namespace?: string; readonly uid: string }
}

const prefix = "version of "
const anyVersion = /version of [^\s"]+@-?\d+/

const stemOf = ({ kind, metadata: { namespace = "", uid } }: Stored): string => `${prefix}${kind}/${namespace}/${uid}@`

/** `age` is the number of later writes. It is -1 for the version of a write that `aged` has yet to count. */
export const versionOf = (object: Stored, age: number): string => `${stemOf(object)}${age}`

export const isVersion = (value: unknown): value is string => typeof value === "string" && value.startsWith(prefix)

export const withVersion = <Item extends Stored>(object: Item, age: number): Item => ({
  ...object,
  metadata: { ...object.metadata, resourceVersion: versionOf(object, age) }
})

/** Removes the version from the metadata of every object in the value. */
export const withoutVersions = <Value>(value: Value, key = ""): Value => {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) return value.map((item: unknown) => withoutVersions(item)) as Value
  const isKept = ([name, field]: [string, unknown]): boolean =>
    key !== "metadata" || name !== "resourceVersion" || !isVersion(field)
  const entries = Object.entries(value).filter(isKept)
  return Object.fromEntries(entries.map(([name, field]) => [name, withoutVersions(field, name)])) as Value
}

export const mentionsVersion = (value: object): boolean => anyVersion.test(JSON.stringify(value))

/**
 * The value after one more write of the object. No cache shows a version of `age_max`.
 * Deviates: Two remembered versions of one object are equal once both have that age. No verdict rests on this, because
 * the exhaustive search claims *held* only of its scopes, and the simulator must repeat its counterexamples.
 */
export const aged = <Value extends object>(value: Value, written: Stored, age_max: number): Value => {
  const stem = stemOf(written)
  const [first, ...others] = JSON.stringify(value).split(stem)
  if (others.length === 0) return value
  const older = others.map((text) => text.replace(/^-?\d+/, (age) => `${Math.min(Number(age) + 1, age_max)}`))
  return JSON.parse([first, ...older].join(stem))
}
