/** Replaces the values of ConfigMaps and of `env` by numbered stand-ins. Equal values get equal ones. */
import { hash } from "node:crypto"
import { Predicate } from "effect"

/** These annotations hold a whole manifest, with its values, or a token. */
export const manifestAnnotations: ReadonlySet<string> = new Set([
  "kubectl.kubernetes.io/last-applied-configuration",
  "kapp.k14s.io/original",
  "objectset.rio.cattle.io/applied",
  "banzaicloud.com/last-applied",
  "openshift.io/token-secret.value"
])

/** A hash that `plimsoll record` wrote needs no stand-in. */
const isReplaced = /^hmac-sha256:/
const numberedText_max = 100

type Fields = Record<string, unknown>

/** Returns the same object if no child changes. The key of an item in a list is empty. */
export const withChildren = <T extends object>(value: T, change: (child: unknown, key: string) => unknown): T => {
  if (Array.isArray(value)) {
    const items = value.map((item) => change(item, ""))
    return items.every((item, index) => item === value[index]) ? value : (items as T)
  }
  let copy: Fields | undefined
  for (const key in value) {
    const given = value[key]
    const child = change(given, key)
    if (child === given) continue
    copy ??= { ...value } as Fields
    copy[key] = child
  }
  return (copy ?? value) as T
}

export class ContentStandIns {
  readonly #numbers = new Map<string, number>()
  readonly #keeps: (name: string) => boolean
  readonly #onValue: (value: string) => void

  /**
   * `keeps` is true for the names of the variables, and the keys of ConfigMaps, whose values stay. `onValue` receives
   * each distinct value that gets a stand-in.
   */
  constructor(keeps: (name: string) => boolean = () => false, onValue: (value: string) => void = () => {}) {
    this.#keeps = keeps
    this.#onValue = onValue
  }

  textFor(value: unknown): unknown {
    if (typeof value !== "string" || value === "" || isReplaced.test(value)) return value
    const key = value.length > numberedText_max ? hash("sha256", value) : value
    if (!this.#numbers.has(key)) {
      this.#numbers.set(key, this.#numbers.size + 1)
      this.#onValue(value)
    }
    return `stand-in-${this.#numbers.get(key)}`
  }

  /** At any depth, because templates and ControllerRevisions embed containers and metadata. */
  readonly #masked = (value: unknown, key: string): unknown => {
    if (typeof value !== "object" || value === null || key === "managedFields") return value
    if (key === "annotations") {
      return withChildren(value, (text, name) => (manifestAnnotations.has(name) ? this.textFor(text) : text))
    }
    if (key !== "env" || !Array.isArray(value)) return withChildren(value, this.#masked)
    return withChildren(value, (variable) => {
      if (!Predicate.isObject(variable) || this.#keeps(String(variable["name"]))) return variable
      return withChildren(variable, (text, name) => (name === "value" ? this.textFor(text) : text))
    })
  }

  /** An operation of a JSON patch has the place of its value in its path. */
  #inOperation(operation: unknown, isConfigMap: boolean): unknown {
    if (!Predicate.isObject(operation)) return operation
    const path = String(operation["path"])
    const isContent = isConfigMap ? /^\/(?:data|binaryData)\b/.test(path) : /\/env\/[^/]+\/value$/.test(path)
    return withChildren(operation, (value, field) => {
      if (field !== "value") return value
      if (isContent)
        return Predicate.isObject(value) ? withChildren(value, (text) => this.textFor(text)) : this.textFor(value)
      if (/\/env\/[^/]+$/.test(path)) return (this.#masked([value], "env") as ReadonlyArray<unknown>)[0]
      return this.#masked(value, path.split("/").at(-1)!)
    })
  }

  /** Takes an object, or a patch of one. */
  applyTo<T extends object>(object: T, isConfigMap: boolean): T {
    if (Array.isArray(object)) return withChildren(object, (operation) => this.#inOperation(operation, isConfigMap))
    if (!isConfigMap) return this.#masked(object, "") as T
    return withChildren(object, (child, field) => {
      if ((field !== "data" && field !== "binaryData") || !Predicate.isObject(child)) return this.#masked(child, field)
      return withChildren(child, (value, name) => {
        const text = this.#keeps(name) ? value : this.textFor(value)
        return field === "binaryData" && text !== value ? btoa(String(text)) : text
      })
    })
  }
}
