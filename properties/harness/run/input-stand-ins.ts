/**
 * Gives stand-ins to the Secrets in the input of a run that needed their values, because a real program took part.
 * The simulator treats a stand-in as it treats the value, so the new input repeats the run.
 */
import type { ExternalInput, RunInput } from "#harness/generate/run-input.ts"
import { Copies } from "#harness/secrets/copies.ts"
import { KnownSecrets } from "#harness/secrets/known-secrets.ts"
import { StandIns } from "#harness/secrets/stand-ins.ts"
import { mapChildren, mapSecrets } from "#harness/secrets/values.ts"

/** The other inputs come from real Kubernetes components, which get only stand-ins and generated Secrets. */
const isOfClient = ({ type }: ExternalInput): boolean => ["request", "webhook", "event"].includes(type)

export class InputStandIns {
  readonly #known = new KnownSecrets()
  readonly #standIns = new StandIns((...value) => this.#known.addValue(...value))
  readonly #copies = new Copies(this.#known, this.#standIns)

  /** Replaces the values of the Secrets at any depth, and remembers them. */
  inSecrets<T>(data: T): T {
    return mapSecrets(data, (secret) => this.#standIns.applyTo(secret))
  }

  /** Notes the names in the data. A value that is also a name is public, and a replay needs the name. */
  noteNames(data: unknown): void {
    const visit = (value: unknown): unknown => {
      if (typeof value === "object" && value !== null && "metadata" in value) this.#known.addNamesOf(value)
      return mapChildren(value, visit)
    }
    visit(data)
  }

  /** Replaces the remembered values where a program has copied them, such as in its log or in another object. */
  inCopies<T>(data: T): T {
    return this.#known.maskAll(this.#copies.replacedIn(data), (copy) => this.#standIns.forCopy(copy))
  }

  /** For a log that is written one input at a time. */
  inExternal(input: ExternalInput): ExternalInput {
    if (!isOfClient(input)) return input
    if (input.type === "request" && "object" in input.request) this.#known.addNamesOf(input.request.object)
    return this.inCopies(input.type === "webhook" ? this.#inAnswer(input) : this.inSecrets(input))
  }

  /**
   * A webhook's answer has a JSON patch in base64, and does not say which kind of object it changes.
   * Deviates: A patch of a ConfigMap's `data` gets stand-ins too, once the run has a Secret.
   */
  #inAnswer<T>(answer: T): T {
    if (this.#known.isEmpty) return answer
    return mapChildren(answer, (child, key) => {
      if (key !== "patch" || typeof child !== "string") return this.#inAnswer(child)
      const operations = operationsIn(child)
      const replaced = mapChildren(operations, (operation) =>
        /^\/(?:data|stringData)\b/.test(Object(operation).path)
          ? this.#standIns.applyTo([operation])[0]
          : this.inCopies(operation)
      )
      return replaced === operations ? child : Buffer.from(JSON.stringify(replaced)).toString("base64")
    })
  }
}

const operationsIn = (patch: string): unknown => {
  try {
    return JSON.parse(Buffer.from(patch, "base64").toString())
  } catch {
    return undefined
  }
}

/** The input as a file may have it. Returns the same input if it has no value of a Secret. */
export const storableInput = (input: RunInput): RunInput => {
  const standIns = new InputStandIns()
  // The script of a component's run is a case of its suite, or has stand-ins already.
  const script = input.topology.replaced === undefined ? input.script : undefined
  const given = { script, external: input.external?.filter(isOfClient) }
  const inSecrets = standIns.inSecrets(given)
  if (inSecrets === given) return input
  standIns.noteNames(given)
  return {
    ...input,
    ...(inSecrets.script && { script: standIns.inCopies(inSecrets.script) }),
    ...(input.external && { external: input.external.map((external) => standIns.inExternal(external)) })
  }
}

/** A stand-in for a copy of a value can change a run, for example through the hash of a pod template. */
export const standInDifference = (trace: string): string =>
  `the run in ${trace} has stand-ins for the values of Secrets, and differs from the one that was checked; ` +
  "--secret-values writes that one"
