/** Reads --faults of `serve` and `envtest`. */
import type { FaultType } from "#harness/scenario/controller-faults.ts"
import { badFaults, parseFaultList } from "#harness/options/fault-list.ts"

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
  const obstacleTo = (type: ServedFaultType): string | undefined => {
    const isAmong = (faults: ReadonlyArray<ServedFaultType>): boolean => faults.includes(type)
    if (!hasCommand && isAmong(ofProcess)) return "it needs a process, as in plimsoll serve -- COMMAND"
    return !hasNodes && isAmong(ofNodes) ? "it needs --profile cluster" : undefined
  }
  const vocabulary = { faults: types, settings: ["rate", ...filters], obstacleTo }
  const { faults, valuesOf } = parseFaultList(text ?? "none", vocabulary)
  if (faults.length === 0) return undefined
  const given = valuesOf("rate").at(-1)
  const rate = Number(given ?? defaultRate)
  if (!(rate > 0 && rate <= 1)) throw badFaults(`rate=${given}`, "expected a number above 0, and at most 1")
  return { types: faults, rate,
    filters: Object.fromEntries(filters.map((key) => [key, valuesOf(key)])) as FaultSettings["filters"] }
}
