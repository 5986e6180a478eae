/** The flags of `judge --history`. */
import { text, type ValuesOf } from "#harness/options/mode.ts"

export const historyFlags = {
  history: text("A Jepsen history (EDN, JSON or log) to check for linearizability"),
  initial: text("Value with which every register starts (default: nil)")
}
export type HistoryFlags = ValuesOf<typeof historyFlags>
