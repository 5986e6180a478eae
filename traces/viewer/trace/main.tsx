/** The trace viewer. properties/harness/report/pages/trace-page.ts builds its data. */
import { type JSX, render } from "preact"
import type { TraceIndex } from "#traces/page-data/trace.ts"
import { readLargeBlock } from "#traces/viewer/blocks.ts"
import { EventList } from "#traces/viewer/trace/event-list.tsx"
import { Header } from "#traces/viewer/trace/header.tsx"
import { Inspector } from "#traces/viewer/trace/inspector.tsx"
import { useKeys } from "#traces/viewer/trace/keys.ts"
import { Store } from "#traces/viewer/trace/store.ts"
import { Timeline } from "#traces/viewer/trace/timeline.tsx"
import { Toolbar } from "#traces/viewer/trace/toolbar.tsx"
import { useView } from "#traces/viewer/trace/view.ts"
import "#traces/viewer/trace/trace.css"

const Viewer = ({ store }: { store: Store }): JSX.Element => {
  const view = useView(store)
  useKeys(view)
  return <>
    <Header view={view} />
    {store.length === 0
      ? <main><p class="empty">The trace has no events. <code>plimsoll replay --to FILE</code> records them.</p></main>
      : <main>
        <Timeline view={view} />
        <section class="list" aria-label="Events"><Toolbar view={view} /><EventList view={view} /></section>
        <Inspector view={view} />
      </main>}
  </>
}

void readLargeBlock<TraceIndex>("index")
  .then((index) => render(<Viewer store={new Store(index)} />, document.getElementById("app")!))
