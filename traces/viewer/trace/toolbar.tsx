/** The controls that choose which events are listed. */
import type { JSX } from "preact"
import { useMemo } from "preact/hooks"
import type { Filter } from "#traces/viewer/trace/filter.ts"
import { count } from "#traces/viewer/trace/store.ts"
import type { View } from "#traces/viewer/trace/view.ts"

const optionsOf = (strings: ReadonlyArray<string>, indexes: Iterable<number>): ReadonlyArray<JSX.Element> =>
  [...new Set(indexes)].map((index) => strings[index]!).sort().map((text) => <option value={text}>{text}</option>)

/** The options of a select for the objects, whose values are their indexes. */
export const useObjectOptions = ({ store }: View): ReadonlyArray<JSX.Element> => useMemo(() =>
  store.index.objects.map(({ key, resource }, index) => ({ index, text: `${resource}/${key}` }))
    .sort((a, b) => a.text < b.text ? -1 : a.text > b.text ? 1 : 0)
    .map(({ index, text }, i, all) =>
      <option value={index}>{text}{all[i - 1]?.text === text && " (created again)"}</option>), [])

export const Toolbar = ({ view }: { view: View }): JSX.Element => {
  const { filter, setFilter, shown, store } = view
  const { columns, instances, isTimed, opening, strings } = store.index
  const actors = useMemo(() => optionsOf(strings, instances.map(([actor]) => actor)), [])
  const types = useMemo(() => optionsOf(strings, columns.type), [])
  const objects = useObjectOptions(view)
  const scopes: ReadonlyArray<readonly [Filter["scope"], string]> = opening.key.length === 0 ? []
    : [["key", "Key events"], ["past", "Causal past"], ["all", "All"]]
  // A search among the few key events would find too little.
  const narrow = (change: Partial<Filter>): void =>
    setFilter({ ...change, ...filter.scope === "key" && { scope: "all" } })
  return (
    <div class="toolbar" role="search">
      <span class="group">{scopes.map(([scope, text]) =>
        <button type="button" aria-pressed={filter.scope === scope} onClick={() => setFilter({ scope })}>
          {text}
        </button>)}
      </span>
      <input type="search" aria-label="Search events" placeholder="Search" value={filter.search}
        onInput={({ currentTarget }) => narrow({ search: currentTarget.value })}
        onKeyDown={({ key }) => key === "Enter" && document.querySelector<HTMLElement>("[role=listbox]")?.focus()} />
      <select aria-label="Filter by actor" value={filter.actor}
        onChange={({ currentTarget }) => narrow({ actor: currentTarget.value })}>
        <option value="">Actor</option>{actors}
      </select>
      {isTimed && <select aria-label="Filter by object" value={filter.object}
        onChange={({ currentTarget }) => narrow({ object: Number(currentTarget.value) })}>
        <option value={-1}>Object</option>{objects}
      </select>}
      <select aria-label="Filter by event" value={filter.type}
        onChange={({ currentTarget }) => narrow({ type: currentTarget.value })}>
        <option value="">Event</option>{types}
      </select>
      {isTimed && <label><input type="checkbox" checked={filter.hasHeartbeats}
        onChange={({ currentTarget }) => setFilter({ hasHeartbeats: currentTarget.checked })} /> Heartbeats</label>}
      <span class="muted" role="status">{count(shown.length)} of {count(store.length)}</span>
    </div>
  )
}
