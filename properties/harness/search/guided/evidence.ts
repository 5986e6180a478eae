/** What the runs of a search have shown one property: the distinct cases, and the values of the fields it reads. */
import { createHash } from "node:crypto"
import type { Observer, Place } from "#properties/framework/property/observation.ts"
import type { PropertyTotals } from "#harness/search/results/search-totals.ts"

/** ASSUMED: a run with more reads has hundreds of pods, and its later cases repeat the earlier ones. */
const readsPerRun_max = 100_000
/** Larger numbers count as the same if they have the same number of binary digits, up to the second of these. */
const exactNumber_max = 4
const number_max = 64
const isQuantity = /^\d+(?:m|[kMGT]|[KMGT]i)$/
const isEnumValue = /^[A-Z][A-Za-z]*$/

const numberClass = (value: number): string => {
  const size = Math.min(number_max, Math.abs(Math.round(value)))
  return String(Math.sign(value) * (size <= exactNumber_max ? size : 2 ** Math.floor(Math.log2(size))))
}

/** Names, uids and times differ in every run, so they count only as present. */
const classOf = (value: unknown): string => {
  if (value === undefined || value === null) return "absent"
  if (typeof value === "number") return numberClass(value)
  if (typeof value === "string" && /^\d+$/.test(value)) return numberClass(Number(value))
  if (typeof value === "string") return isEnumValue.test(value) || isQuantity.test(value) ? value : "text"
  if (Array.isArray(value)) return `${numberClass(value.length)} items`
  return typeof value === "object" ? "present" : String(value)
}

/** Undefined for a value whose parts are read one by one. */
const textOf = (value: unknown): string | undefined => {
  if (value === undefined || value === null) return "absent"
  const isPlain = (part: unknown): boolean => typeof part !== "object"
  return isPlain(value) || (Array.isArray(value) && value.every(isPlain)) ? JSON.stringify(value) : undefined
}

const hashOf = (text: string): string => createHash("sha1").update(text).digest("base64url").slice(0, 8)

/** What one run has added. */
export interface Gain {
  /** The number of new cases that met the premise. */
  readonly cases: number
  /** The number of fields with a new class of value. The premise need not be met, so this shows an approach to it. */
  readonly values: number
}

export class Evidence implements Observer {
  /** By the name of a field: its only value so far, or null once it has had two. */
  readonly constants = new Map<string, string | null>()
  readonly #values = new Set<string>()
  readonly #cases = new Set<string>()
  #runsWithPremise = 0
  #runsSinceGain = 0
  /** The evaluation of the premise that read the most fields and then failed. */
  #nearestMiss: PropertyTotals["nearestMiss"]
  #gain = { cases: 0, values: 0 }
  #reads = 0
  /** The reads of the current case. */
  #current = new Set<string>()
  #lastRead = { field: "", value: "" }
  #isPremiseMet = false

  get runsSinceGain(): number {
    return this.#runsSinceGain
  }

  begin(): boolean {
    this.#endCase()
    return this.#reads < readsPerRun_max
  }

  read({ name }: Place, value: unknown): void {
    this.#note(name, classOf(value))
    const known = this.constants.get(name)
    if (known === null) return
    const text = textOf(value) ?? null
    this.constants.set(name, known === undefined || known === text ? text : null)
  }

  lookedUp(query: string, count: number): void {
    this.#note(`now.${query}`, count === 0 ? "absent" : numberClass(count))
  }

  premise(isMet: boolean): void {
    this.#isPremiseMet = isMet
    const reads = this.#current.size
    if (isMet || reads <= (this.#nearestMiss?.reads ?? -1)) return
    this.#nearestMiss = { reads, ...this.#lastRead }
  }

  /** A property that is not observed has a new case if this source has not yet met its premise about as often. */
  addUnobserved(source: string, premises: number): void {
    if (premises > 0) this.#addCase(`${source} ${Math.floor(Math.log2(premises))}`)
  }

  /** Call it after each run. */
  endRun(premises: number): Gain {
    this.#endCase()
    const gain = this.#gain
    this.#gain = { cases: 0, values: 0 }
    this.#reads = 0
    if (premises > 0) this.#runsWithPremise++
    this.#runsSinceGain = gain.cases + gain.values > 0 ? 0 : this.#runsSinceGain + 1
    return gain
  }

  totals(isObserved: boolean): PropertyTotals {
    return {
      runsWithPremise: this.#runsWithPremise,
      runsSinceGain: this.#runsSinceGain,
      ...(isObserved && { cases: [...this.#cases] }),
      constants: Object.fromEntries(this.constants),
      ...(this.#nearestMiss !== undefined && { nearestMiss: this.#nearestMiss })
    }
  }

  #note(field: string, value: string): void {
    this.#reads++
    this.#lastRead = { field, value }
    const read = `${field}=${value}`
    this.#current.add(read)
    if (this.#values.has(read)) return
    this.#values.add(read)
    this.#gain.values++
  }

  #endCase(): void {
    if (this.#isPremiseMet) this.#addCase([...this.#current].sort().join("\n"))
    this.#isPremiseMet = false
    this.#current.clear()
    this.#lastRead = { field: "", value: "" }
  }

  #addCase(text: string): void {
    const hash = hashOf(text)
    if (this.#cases.has(hash)) return
    this.#cases.add(hash)
    this.#gain.cases++
  }
}
