/** Recognises the structs that a controller has copied from a spec into a child, such as a metric. */
import { equal } from "#model/objects/equality.ts"
import { isRecord } from "#model/objects/record.ts"
import { contentOf, type Intent, leavesOf, objectsOf } from "#harness/modes/controller/trials/intent.ts"

/** Go sends the zero value of many fields that a spec omits. */
const settingsOf = (struct: unknown): ReadonlyArray<string> =>
  leavesOf(struct)
    .filter(({ value }) => Boolean(value))
    .map(({ path, value }) => `${path}=${value}`)
    .sort()

interface Struct {
  /** The field that holds it. */
  readonly key: string
  readonly value: object
}

function* structsIn(value: unknown, key: string): Iterable<Struct> {
  if (Array.isArray(value)) for (const item of value) yield* structsIn(item, key)
  if (!isRecord(value)) return
  yield { key, value }
  for (const [innerKey, inner] of Object.entries(value)) yield* structsIn(inner, innerKey)
}

/** True if one of the user's specs has the struct to which the field belongs. `field` is as "spec.metrics[0].pods". */
export const isInCopiedPart = (child: object, field: string, intent: Intent): boolean => {
  const keys = field.split(/[.[\]]+/).slice(0, -1)
  const sent = settingsOf(keys.reduce<unknown>((value, key) => Object(value)[key], child))
  const sentKey = keys.findLast((key) => !/^\d+$/.test(key))?.toLowerCase() ?? "spec"
  // Any two empty structs are equal, so their names must agree too, as sourceSecretRef and secretRef do.
  const isCopy = ({ key, value }: Struct): boolean =>
    equal(settingsOf(value), sent) && (sent.length > 0 || (sentKey !== "spec" && key.toLowerCase().endsWith(sentKey)))
  return [...structsIn(objectsOf(intent).map(contentOf), "")].some(isCopy)
}
