/** What each component believed: its informers' caches against the committed objects. */
import type { JSX } from "preact"
import { useState } from "preact/hooks"
import { type Difference, differencesOf } from "#traces/viewer/trace/cache-differences.ts"
import { count, type Current, ofKind, seconds } from "#traces/viewer/trace/store.ts"
import type { View } from "#traces/viewer/trace/view.ts"
import { YamlDiff } from "#traces/viewer/trace/yaml.tsx"

export interface Compared {
  readonly cache: Current<"cache">
  readonly differences: ReadonlyArray<Difference>
}

export const comparedCaches = ({ row, store }: View, parts: ReadonlyArray<Current>): ReadonlyArray<Compared> =>
  ofKind(parts, "cache").map((cache) => ({ cache, differences: differencesOf(store, cache, row) }))
export const isStale = ({ differences }: Compared): boolean => differences.some(({ isUncertain }) => !isUncertain)

const differences_max = 20
const actors_max = 100

const DifferenceItem = ({ difference, opens, view }: { difference: Difference; opens: boolean; view: View }) => {
  const { cached, committed, isUncertain, object, since } = difference
  const { row, store } = view
  const [isOpen, setOpen] = useState(opens)
  const what = `${isUncertain ? "was" : "is"} ${cached === undefined ? "missing from the cache"
    : committed === undefined ? "cached, but has been deleted or has left the selector"
    : `cached at revision ${cached.revision}`}`
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <span class={`badge ${isUncertain ? "warn" : "bad"}`}>{isUncertain ? "not reported yet" : "stale"}</span>{" "}
        <code>{store.index.objects[object]!.key}</code> {what}
        {committed !== undefined && `; revision ${committed.revision} is committed`}
        <span class="muted"> ({isUncertain ? "at the last report; changed" : "first change missed"}{" "}
          {seconds(store.at_ms(row) - store.at_ms(since))} ago)</span>
      </summary>
      {isOpen && <div class="cache-diff" tabIndex={0} role="group" aria-label="Cached and committed object">
        <p class="muted"><del>− in the cache</del> <ins>+ committed</ins></p>
        <YamlDiff before={cached && store.object(cached.row)} after={committed && store.object(committed.row)} />
      </div>}
    </details>
  )
}

const ActorCaches = ({ caches, opens, view }: { caches: ReadonlyArray<Compared>; opens: boolean; view: View }) => {
  const current = caches.filter(({ differences }) => differences.length === 0)
  return (
    <section class="caches">
      <h3>{caches[0]!.cache.actor}</h3>
      {caches.filter((one) => !current.includes(one)).map(({ cache, differences }, place) =>
        <div key={cache.reflector}>
          <p><code><b>{cache.reflector}</b></code> at revision {cache.revision},{" "}
            <a href={`#seq=${view.store.seq(cache.reported)}`}>reported at {view.store.when(cache.reported)}</a>
            {!cache.isWatching && ", without a watch"}</p>
          {differences.slice(0, differences_max).map((difference, i) => <DifferenceItem key={difference.object}
            difference={difference} opens={opens && place === 0 && i === 0} view={view} />)}
          {differences.length > differences_max &&
            <p>and {count(differences.length - differences_max)} more objects</p>}
        </div>)}
      {current.length > 0 && <p class="muted"><span class="badge good">up to date</span>{" "}
        {current.map(({ cache }) => `${cache.reflector}${cache.isWatching ? "" : " (no watch)"}`).join(" · ")}</p>}
    </section>
  )
}

export const CachesTab = ({ compared, view }: { compared: ReadonlyArray<Compared>; view: View }): JSX.Element => {
  const { row, store } = view
  if (compared.length === 0) return <p class="muted">No informer has listed by this event.</p>
  const stale = new Set(compared.filter(isStale).map(({ cache }) => cache.actor))
  const rank = (actor: string): number =>
    actor === store.actor(row) ? 0 : store.index.opening.actors.includes(actor) ? 1 : stale.has(actor) ? 2 : 3
  const actors = [...new Set(compared.map(({ cache }) => cache.actor))].sort((a, b) => rank(a) - rank(b))
  return <>
    {actors.slice(0, actors_max).map((actor, i) => <ActorCaches key={actor} view={view} opens={i === 0}
      caches={compared.filter(({ cache }) => cache.actor === actor)} />)}
    {actors.length > actors_max && <p class="muted">and {count(actors.length - actors_max)} more components</p>}
  </>
}
