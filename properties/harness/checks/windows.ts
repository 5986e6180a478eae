/** The periods in which the rules let a component wait before its work is due. A generator aims steps at them. */
import type { Monitor } from "#harness/checks/monitor.ts"
import { refsOf } from "#properties/framework/object-ref.ts"

export interface Window {
  /** The same for all windows of one timer or back-off. */
  readonly name: string
  /** The uid of the subject. */
  readonly uid: string
  readonly ends_ms: number
}

export const windowsOf = (monitor: Monitor, now_ms: number): ReadonlyArray<Window> => {
  if (monitor.missed === undefined || monitor.isDone) return []
  const windows: Array<Window> = []
  try {
    for (const { objects = [], wait } of monitor.open()) {
      const uid = refsOf(objects)[0]?.uid
      if (uid !== undefined && wait !== undefined && wait.until_ms > now_ms) {
        windows.push({ name: `${monitor.property.id} ${wait.name}`, uid, ends_ms: wait.until_ms })
      }
    }
  } catch {
    // The check of the deadlines reports the exception.
  }
  return windows
}
