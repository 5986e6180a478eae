/** One entry of a Jepsen history: the invocation or the completion of an operation. */
import { BadHistory } from "#harness/modes/judge/jepsen/edn-split.ts"
import { type Edn, fieldsOf, nameOf, textOf, vectorOf } from "#harness/modes/judge/jepsen/edn.ts"

export interface Entry {
  /** "line 7", or "entry 7" in a vector. */
  readonly where: string
  readonly process: string
  readonly type: "invoke" | "ok" | "fail" | "info"
  /** "txn" if the entry has no :f, as Elle allows. */
  readonly f: string
  readonly value: Edn
}

const types: ReadonlyArray<string> = ["invoke", "ok", "fail", "info"] satisfies ReadonlyArray<Entry["type"]>
export const isType = (text: string | undefined): text is Entry["type"] => text !== undefined && types.includes(text)

/** Returns undefined for the entry of a process that is not a client, such as the nemesis. */
export const entryOf = (value: Edn, where: string): Entry | undefined => {
  const fields = fieldsOf(value)
  if (fields === undefined) throw new BadHistory(`${where}: expected a map with :process, :type, :f and :value`)
  const [rawProcess = null, type, f = null] = [fields.get("process"), nameOf(fields.get("type")), fields.get("f")]
  if (rawProcess === null) throw new BadHistory(`${where}: the entry has no :process`)
  const process = typeof rawProcess === "string" ? rawProcess : textOf(rawProcess)
  if (!/^-?\d+$/.test(process)) {
    // Only clients complete operations with :ok. Skipping such an entry could hide a violation.
    if (type !== "ok" || nameOf(rawProcess) === "nemesis") return undefined
    throw new BadHistory(`${where}: the :process of a client must be an integer, found ${textOf(rawProcess)}`)
  }
  if (!isType(type)) throw new BadHistory(`${where}: expected :invoke, :ok, :fail or :info as :type`)
  const name = f === null ? "txn" : nameOf(f)
  if (name === undefined) throw new BadHistory(`${where}: expected a keyword as :f, found ${textOf(f)}`)
  return { where, process, type, f: name, value: fields.get("value") ?? null }
}

const stepNames: ReadonlyArray<string | undefined> = ["r", "read", "w", "write", "append", "cas"]

/** Some workloads label a transaction by what it does, as in `:f :read, :value [[:r 1 nil]]`. */
export const isTransaction = ({ f, value }: Entry): boolean => {
  const steps = vectorOf(value) ?? []
  return f === "txn" || (steps.length > 0 &&
    steps.every((step) => vectorOf(step)?.length === 3 && stepNames.includes(nameOf(vectorOf(step)?.[0]))))
}

export const describeEntry = ({ f, process, value }: Entry): string => `process ${process} :${f} ${textOf(value)}`
