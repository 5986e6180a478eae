/** Compares two responses to one request: code, reason, causes (field and reason), and the object, list or Table. */
import { isRecord } from "#model/objects/record.ts"
import type { Json, Recorded } from "#harness/dev/fidelity/recorded-requests.ts"
import type { Names } from "#harness/dev/fidelity/names.ts"

/** Revisions cannot agree, and `sameManagers` compares the managedFields. */
const ignoredFields: ReadonlySet<string> = new Set(["managedFields", "resourceVersion", "selfLink"])
const timestampPattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/
/** Both clocks start at the same instant, but a response may fall into the next second. */
const timestampTolerance_ms = 1_000

const abbreviate = (value: unknown): string => (JSON.stringify(value) ?? "nothing").slice(0, 160)

const sameText = (real: string, simulated: string, names: Names): boolean => {
  if (names.match(real, simulated)) return true
  if (timestampPattern.test(real) && timestampPattern.test(simulated)) {
    return Math.abs(Date.parse(real) - Date.parse(simulated)) <= timestampTolerance_ms
  }
  return names.text(real) === simulated
}

/** The differing fields: "spec.x: real …, simulated …". */
const differences = (real: unknown, simulated: unknown, names: Names, path = ""): ReadonlyArray<string> => {
  if (typeof real === "string" && typeof simulated === "string") {
    return sameText(real, simulated, names) ? []
      : [`${path}: real ${abbreviate(real)}, simulated ${abbreviate(simulated)}`]
  }
  if (Array.isArray(real) && Array.isArray(simulated) && real.length === simulated.length) {
    return real.flatMap((one, i) => differences(one, simulated[i], names, `${path}[${i}]`))
  }
  if (isRecord(real) && isRecord(simulated)) {
    // Keys are translated too, because a key may be the generated name of a pod.
    const keys = new Map([...Object.keys(simulated).map((key) => [key, key] as const),
      ...Object.keys(real).map((key) => [names.text(key), key] as const)])
    return [...keys].filter(([, key]) => !ignoredFields.has(key)).flatMap(([simulatedKey, key]) =>
      differences(real[key], simulated[simulatedKey], names, path === "" ? key : `${path}.${key}`))
  }
  return real === simulated || (path.endsWith(".nodePort") && names.matchPort(real, simulated)) ? []
    : [`${path}: real ${abbreviate(real)}, simulated ${abbreviate(simulated)}`]
}

interface ComparableResponse {
  readonly code: number
  readonly reason: string
  readonly causes: ReadonlyArray<string>
  readonly object: unknown
  readonly message: string
}

const statusResponse = (status: Json, code: number): ComparableResponse => {
  const { causes = [] } = (status["details"] ?? {}) as { readonly causes?: ReadonlyArray<Json> }
  return {
    code, reason: String(status["reason"] ?? ""), object: undefined, message: String(status["message"] ?? ""),
    causes: causes.map(({ field = "", reason = "" }) => `${String(field)} ${String(reason)}`).toSorted()
  }
}
/** Reorders the simulated items like the real ones, because generated names sort differently. */
const inRealOrder = (real: unknown, simulated: unknown, names: Names): unknown => {
  if (!Array.isArray(real) || !Array.isArray(simulated)) return simulated
  const nameOf = (item: unknown): string => String((item as { readonly metadata?: Json }).metadata?.["name"])
  const realIndex = (item: unknown): number => real.findIndex((one) => names.text(nameOf(one)) === nameOf(item))
  return simulated.toSorted((a, b) => realIndex(a) - realIndex(b))
}

export const comparable = ({ answer, code }: Pick<Recorded, "answer" | "code">): ComparableResponse =>
  isRecord(answer) && answer["kind"] === "Status" ? statusResponse(answer, code)
    : { code, reason: "", causes: [], object: answer, message: "" }

const withItemsInRealOrder = (real: unknown, simulated: unknown, names: Names): unknown =>
  isRecord(real) && isRecord(simulated) && "items" in simulated
    ? { ...simulated, items: inRealOrder(real["items"], simulated["items"], names) } : simulated

/** Whether two objects have the same managedFields, apart from their times. Undefined if the real one has none. */
export const sameManagers = (
  real: ComparableResponse, simulated: ComparableResponse, names: Names
): boolean | undefined => {
  const [expected, actual] = [real, simulated].map(({ object }) =>
    (object as { readonly metadata?: { readonly managedFields?: ReadonlyArray<Json> } } | undefined)
      ?.metadata?.managedFields?.map(({ time: _time, ...entry }) => entry))
  return expected && differences(expected, actual, names).length === 0
}

/** The differences between the real and the simulated response. */
export const compare = (real: ComparableResponse, simulated: ComparableResponse, names: Names): ReadonlyArray<string> =>
  [
  ...(real.code === simulated.code ? []
    : [`code: real ${real.code} ${abbreviate(real.message)}, ` +
      `simulated ${simulated.code} ${abbreviate(simulated.message)}`]),
  ...(real.reason === simulated.reason ? [] : [`reason: real ${real.reason}, simulated ${simulated.reason}`]),
  ...(real.causes.join() === simulated.causes.join() ? []
    : [`causes: real ${real.causes.join(", ")}; simulated ${simulated.causes.join(", ")}`]),
  ...(real.code !== simulated.code ? []
    : differences(real.object, withItemsInRealOrder(real.object, simulated.object, names), names))
]
