/** The tabs beside the list, which show the cluster, the caches, an object, a chart or the selected event itself. */
import type { JSX } from "preact"
import { useMemo } from "preact/hooks"
import type { Tab } from "#traces/page-data/trace.ts"
import { CachesTab, comparedCaches, isStale } from "#traces/viewer/trace/caches-tab.tsx"
import { ChartTab, ComponentChartTab } from "#traces/viewer/trace/chart-tab.tsx"
import { ClusterTab } from "#traces/viewer/trace/cluster-tab.tsx"
import { ComponentsTab } from "#traces/viewer/trace/components-tab.tsx"
import { ObjectTab } from "#traces/viewer/trace/object-tab.tsx"
import { tabsOf, type View } from "#traces/viewer/trace/view.ts"
import { Yaml } from "#traces/viewer/trace/yaml.tsx"

const effects_max = 20

const EventTab = ({ view: { row, store } }: { view: View }): JSX.Element => {
  const { cause } = store.index.columns
  const effects: Array<number> = []
  for (let at = cause.indexOf(row, row); at >= 0 && effects.length < effects_max; at = cause.indexOf(row, at + 1)) {
    effects.push(at)
  }
  const link = (one: number): JSX.Element =>
    <dd><a href={`#seq=${store.seq(one)}`}>{store.seq(one)}</a> {store.actor(one)} <b>{store.text("type", one)}</b></dd>
  return <>
    <dl class="cluster">
      {cause[row]! >= 0 && <><dt>Cause</dt>{link(cause[row]!)}</>}
      {effects.length > 0 && <><dt>Effects</dt>{effects.map(link)}</>}
    </dl>
    <Yaml value={store.event(row)} />
  </>
}

export const Inspector = ({ view }: { view: View }): JSX.Element => {
  const { row, setTab, store, tab } = view
  const { isTimed } = store.index
  const parts = useMemo(() => store.partsAt(row), [row])
  const compared = useMemo(() => comparedCaches(view, parts), [parts])
  const stale = compared.filter(isStale).length
  const tabs = tabsOf(store)
  const titles: Readonly<Record<Tab, string>> = { cluster: isTimed ? "Cluster" : "Components",
    caches: "Informer caches", object: "Object history", chart: "Chart", event: "Event" }
  const onKeyDown = (event: KeyboardEvent): void => {
    const by = { ArrowLeft: tabs.length - 1, ArrowRight: 1 }[event.key]
    if (by === undefined) return
    event.preventDefault()
    const next = tabs[(tabs.indexOf(tab) + by) % tabs.length]!
    setTab(next)
    document.getElementById(`tab-${next}`)!.focus()
  }
  return (
    <section class="inspector" aria-label="The cluster at the selected event">
      <div role="tablist" onKeyDown={onKeyDown}>{tabs.map((one) =>
        <button type="button" role="tab" id={`tab-${one}`} aria-selected={one === tab} tabIndex={one === tab ? 0 : -1}
          onClick={() => setTab(one)}>
          {titles[one]}{one === "caches" && stale > 0 && <> <span class="badge bad">{stale} stale</span></>}
        </button>)}
      </div>
      <div key={tab} role="tabpanel" class={`tab-${tab}`} aria-labelledby={`tab-${tab}`} tabIndex={0}>
        {tab === "cluster" && (isTimed ? <ClusterTab parts={parts} view={view} />
          : <ComponentsTab parts={parts} view={view} />)}
        {tab === "caches" && <CachesTab compared={compared} view={view} />}
        {tab === "object" && <ObjectTab view={view} />}
        {tab === "chart" && (isTimed ? <ChartTab view={view} /> : <ComponentChartTab parts={parts} view={view} />)}
        {tab === "event" && <EventTab view={view} />}
      </div>
    </section>
  )
}
