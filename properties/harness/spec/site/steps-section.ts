/** The numbered steps of a component, or those that all components share. */
import { allSteps, isPart } from "#model/steps/citations.ts"
import { plural } from "#properties/harness/engine/counts.ts"
import { checkedWith } from "#properties/harness/spec/components.ts"
import type { CaseSpec, NumberedStepSpec } from "#properties/harness/spec/shape.ts"
import { permalink, type Section } from "#properties/harness/spec/site/frame.ts"
import { anchors, dataFiles, type Links } from "#properties/harness/spec/site/links.ts"
import { blocks, bullets, type Content, html, type Markup, prose } from "#properties/harness/spec/site/markup.ts"

const casesCiting = (id: string, cases: ReadonlyArray<CaseSpec>): ReadonlyArray<CaseSpec> =>
  cases.filter(({ steps }) => steps.includes(id))

const suiteOf = (links: Links, component: string): ReadonlyArray<CaseSpec> =>
  links.catalogue.specification.suites[checkedWith(component)] ?? []

/** Turns each id of a step in the text into its link. */
const withLinks = (links: Links, text: Content): Markup => ({
  markup: html`${text}`.markup.replaceAll(/<code>([\w.-]+)<\/code>/g, (code, id: string) =>
    allSteps.has(id) ? links.step(id).markup : code
  )
})

const stepHtml = (links: Links, step: NumberedStepSpec, cases: ReadonlyArray<CaseSpec>): Markup => {
  const { example, id, level, number, releases, sources, text } = step
  const { length } = casesCiting(id, cases)
  const casesLink = length > 0 && html` · <a href="#${anchors.stepCases(id)}">${plural(length, "case")}</a>`
  return html`<div class="step ${isPart(id) && "part"}" id="${id}">
    <h3>${number}. ${permalink(id, html`<code>${id}</code>`)} <span class="badge">${level}</span></h3>
    ${withLinks(links, blocks(text))} ${example !== undefined && html`<pre>${example}</pre>`}
    ${releases !== undefined && html`<p><b>Other releases.</b> ${withLinks(links, prose(releases))}</p>`}
    <p class="related">Source: ${sources.join("; ")}${casesLink}</p>
  </div>`
}

/** `name` is that of a component, or "common". */
export const stepList = (links: Links, name: string, cases: ReadonlyArray<CaseSpec> = []): Content => {
  const { steps, terms } = links.catalogue.specification.steps[name]!
  return [
    html`<p>
      Each sentence is a MUST, unless it says MAY. Any program with the same writes conforms. The steps are also
      ${links.file(dataFiles.steps(name), "available as JSON")}.
    </p>`,
    terms !== "" && withLinks(links, blocks(terms)),
    steps.map((step) => stepHtml(links, step, cases))
  ]
}

export const stepsSection = (links: Links, component: string): Section => ({
  id: "steps",
  title: "Steps",
  parts: links.catalogue.specification.steps[component]!.steps.filter(({ id }) => !isPart(id)).map(({ id }) => ({
    id,
    title: id
  })),
  body: [
    html`<p>
      First read ${links.to("index.html", anchors.shared, "what all components share")}, which also defines the common
      terms.
    </p>`,
    stepList(links, component, suiteOf(links, component))
  ]
})

/** The cases stand apart from the steps, which would otherwise be hard to read in sequence. */
export const stepCasesSections = (links: Links, component: string): ReadonlyArray<Section> => {
  const { steps } = links.catalogue.specification
  if (!(component in steps)) return []
  const cases = suiteOf(links, component)
  const lists = [...steps[component]!.steps, ...steps["common"]!.steps].flatMap(({ id }) => {
    const titles = casesCiting(id, cases).map((one) => links.case(one))
    return titles.length === 0
      ? []
      : [
          html`<h3 id="${anchors.stepCases(id)}">${links.step(id)}</h3>
            ${bullets(titles)}`
        ]
  })
  return lists.length === 0 ? [] : [{ id: "step-cases", title: "The cases of each step", body: lists, isFolded: true }]
}
