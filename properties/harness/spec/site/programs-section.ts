/** The section about the programs of simulated containers. */
import { chartOfPrograms, componentOfPrograms } from "#harness/spec/programs.ts"
import { termTable } from "#harness/spec/site/chart-section.ts"
import type { Section } from "#harness/spec/site/frame.ts"
import type { Links } from "#harness/spec/site/links.ts"
import { html } from "#harness/spec/site/markup.ts"

export const programsSections = (links: Links, component: string): ReadonlyArray<Section> => {
  if (component !== componentOfPrograms) return []
  const opening = html`<p>
    A simulated container runs no image. It follows a <i>program</i>, which is data in the event
    ${links.event("container.created")}. The guards of ${links.chart(chartOfPrograms)} compare each exit with that
    program, in these terms.
  </p>`
  const body = [opening, termTable(links, links.catalogue.charts.get(chartOfPrograms)!)]
  return [{ id: "programs", title: "Simulated programs", body }]
}
