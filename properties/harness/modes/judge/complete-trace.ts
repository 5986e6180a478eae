/** The `completeTrace` option of `judgeInput`. It loads the simulator only for a trace that omits its events. */
import type { Opened } from "#harness/recordings/read/source.ts"

export const completeTrace = async (opened: Opened, signal?: AbortSignal): Promise<Opened> => {
  const omitsEvents = /^[^\n]*(?:"omittedEvents":\s*\{|"isInputOnly":\s*true)/.test(opened.input.head.trimStart())
  if (opened.form !== "trace" || !omitsEvents) return opened
  const { openedWithEvents } = await import("#harness/modes/judge/omitted-events.ts")
  return openedWithEvents(opened, signal)
}
