/** Reads --faults of `serve` and `envtest`. */
import { BadInput } from "#properties/harness/read/files/bad-input.ts"
import type { FaultType } from "#properties/harness/scenario/controller-faults.ts"

const ofRequests =
  ["refuse", "lose-answer", "stale-write", "namesake", "hold-watch", "expire-watch", "merge-steps"] as const
const ofProcess = ["crash", "downtime", "stale-restart", "lose-lease"] as const
const ofNodes = ["lose-node", "kill-containers"] as const
const types =
  [...ofRequests, ...ofProcess, "restart-api-server", ...ofNodes] as const satisfies ReadonlyArray<FaultType>
const filters = ["agent", "verb", "resource", "manager"] as const
const defaultRate = 0.1

export type ServedFaultType = typeof types[number]
export interface FaultSettings {
  readonly types: ReadonlyArray<ServedFaultType>
  /** The share of the selected writes at which a fault begins. */
  readonly rate: number
  /** A write is selected if it has one of the values of each filter that has any. */
  readonly filters: Readonly<Record<typeof filters[number], ReadonlyArray<string>>>
}

/** "all" stands for the faults that are possible. Throws BadInput. */
export const parseServedFaults = (
  text: string | undefined, { hasCommand, hasNodes }: { readonly hasCommand: boolean; readonly hasNodes: boolean }
): FaultSettings | undefined => {
  if (text === undefined || text === "none") return undefined
  const words = text.split(",").map((word) => word.trim())
  const refuse = (word: string, problem: string): never => {
    throw new BadInput({ message: `--faults ${word}: ${problem}` })
  }
  const valuesOf = (key: string): ReadonlyArray<string> =>
    words.flatMap((word) => word.startsWith(`${key}=`) ? word.slice(key.length + 1) : [])
  const lackOf = (type: string): string | undefined =>
    !hasCommand && ofProcess.some((one) => one === type) ? "it needs a process, as in plimsoll serve -- COMMAND"
      : !hasNodes && ofNodes.some((one) => one === type) ? "it needs --profile cluster" : undefined
  const named = words.filter((word) => !["rate", ...filters].some((key) => word.startsWith(`${key}=`)))
  const chosen = (named.length === 0 ? ["all"] : named).flatMap((word): ReadonlyArray<ServedFaultType> => {
    if (word === "all") return types.filter((type) => lackOf(type) === undefined)
    const type = types.find((one) => one === word)
      ?? refuse(word, `expected all, rate=N, ${filters.join("=NAME, ")}=NAME, or a list of ${types.join(", ")}`)
    return lackOf(type) === undefined ? [type] : refuse(word, lackOf(type)!)
  })
  const rate = Number(valuesOf("rate").at(-1) ?? defaultRate)
  if (!(rate > 0 && rate <= 1)) refuse(`rate=${valuesOf("rate").at(-1)}`, "expected a number above 0, and at most 1")
  return { types: chosen, rate,
    filters: Object.fromEntries(filters.map((key) => [key, valuesOf(key)])) as FaultSettings["filters"] }
}
