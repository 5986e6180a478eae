/**
 * Maps the values that two servers choose differently: uids, revisions, generated names, timestamps, cluster IPs and
 * node ports. They are paired as they appear in responses, and substituted in later requests.
 */
import type { Json } from "#harness/dev/fidelity/recorded-requests.ts"

const generatedName = /^(.*-)[bcdfghjklmnpqrstvwxz2456789]{5}$/
const anyUid = /[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g
const uid = new RegExp(`^${anyUid.source}$`)
/** An address in the Service CIDR of both servers. */
const clusterIP = /^10\.96\.\d+\.\d+$/
const timestampPattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/
const isEmpty = (text: string): boolean => text === ""

export class Names {
  readonly #simulatedValues = new Map<string, string>()
  readonly #revisions = new Map<string, string>()
  /** The simulated timestamps, keyed by the object's uid and the real timestamp. */
  readonly #timestamps = new Map<string, string>()
  readonly #ports = new Map<number, number>()

  /** Pairs a real generated name or uid with a simulated one. Returns false if they cannot correspond. */
  match(real: string, simulated: string): boolean {
    if (real === simulated) return true
    if (isEmpty(real) || isEmpty(simulated)) return false
    const counterpart = this.#simulatedValues.get(real)
    if (counterpart !== undefined) return counterpart === simulated
    const stem = generatedName.exec(real)?.[1]
    const isPair = uid.test(real) ? uid.test(simulated) : clusterIP.test(real) ? clusterIP.test(simulated)
      : stem !== undefined && generatedName.exec(simulated)?.[1] === stem
    if (isPair) this.#simulatedValues.set(real, simulated)
    return isPair
  }

  /** Pairs a real node port with a simulated one. Returns false if the real port is paired with another already. */
  matchPort(real: unknown, simulated: unknown): boolean {
    if (typeof real !== "number" || typeof simulated !== "number") return false
    const counterpart = this.#ports.get(real)
    if (counterpart === undefined) this.#ports.set(real, simulated)
    return counterpart === undefined || counterpart === simulated
  }

  /** Learns the pairs from an object that both servers returned. */
  learn(real: unknown, simulated: unknown): void {
    const a = (real as { readonly metadata?: Json } | undefined)?.metadata
    const b = (simulated as { readonly metadata?: Json } | undefined)?.metadata
    if (a === undefined || b === undefined) return
    const pair = (field: string): readonly [string, string] | undefined =>
      typeof a[field] === "string" && typeof b[field] === "string" ? [a[field], b[field]] : undefined
    for (const field of ["uid", "name"]) {
      const values = pair(field)
      if (values !== undefined) this.match(...values)
    }
    const revision = pair("resourceVersion")
    if (revision !== undefined) this.#revisions.set(...revision)
    for (const field of ["creationTimestamp", "deletionTimestamp"]) {
      const values = pair(field)
      if (values !== undefined) this.#timestamps.set(`${String(a["uid"])}/${values[0]}`, values[1])
    }
  }

  /** Translates a string from real to simulated values. */
  text(real: string): string {
    const counterpart = this.#simulatedValues.get(real)
    if (counterpart !== undefined) return counterpart
    return real.replace(anyUid, (found) => this.#simulatedValues.get(found) ?? found)
  }

  path(real: string): string {
    const [path = "", query] = real.split("?")
    const translated = path.split("/").map((part) => this.#simulatedValues.get(part) ?? part).join("/")
    return query === undefined ? translated : `${translated}?${query}`
  }

  /** Translates a request body from real to simulated values. */
  body(real: unknown): unknown {
    const metadata = (real as { readonly metadata?: Json } | null)?.metadata
    const owner = String(metadata?.["uid"] ?? "")
    const walk = (value: unknown, field: string): unknown => {
      if (Array.isArray(value)) return value.map((one) => walk(one, field))
      if (typeof value === "object" && value !== null) {
        return Object.fromEntries(Object.entries(value).map(([key, one]) => [this.text(key), walk(one, key)]))
      }
      if (typeof value === "number" && field === "nodePort") return this.#ports.get(value) ?? value
      if (typeof value !== "string") return value
      if (field === "resourceVersion") return this.#revisions.get(value) ?? value
      if (timestampPattern.test(value)) return this.#timestamps.get(`${owner}/${value}`) ?? value
      return this.text(value)
    }
    return walk(real, "")
  }
}
