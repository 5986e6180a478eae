/** The keys that travel in time. */
import { useLayoutEffect } from "preact/hooks"
import { lastUpTo } from "#traces/viewer/trace/store.ts"
import type { View } from "#traces/viewer/trace/view.ts"

export const keyHelp = "← → listed event · Shift any event · c cause · f failure · / search"
const rowsPerPage = 20

/** The listed row that is `by` places from the current one, which may itself be hidden. */
export const listedRow = ({ row, shown }: View, by: number): number | undefined => {
  const before = lastUpTo(shown, row)
  const place = before + by + (by < 0 && shown[before] !== row ? 1 : 0)
  const found = shown[Math.max(0, Math.min(shown.length - 1, place))]
  return found !== undefined && (found - row) * by > 0 ? found : undefined
}

const actionOf = (view: View, { key, shiftKey }: KeyboardEvent, isInList: boolean): (() => void) | undefined => {
  const { reveal, row, shown, store, travel } = view
  const to = (target: number | undefined, move = travel) => () => {
    if (target !== undefined && target >= 0 && target < store.length) move(target)
  }
  const by = { ArrowLeft: -1, ArrowRight: 1, k: -1, j: 1,
    ...isInList ? { ArrowUp: -1, ArrowDown: 1, PageUp: -rowsPerPage, PageDown: rowsPerPage } : {} }[key]
  if (by !== undefined) return to(shiftKey ? row + by : listedRow(view, by))
  switch (key) {
    case "Home": return to(shown[0])
    case "End": return to(shown.at(-1))
    case "c": return to(store.index.columns.cause[row], reveal)
    case "f": return to(store.index.opening.marked, reveal)
    case "/": return () => document.querySelector<HTMLElement>("input[type=search]")?.focus()
    default: return undefined
  }
}

export const useKeys = (view: View): void => useLayoutEffect(() => {
  const onKey = (event: KeyboardEvent): void => {
    const target = event.target as HTMLElement
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return
    if (target.matches("input:not([type=checkbox]), select, .chart-frame")) return
    const action = actionOf(view, event, target.matches("body, [role=listbox]"))
    if (action === undefined) return
    event.preventDefault()
    action()
  }
  addEventListener("keydown", onKey)
  return () => removeEventListener("keydown", onKey)
})
