/** Replaces the values of Secrets, ConfigMaps and `env` by numbered stand-ins. Equal values get equal ones. */
import { Predicate } from "effect"
import { lastApplied, storedIn } from "#harness/run/script/last-applied.ts"
import { manifestAnnotations } from "#harness/secrets/content-stand-ins.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { noteGiven } from "#harness/processes/outlet.ts"

const mapValues = (record: object, change: (value: unknown, key: string) => unknown): Record<string, unknown> =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value, key)]))

interface Annotated {
  readonly metadata?: { readonly annotations?: object }
}

export type Contents = "ConfigMap" | "Secret" | "env"

export class NumberedStandIns {
  readonly #numbers = new Map<string, number>()
  readonly #kept: ReadonlyArray<string>

  constructor(kept: ReadonlyArray<Contents> = []) {
    this.#kept = kept
  }

  #textFor(value: unknown): string {
    const text = String(value ?? "")
    if (text === "") return text
    if (!this.#numbers.has(text)) this.#numbers.set(text, this.#numbers.size + 1)
    return `stand-in-${this.#numbers.get(text)}`
  }

  /** The object, at any depth, without the values of `env` and without copies of manifests. */
  #masked(value: unknown, key = ""): unknown {
    if (Array.isArray(value)) {
      return value.map((item) =>
        key === "env" && !this.#kept.includes("env") && Predicate.hasProperty(item, "value")
          ? { ...item, value: this.#textFor(item.value) }
          : this.#masked(item)
      )
    }
    if (!Predicate.isObject(value)) return value
    const kept = Object.entries(value).filter(
      ([name]) => name !== "managedFields" && !(key === "annotations" && manifestAnnotations.has(name))
    )
    return mapValues(Object.fromEntries(kept), (inner, name) => this.#masked(inner, name))
  }

  applyTo<O extends { readonly kind: string }>(object: O): O {
    noteGiven(object)
    const masked = this.#withStandIns(object) as O & Annotated
    const manifest = storedIn((object as Annotated).metadata)
    if (!Predicate.isObject(manifest)) return masked
    // A later apply removes the fields that only this manifest has.
    const text = `${JSON.stringify(this.#withStandIns({ ...manifest, kind: object.kind }))}\n`
    return {
      ...masked,
      metadata: { ...masked.metadata, annotations: { ...masked.metadata?.annotations, [lastApplied]: text } }
    }
  }

  #withStandIns<O extends { readonly kind: string }>(object: O): O {
    const masked = this.#masked(object) as Record<string, unknown>
    if (object.kind !== "Secret" && object.kind !== "ConfigMap") return masked as O
    if (this.#kept.includes(object.kind)) {
      if (object.kind === "Secret") knownSecrets.add(object)
      return masked as O
    }
    for (const field of ["data", "binaryData", "stringData"]) {
      const values = masked[field]
      const isEncoded = field === "binaryData" || (field === "data" && object.kind === "Secret")
      if (!Predicate.isObject(values)) continue
      masked[field] = mapValues(values, (value) => (isEncoded ? btoa(this.#textFor(value)) : this.#textFor(value)))
    }
    return masked as O
  }
}
