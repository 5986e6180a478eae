/** Compares two responses to one request: code, reason, causes (field and reason), and the object. */
import type { ServerFrame } from "#impl/ports/api.ts"
import type { Json } from "#properties/harness/fidelity/recorded-requests.ts"
import type { Names } from "#properties/harness/fidelity/names.ts"

/** Server-set fields that cannot agree. */
const ignored: ReadonlySet<string> = new Set(["managedFields", "resourceVersion", "selfLink"])
const stamp = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/
/** Both clocks start at the same instant, but a response may fall into the next second. */
const stampTolerance_ms = 1_000

const isRecord = (value: unknown): value is Json => typeof value === "object" && value !== null && !Array.isArray(value)
const short = (value: unknown): string => (JSON.stringify(value) ?? "nothing").slice(0, 160)

const sameText = (theirs: string, ours: string, names: Names): boolean => {
  if (names.match(theirs, ours)) return true
  if (stamp.test(theirs) && stamp.test(ours)) {
    return Math.abs(Date.parse(theirs) - Date.parse(ours)) <= stampTolerance_ms
  }
  return names.text(theirs) === ours
}

/** The differing fields: "spec.x: real …, simulated …". */
const differences = (theirs: unknown, ours: unknown, names: Names, path = ""): ReadonlyArray<string> => {
  if (typeof theirs === "string" && typeof ours === "string") {
    return sameText(theirs, ours, names) ? [] : [`${path}: real ${short(theirs)}, simulated ${short(ours)}`]
  }
  if (Array.isArray(theirs) && Array.isArray(ours) && theirs.length === ours.length) {
    return theirs.flatMap((one, i) => differences(one, ours[i], names, `${path}[${i}]`))
  }
  if (isRecord(theirs) && isRecord(ours)) {
    // A key may be the name of a pod.
    const keys = new Map([...Object.keys(ours).map((key) => [key, key] as const),
      ...Object.keys(theirs).map((key) => [names.text(key), key] as const)])
    return [...keys].filter(([, key]) => !ignored.has(key)).flatMap(([own, key]) =>
      differences(theirs[key], ours[own], names, path === "" ? key : `${path}.${key}`))
  }
  return theirs === ours || (path.endsWith(".nodePort") && names.matchPort(theirs, ours)) ? []
    : [`${path}: real ${short(theirs)}, simulated ${short(ours)}`]
}

interface Answered {
  readonly code: number
  readonly reason: string
  readonly causes: ReadonlyArray<string>
  readonly object: unknown
  readonly message: string
}

const ofStatus = (status: Json, code: number): Answered => {
  const { causes = [] } = (status["details"] ?? {}) as { readonly causes?: ReadonlyArray<Json> }
  return {
    code, reason: String(status["reason"] ?? ""), object: undefined, message: String(status["message"] ?? ""),
    causes: causes.map(({ field = "", reason = "" }) => `${String(field)} ${String(reason)}`).toSorted()
  }
}
/** Reorders the simulated items like the real ones, because generated names sort differently. */
const aligned = (theirs: unknown, ours: unknown, names: Names): unknown => {
  if (!Array.isArray(theirs) || !Array.isArray(ours)) return ours
  const nameOf = (item: unknown): string => String((item as { readonly metadata?: Json }).metadata?.["name"])
  const place = (item: unknown): number => theirs.findIndex((one) => names.text(nameOf(one)) === nameOf(item))
  return ours.toSorted((a, b) => place(a) - place(b))
}

/** The items of a list have no kind and no apiVersion. */
const ofList = (items: ReadonlyArray<Json>): unknown =>
  items.map(({ apiVersion: _version, kind: _kind, ...rest }) => rest)

/** This form of response is not simulated, so only the metadata is compared. */
const metadataOnly = "PartialObjectMetadata"

export const realResponse = (code: number, answer: unknown): Answered => {
  const json = (isRecord(answer) ? answer : {}) as Json
  if (json["kind"] === "Status") return ofStatus(json, code)
  const object = Array.isArray(json["items"]) ? ofList(json["items"] as ReadonlyArray<Json>)
    : json["kind"] === metadataOnly ? { metadata: json["metadata"] } : answer
  return { code, reason: "", causes: [], object, message: "" }
}

type Answer = Extract<ServerFrame, { readonly type: "object" | "list" | "status" }>
export const simulatedResponse = (answer: Answer): Answered => {
  if (answer.type === "status") return ofStatus(answer.status as unknown as Json, answer.status.code)
  const object = answer.type === "list" ? ofList(answer.items as unknown as ReadonlyArray<Json>) : answer.object
  return { code: answer.type === "list" ? 200 : answer.code, reason: "", causes: [], object, message: "" }
}

const asTheirs = (theirs: unknown, ours: unknown, names: Names): unknown => {
  const isBare = isRecord(theirs) && Object.keys(theirs).join() === "metadata" && isRecord(ours)
  return isBare ? { metadata: ours["metadata"] } : aligned(theirs, ours, names)
}

/** The differences between the real and the simulated response. */
export const compare = (theirs: Answered, ours: Answered, names: Names): ReadonlyArray<string> => [
  ...(theirs.code === ours.code ? []
    : [`code: real ${theirs.code} ${short(theirs.message)}, simulated ${ours.code} ${short(ours.message)}`]),
  ...(theirs.reason === ours.reason ? [] : [`reason: real ${theirs.reason}, simulated ${ours.reason}`]),
  ...(theirs.causes.join() === ours.causes.join() ? []
    : [`causes: real ${theirs.causes.join(", ")}; simulated ${ours.causes.join(", ")}`]),
  ...(theirs.code !== ours.code ? [] : differences(theirs.object, asTheirs(theirs.object, ours.object, names), names))
]
