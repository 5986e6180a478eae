/** Tells the user of a problem that costs no verdict. A call of the library collects these for its report. */
import { libraryCall } from "#harness/processes/library-call.ts"

export const warn = (message: string): void => {
  const call = libraryCall.getStore()
  if (call === undefined) console.error(`plimsoll: warning: ${message}`)
  else call.warnings.push(message)
}
