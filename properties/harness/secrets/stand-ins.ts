/**
 * Stand-ins for the values of Secrets. They are numbered in the order of appearance, so equal values stay equal and a
 * stand-in does not let a reader test a guess. A Secret is valid with its stand-ins if it is valid with its values.
 */
import { isStandIn } from "#properties/framework/expectations/hidden-values.ts"
import { isAnnotation, isBase64Field, replaceInSecret } from "#harness/secrets/values.ts"

/** A longer value keeps its length, because a Secret's size is limited. The length of a password stays private. */
const short_max_bytes = 64

const isBase64 = (text: string): boolean => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text)

/** Kubernetes requires a Docker configuration to be a JSON object. */
const isJsonObject = (bytes: Buffer): boolean => {
  try {
    return Object.getPrototypeOf(JSON.parse(bytes.toString())) === Object.prototype
  } catch {
    return false
  }
}

/** In a longer text, as text or in base64. */
export const embeddedStandIn =
  /\{"stand-in-\d+":\{\}\}|stand-in-\d+|(?:c3RhbmQtaW4t|eyJzdGFuZC1pbi)[A-Za-z0-9+/]*={0,2}/g

type OnValue = (value: string, encoding: "base64" | "utf8", key: string) => void

export class StandIns {
  /** By the bytes of the value, one to a character. */
  readonly #given = new Map<string, string>()
  /** By the name in the stand-in, such as "stand-in-1". */
  readonly #values = new Map<string, Buffer>()
  /** The stand-ins that the data had already. They stay, and no value gets one of them. */
  readonly #kept = new Set<string>()
  readonly #onValue: OnValue
  #last = 0

  /** `onValue` receives each value of `data` and `stringData` that is replaced. */
  constructor(onValue: OnValue = () => {}) {
    this.#onValue = onValue
  }

  /** The stand-in for a value that occurs outside a Secret. It is in base64 if the copy is. */
  forCopy(copy: string): string {
    const ofEncoded = isBase64(copy) ? this.#given.get(atob(copy)) : undefined
    return ofEncoded === undefined ? this.#forBytes(Buffer.from(copy)).trimEnd() : btoa(ofEncoded)
  }

  /** The value that this stand-in has replaced, in the stand-in's encoding. Undefined for any other text. */
  replacedBy(text: string): string | undefined {
    if (!isStandIn(text)) return undefined
    const isEncoded = isBase64(text)
    const [name] = /stand-in-\d+/.exec(isEncoded ? atob(text) : text)!
    return this.#values.get(name)?.toString(isEncoded ? "base64" : "utf8")
  }

  /** The text with the values in the places of its stand-ins. */
  restore(text: string): string {
    return this.replacedBy(text) ?? text.replace(embeddedStandIn, (standIn) => this.replacedBy(standIn) ?? standIn)
  }

  /** Returns the Secret, or the patch of one, with stand-ins. */
  applyTo<T>(secret: T): T {
    const withoutData = replaceInSecret(secret, (value, pointer) =>
      isAnnotation(pointer) ? value : this.#forValue(value, pointer)
    )
    return replaceInSecret(withoutData, (value, pointer) =>
      isAnnotation(pointer) && this.#isCopy(String(value)) ? this.#forValue(value, pointer) : value
    )
  }

  /** kubectl and other tools store the applied object as JSON, or as gzip in base64. */
  #isCopy(annotation: string): boolean {
    if (/^\s*\{|^H4sI/.test(annotation)) return true
    return [...this.#given.keys()].some(
      (value) =>
        value.length >= 4 &&
        value.length <= annotation.length &&
        (annotation.includes(value) || annotation.includes(btoa(value)))
    )
  }

  #forValue(value: unknown, pointer: string): unknown {
    if (typeof value === "number") return 0
    if (typeof value !== "string" || value === "") return value
    if (isStandIn(value)) {
      const text = isBase64(value) ? atob(value) : value
      this.#kept.add(/stand-in-\d+/.exec(text)![0])
      return value
    }
    const key = pointer.split("/").at(-1)!
    if (!isAnnotation(pointer)) this.#onValue(value, isBase64Field(pointer) ? "base64" : "utf8", key)
    if (!isBase64Field(pointer)) return this.#forBytes(Buffer.from(value))
    if (isBase64(value)) return btoa(this.#forBytes(Buffer.from(value, "base64")))
    // The API server names the position of the first invalid character.
    return value.replace(/[A-Za-z0-9+/]/g, "A").replace(/[^A=\r\n]/g, "!")
  }

  #forBytes(bytes: Buffer): string {
    const key = bytes.toString("latin1")
    if (!this.#given.has(key)) {
      while (this.#kept.has(`stand-in-${++this.#last}`));
      const name = `stand-in-${this.#last}`
      this.#values.set(name, bytes)
      const text = isJsonObject(bytes) ? `{"${name}":{}}` : name
      this.#given.set(key, bytes.length > short_max_bytes ? text.padEnd(bytes.length) : text)
    }
    return this.#given.get(key)!
  }
}
