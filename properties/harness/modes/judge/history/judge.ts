/** plimsoll judge --history FILE: checks a Jepsen history for linearizability or strict serializability. */
import type { ModeContext } from "#harness/options/mode.ts"
import { runYielding } from "#harness/processes/slices.ts"
import { BadInput } from "#harness/report/outcome.ts"
import { openInput } from "#harness/files/input.ts"
import { BadHistory } from "#harness/modes/judge/jepsen/edn-split.ts"
import { type Edn, fromJson, textOf, valuesOf } from "#harness/modes/judge/jepsen/edn.ts"
import { budget, judgeObjects, type JudgedObjects } from "#harness/modes/judge/history/linearizability.ts"
import { type History, historyOf } from "#harness/modes/judge/jepsen/operations.ts"
import { type Entries, readEntries } from "#harness/modes/judge/jepsen/read.ts"

export interface JudgedHistory extends JudgedObjects {
  readonly model: History["model"]
  /** The numbers of operations that completed with :ok, that have an unknown outcome, and that failed. */
  readonly answered: number
  readonly unknown: number
  readonly failed: number
  readonly skipped: Entries["skipped"]
  /** The value with which registers start, as EDN. Absent for lists, which start empty. */
  readonly initial?: { readonly value: string; readonly isAssumed: boolean }
  /** The consistency model that was checked. */
  readonly means: string
}

const means: Readonly<Record<History["model"], string>> = {
  register: "linearizability of each key", "cas-register": "linearizability of each key",
  append: "linearizability of each list",
  transactions: "strict serializability: each transaction happens at one moment between its beginning and its " +
    "answer; weaker levels are not told apart, so a broken one may still be serializable or a snapshot"
}

/** Reads --initial in the syntax of the history. `nil` is accepted for JSON too. */
const initialOf = (text: string, format: Entries["format"]): Edn => {
  const isJson = format === "json" && text !== "nil"
  const invalid = new BadInput({
    message: `--initial ${text}: expected one ${isJson ? "JSON" : "EDN"} value, such as 0 or '"text"'`
  })
  try {
    const [value, ...others] = isJson ? [fromJson(JSON.parse(text))] : valuesOf(text, "--initial")
    if (value === undefined || others.length > 0) throw invalid
    return value
  } catch {
    throw invalid
  }
}

/** `initial` is the text of --initial. Throws BadInput. */
export const judgeHistory = async (
  file: string, initial?: string, context?: Pick<ModeContext, "signal">
): Promise<JudgedHistory> => {
  const input = await openInput(file)
  try {
    const { entries, format, skipped } = await readEntries(input)
    const first = initial === undefined ? null : initialOf(initial, format)
    const history = historyOf(entries, first !== null)
    const firstText = first === null ? undefined : textOf(first)
    const judged = await runYielding(judgeObjects(history, firstText, budget, context?.signal))
    const answered = history.operations.filter((operation) => operation.answered !== undefined).length
    return {
      model: history.model, answered,
      unknown: history.unknown, failed: history.failed, ...judged, means: means[history.model], skipped,
      ...(!history.hasLists && { initial: { value: textOf(first), isAssumed: initial === undefined } })
    }
  } catch (error) {
    throw error instanceof BadHistory ? new BadInput({ message: `${input.name}: ${error.message}` }) : error
  }
}
