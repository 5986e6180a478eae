/**
 * Maps the values that two servers choose differently: uids, revisions, generated names, timestamps, cluster IPs and
 * node ports. They are paired as they appear in responses, and substituted in later requests.
 */
import type { Json } from "#properties/harness/fidelity/recorded-requests.ts"

const generatedName = /^(.*-)[bcdfghjklmnpqrstvwxz2456789]{5}$/
const uid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/
/** An address in the Service CIDR of both servers. */
const clusterIP = /^10\.96\.\d+\.\d+$/
const stamp = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/
const isUnused = (text: string): boolean => text === ""

export class Names {
  readonly #ours = new Map<string, string>()
  readonly #revisions = new Map<string, string>()
  /** Keyed by the object's uid and the real timestamp. */
  readonly #stamps = new Map<string, string>()
  readonly #ports = new Map<number, number>()

  /** Pairs a real generated name or uid with a simulated one. Returns false if they cannot correspond. */
  match(theirs: string, ours: string): boolean {
    if (theirs === ours) return true
    if (isUnused(theirs) || isUnused(ours)) return false
    const known = this.#ours.get(theirs)
    if (known !== undefined) return known === ours
    const stem = generatedName.exec(theirs)?.[1]
    const isPair = uid.test(theirs) ? uid.test(ours) : clusterIP.test(theirs) ? clusterIP.test(ours)
      : stem !== undefined && generatedName.exec(ours)?.[1] === stem
    if (isPair) this.#ours.set(theirs, ours)
    return isPair
  }

  /** The same for a node port. */
  matchPort(theirs: unknown, ours: unknown): boolean {
    if (typeof theirs !== "number" || typeof ours !== "number") return false
    const known = this.#ports.get(theirs)
    if (known === undefined) this.#ports.set(theirs, ours)
    return known === undefined || known === ours
  }

  /** Learns the pairs from an object that both servers returned. */
  learn(theirs: unknown, ours: unknown): void {
    const a = (theirs as { readonly metadata?: Json } | undefined)?.metadata
    const b = (ours as { readonly metadata?: Json } | undefined)?.metadata
    if (a === undefined || b === undefined) return
    const pair = (field: string): readonly [string, string] | undefined =>
      typeof a[field] === "string" && typeof b[field] === "string" ? [a[field], b[field]] : undefined
    for (const field of ["uid", "name"]) {
      const both = pair(field)
      if (both !== undefined) this.match(...both)
    }
    const revision = pair("resourceVersion")
    if (revision !== undefined) this.#revisions.set(...revision)
    for (const field of ["creationTimestamp", "deletionTimestamp"]) {
      const both = pair(field)
      if (both !== undefined) this.#stamps.set(`${String(a["uid"])}/${both[0]}`, both[1])
    }
  }

  /** Translates a string from real to simulated values. */
  text(theirs: string): string {
    const known = this.#ours.get(theirs)
    if (known !== undefined) return known
    for (const [name, own] of this.#ours) if (uid.test(name) && theirs.includes(name)) return theirs.replace(name, own)
    return theirs
  }

  path(theirs: string): string {
    const [path = "", query] = theirs.split("?")
    const own = path.split("/").map((part) => this.#ours.get(part) ?? part).join("/")
    return query === undefined ? own : `${own}?${query}`
  }

  /** Translates a request body from real to simulated values. */
  body(theirs: unknown): unknown {
    const of = (theirs as { readonly metadata?: Json } | null)?.metadata
    const owner = String(of?.["uid"] ?? "")
    const walk = (value: unknown, field: string): unknown => {
      if (Array.isArray(value)) return value.map((one) => walk(one, field))
      if (typeof value === "object" && value !== null) {
        return Object.fromEntries(Object.entries(value).map(([key, one]) => [this.text(key), walk(one, key)]))
      }
      if (typeof value === "number" && field === "nodePort") return this.#ports.get(value) ?? value
      if (typeof value !== "string") return value
      if (field === "resourceVersion") return this.#revisions.get(value) ?? value
      if (stamp.test(value)) return this.#stamps.get(`${owner}/${value}`) ?? value
      return this.text(value)
    }
    return walk(theirs, "")
  }
}
