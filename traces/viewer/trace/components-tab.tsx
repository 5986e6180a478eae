/** The components of a model-checked scope just after the selected step, with the fields that the step changed. */
import type { JSX } from "preact"
import { type Current, ofKind } from "#traces/viewer/trace/store.ts"
import type { View } from "#traces/viewer/trace/view.ts"
import { YamlDiff } from "#traces/viewer/trace/yaml.tsx"

export const ComponentsTab = ({ parts, view }: { parts: ReadonlyArray<Current>; view: View }): JSX.Element => {
  const before = ofKind(view.store.partsAt(Math.max(0, view.row - 1)), "component")
  return (
    <div class="machines">{ofKind(parts, "component").map(({ context, name, since, state }, i) =>
      <section class="machine" key={name}>
        <h3>{name}</h3>
        <span class={`chip ${since === view.row ? "changed" : ""}`}><b>{state.replaceAll(" ", ", ")}</b></span>
        <YamlDiff before={before[i]!.context} after={context} isWhole />
      </section>)}
    </div>
  )
}
