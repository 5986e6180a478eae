/** Reads the files that Plimsoll itself wrote, of this release or an earlier one: traces and saved inputs. */
import { isRecord } from "#model/objects/record.ts"
import { decodeRunInput, type RunInput } from "#harness/generate/run-input.ts"
import { BadInput, nameOf } from "#harness/files/bad-input.ts"
import { isTooDeep, mayBeTooDeep, overLimit } from "#harness/files/limits.ts"
import { checkRunSize } from "#harness/files/run-limits.ts"
import { fileKindOf, wrongFileKindError } from "#harness/files/file-kind.ts"
import { checkPods } from "#harness/objects/pod-limit.ts"
import { readText } from "#harness/files/text.ts"
import { headerOfRequestLog } from "#harness/saved/request-log.ts"
import { commandText } from "#harness/report/command-text.ts"
import { storedId } from "#harness/checks/stored-id.ts"
import { migrateInput } from "#traces/early-shape.ts"
import { BadTrace, decodeTrace, type Header, type Trace } from "#traces/format.ts"
import { BadRegression, decodeRegression, type Regression } from "#traces/regression.ts"

/** A trace whose violation has an id, whichever release wrote it. */
export interface StoredTrace extends Trace {
  readonly header: Omit<Header, "broke"> & { readonly broke?: NonNullable<Header["broke"]> & { readonly id: string } }
}
/** A regression, or the input of a planted bug. Its violation has an id, whichever release wrote it. */
export type SavedInput = Regression & { readonly broke: { readonly id: string } }

export const traceIn = (text: string, name: string): StoredTrace => {
  try {
    const trace = decodeTrace(text, name, (value, where, json) => {
      if (mayBeTooDeep(json) && isTooDeep(value)) throw overLimit("nesting", where)
    })
    const { broke, ...header } = trace.header
    return { ...trace, header: broke === undefined ? header : { ...header, broke: { ...broke, id: storedId(broke) } } }
  } catch (error) {
    throw error instanceof BadTrace ? new BadInput({ message: error.message }) : error
  }
}

const savedInputIn = (text: string, name: string): SavedInput => {
  try {
    const saved = decodeRegression(text, name)
    if (isTooDeep(saved)) throw overLimit("nesting", name)
    return { ...saved, broke: { ...saved.broke, id: storedId(saved.broke) } }
  } catch (error) {
    throw error instanceof BadRegression ? new BadInput({ message: error.message }) : error
  }
}

/** Throws BadInput, as the other functions here do. */
export const readTrace = (file: string): StoredTrace => {
  const text = readText(file)
  const fileKind = fileKindOf(text)
  // The trace reader names the line at which JSON is damaged.
  if (fileKind !== "trace" && fileKind !== "json") throw wrongFileKindError(nameOf(file), fileKind, "a trace")
  return traceIn(text, nameOf(file))
}

export const readSavedInput = (file: string, name = nameOf(file)): SavedInput => savedInputIn(readText(file), name)

/** A trace or a saved input, distinguished by content. */
export const readStored = (file: string): StoredTrace | SavedInput => {
  const text = readText(file)
  const fileKind = fileKindOf(text)
  if (fileKind === "request log") return { header: headerOfRequestLog(text, nameOf(file)), lines: [], text: [] }
  if (fileKind === "saved input" || (fileKind === "json" && file.endsWith(".json"))) return savedInputIn(text,
    nameOf(file))
  if (fileKind === "trace" || fileKind === "json") return traceIn(text, nameOf(file))
  throw wrongFileKindError(nameOf(file), fileKind, "a trace or a saved input")
}

/** Decodes the `input` of a stored file. */
export const runInputOf = (input: unknown, file: string): RunInput => {
  const name = nameOf(file)
  if (input === undefined) {
    throw new BadInput({
      message: `${name} is an external trace: it has no input to run. This checks its events:\n  ` +
        commandText(["judge", file], {}) })
  }
  checkRunSize(input, name)
  const decoded = decodedInput(input, name)
  const objects = (decoded.script?.objects ?? []).filter((object) => isRecord(object?.metadata))
  checkPods(objects.map((object) => ({ object, file: name, lineOf: () => 1 })), decoded.topology.workers.length)
  return decoded
}

const decodedInput = (input: unknown, name: string): RunInput => {
  try {
    return decodeRunInput(migrateInput(input))
  } catch (error) {
    const reason = (error as Error).message.replace(/\s+/g, " ").slice(0, 300)
    throw new BadInput({ message: `${name} has an invalid run input: ${reason}` })
  }
}
