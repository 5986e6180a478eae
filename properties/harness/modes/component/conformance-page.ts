/** The conformance report as one page of HTML. It has no script, and loads nothing. */
import { count, plural, sumOf, total } from "#harness/counts.ts"
import type { PackageShare } from "#harness/external/go/coverage.ts"
import { percent, shareText } from "#harness/external/coverage-report.ts"
import { generatorTag } from "#harness/report/pages/html.ts"
import type { Finding, MetDefect } from "#harness/report/report.ts"
import { bullets, type Content, facts, html, joined, prose, sentence } from "#harness/spec/site/markup.ts"
import type { Counts, Fact } from "#traces/page-data/campaign.ts"
import { type CaseRow, statusCounts, suiteScore } from "#harness/modes/component/suite-report.ts"
import { causeLine } from "#harness/modes/component/cause-counts.ts"
import { unmetText, type WaivedCondition } from "#harness/modes/component/waivers.ts"

const statuses = ["failed", "not met", "not exercised", "passed"] as const

export interface Row {
  readonly id: string
  readonly says: string
  /** Within the specification's site. */
  readonly address: string | undefined
  readonly status: (typeof statuses)[number] | "internal"
  readonly profile?: string | undefined
  /** The cases that were checked, without the exempted ones. */
  readonly cases: number
  readonly exempted: Counts
  /** Why it was not exercised, or the mechanism that an internal property describes. */
  readonly reason?: string | undefined
  /** The known defects that the program has shown in this property. Without a failure, they make it "not met". */
  readonly defects?: ReadonlyArray<{ readonly name: string; readonly says: string }>
  /** The waived conditions that its writes have failed. They have the same effect. */
  readonly waived?: ReadonlyArray<WaivedCondition>
  readonly failure?: Pick<Finding, "causes" | "message" | "runs" | "steps"> | undefined
}

export interface Conformance {
  readonly component: string
  readonly programs: ReadonlyArray<string>
  /** Of Plimsoll, and so of the specification. */
  readonly version: string
  /** Ends with a slash. Without it the page has no links to the specification. */
  readonly specUrl: string | undefined
  readonly verdict: { readonly word: string; readonly sentence: string; readonly reasons: ReadonlyArray<string> }
  readonly command: string
  readonly facts: ReadonlyArray<Fact>
  /** The summary's row about the refused requests, if it has one. */
  readonly refused?: Fact | undefined
  /** Empty if no suite was played. */
  readonly cases: ReadonlyArray<CaseRow>
  readonly rows: ReadonlyArray<Row>
  readonly profiles: ReadonlyArray<{ readonly name: string; readonly says: string; readonly isRequired: boolean }>
  /** Empty for a program without counters. */
  readonly packages: ReadonlyArray<PackageShare>
  readonly knownDefects: ReadonlyArray<MetDefect>
  /** The properties and charts of the simulated rest of the cluster. */
  readonly othersHeld: number
  readonly otherFailures: ReadonlyArray<Row>
}

const steps_max = 30

const style = `
:root { color-scheme: light dark; --muted: light-dark(#566173, #9ca8ba); --border: light-dark(#d5dae2, #333d4d);
  --panel: light-dark(#f4f6f9, #1a202a); }
body { max-width: 68rem; margin: 2rem auto; padding: 0 1rem; font: 15px/1.45 system-ui, sans-serif;
  color: light-dark(#1c2330, #e2e7ef); background: light-dark(#fff, #12161d); }
h1 { margin-bottom: .2rem; } h2 { margin-top: 2.2rem; } h3 { margin: 1.4rem 0 .3rem; }
a { color: light-dark(#1857c4, #82b1ff); }
code, pre { font: 12.5px/1.5 ui-monospace, Menlo, Consolas, monospace; overflow-wrap: anywhere; }
pre { margin: .4rem 0; padding: .5rem; background: var(--panel); white-space: pre-wrap; }
table { width: 100%; border-collapse: collapse; table-layout: fixed; }
th, td { padding: .4rem .6rem .4rem 0; border-bottom: 1px solid var(--border); text-align: left; vertical-align: top; }
th:first-child { width: 7.5rem; } th:last-child { width: 5rem; } th:last-child, td:last-child { text-align: right; }
.packages th:first-child { width: auto; } .packages th + th { width: 6rem; }
.packages th + th, .packages td + td { text-align: right; }
.cases td:first-child { width: 5rem; } .cases td:last-child { text-align: left; }
td p { margin: .15rem 0 0; overflow-wrap: anywhere; } summary { cursor: pointer; }
dl { display: grid; grid-template-columns: max-content minmax(0, 1fr); gap: .2rem 1.2rem; } dd { margin: 0; }
dt, .muted { color: var(--muted); }
.score { margin: 1.2rem 0 0; font-size: 1.6rem; font-weight: 600; }
.counts { display: flex; flex-wrap: wrap; gap: .8rem; padding: 0; list-style: none; }
.counts li { padding: .6rem 1.2rem; border-radius: 6px; } .counts b { display: block; font-size: 1.8rem; }
span.status { padding: .1rem .45rem; border-radius: 4px; font-size: 13px; white-space: nowrap; }
.passed { color: light-dark(#146c35, #72d694); background: light-dark(#e3f6e9, #16311f); }
.failed, .not-met { color: light-dark(#b81d28, #ff9494); background: light-dark(#fdeaea, #3d1d22); }
.not-exercised, .skipped { color: light-dark(#8a4b00, #f3bd63); background: light-dark(#fdf0d7, #382b12); }
.counts .none { color: var(--muted); background: var(--panel); }
`

const classOf = (status: string): string => status.replace(" ", "-")

const link = ({ address, id }: Row, specUrl: string | undefined): Content =>
  address === undefined || specUrl === undefined
    ? html`<code>${id}</code>`
    : html`<a href="${specUrl}${address}"><code>${id}</code></a>`

const failureText = ({ causes = [], message, runs, steps }: NonNullable<Row["failure"]>): Content => {
  const more = steps.length > steps_max ? [`… and ${plural(steps.length - steps_max, "more step")}`] : []
  const shown = [...steps.slice(0, steps_max), ...more].join("\n")
  return html`<p><b>Violated in ${plural(runs, "run")}:</b> ${message.split("\n")[0]}</p>
    ${causes.length > 1 && bullets(causes.map(causeLine))} ${steps.length > 0 && html`<pre>${shown}</pre>`}`
}

const defectsText = ({ defects = [] }: Row): Content =>
  defects.map(
    ({ name, says }) =>
      html`<p>
        <b>Known defect <code>${name}</code>:</b> ${sentence(says)}
      </p>`
  )

const waivedText = ({ waived = [] }: Row): Content =>
  waived.map((waiver) => html`<p><b>Waived:</b> ${sentence(unmetText(waiver))}</p>`)

const exemptionsText = (exempted: Counts): Content => {
  const used = Object.entries(exempted).filter(([, cases]) => cases > 0)
  const names = used.map(([name, cases]) => `${name} ${count(cases)}`).join(", ")
  return used.length > 0 && html`<p class="muted">${plural(total(exempted), "further case")} exempted: ${names}</p>`
}

const rowHtml = (row: Row, specUrl: string | undefined): Content =>
  html`<tr id="${row.id}">
    <td><span class="status ${classOf(row.status)}">${row.status}</span></td>
    <td>
      ${link(row, specUrl)}
      <p>${sentence(row.says)}</p>
      ${row.reason !== undefined && html`<p class="muted">Not exercised: ${prose(row.reason)}.</p>`}
      ${row.failure && failureText(row.failure)}${defectsText(row)}${waivedText(row)}${exemptionsText(row.exempted)}
    </td>
    <td>${row.cases > 0 && count(row.cases)}</td>
  </tr> `

const table = (rows: ReadonlyArray<Row>, specUrl: string | undefined): Content => {
  const sorted = statuses.flatMap((status) => rows.filter((row) => row.status === status))
  return html`<table>
    <thead>
      <tr>
        <th scope="col">Result</th>
        <th scope="col">Property</th>
        <th scope="col">Cases</th>
      </tr>
    </thead>
    <tbody>
      ${sorted.map((row) => rowHtml(row, specUrl))}
    </tbody>
  </table> `
}

const tallyText = (rows: ReadonlyArray<Row>): string =>
  [...Map.groupBy(rows, ({ status }) => status)].map(([status, group]) => `${group.length} ${status}`).join(", ")

const counts = (requirements: ReadonlyArray<Row>): Content => {
  const items = (["passed", "failed", "not met", "not exercised"] as const).map((status) => {
    const { length } = requirements.filter((row) => row.status === status)
    return html`<li class="${length === 0 ? "none" : classOf(status)}"><b>${length}</b>${status}</li>`
  })
  return html`<ul class="counts">
    ${items}
  </ul>`
}

const requirementsSection = (rows: ReadonlyArray<Row>, specUrl: string | undefined): Content => {
  const groups = [...Map.groupBy(rows, ({ id }) => id.split(".")[0]!)]
  return html`<h2 id="requirements">Requirements</h2>
    <p>
      A requirement has passed if it had at least one case and no violation. That is evidence from these runs, and no
      proof. An exempted case is one in which the specification allows any outcome; it is not counted as checked. A
      requirement is not met if the program has shown a known defect of Kubernetes in it, or has failed a waived
      condition.
    </p>
    ${counts(rows)}
    ${groups.map(
      ([name, group]) =>
        html`<h3>${name} <small class="muted">${tallyText(group)}</small></h3>
          ${table(group, specUrl)}`
    )}`
}

const profilesSection = ({ profiles, rows, specUrl }: Conformance): Content => {
  const sections = profiles.flatMap(({ isRequired, name, says }) => {
    const own = rows.filter(({ profile, status }) => profile === name && status !== "internal")
    const role = isRequired ? "This check required it." : "It did not affect the verdict."
    return own.length === 0
      ? []
      : [
          html`<h3>${name}</h3>
            <p>${sentence(says)} ${role}</p>
            ${table(own, specUrl)}`
        ]
  })
  const introduction = html`<p>An implementation conforms without these.</p>`
  return (
    sections.length > 0 &&
    html`<h2 id="profiles">Optional profiles</h2>
      ${introduction}${sections}`
  )
}

const packageRow = (share: PackageShare): Content =>
  html`<tr>
    <td><code>${share.name}</code></td>
    <td>${count(share.statements)}</td>
    <td>${count(share.covered)}</td>
    <td>${percent(share)}</td>
  </tr> `

const coverageSection = (packages: ReadonlyArray<PackageShare>): Content => {
  if (packages.length === 0) return false
  const covered = sumOf(packages, (share) => share.covered)
  const statements = sumOf(packages, (share) => share.statements)
  return html`<h2 id="coverage">Statement coverage</h2>
    <p>
      The runs executed ${shareText({ covered, statements })}, without generated files. The verdict says nothing about
      the others.
    </p>
    <table class="packages">
      <thead>
        <tr>
          <th scope="col">Package</th>
          <th scope="col">Statements</th>
          <th scope="col">Executed</th>
          <th scope="col">Share</th>
        </tr>
      </thead>
      <tbody>
        ${packages.map(packageRow)}
      </tbody>
    </table> `
}

const restSection = ({ otherFailures, othersHeld, specUrl }: Conformance): Content =>
  othersHeld + otherFailures.length > 0 &&
  html`<h2 id="cluster">The rest of the cluster</h2>
    <p>
      The other components were simulated and checked too. Of their properties and statecharts, ${count(othersHeld)}
      held and ${count(otherFailures.length)} did not. A failure here may be the effect of a write by the
      implementation.
    </p>
    ${otherFailures.length > 0 && table(otherFailures, specUrl)}`

const defectsSection = (defects: ReadonlyArray<MetDefect>): Content => {
  const items = defects.map(
    (defect) =>
      html`${sentence(defect.says)}
        <span class="muted"
          >${defect.source}; ${plural(defect.count, "case")}${defect.place && `, as in ${defect.place}`}</span
        >`
  )
  const introduction = html`<p>
    These occurred. Kubernetes has them too, so they change the verdict only with <code>--strict</code>.
  </p>`
  return (
    items.length > 0 &&
    html`<h2 id="defects">Known defects of Kubernetes</h2>
      ${introduction}${bullets(items)}`
  )
}

const internalSection = (rows: ReadonlyArray<Row>, specUrl: string | undefined): Content => {
  const items = [...Map.groupBy(rows, ({ reason }) => reason ?? "")].map(
    ([mechanism, group]) =>
      html`<details>
        <summary>${sentence(mechanism)} <span class="muted">${group.length}</span></summary>
        <p>${joined(group.map((row) => link(row, specUrl)))}</p>
      </details>`
  )
  const introduction = html`<p>
    These ${count(rows.length)} describe how Plimsoll's own component works. They are no requirements, and cannot be
    observed from outside.
  </p>`
  return (
    rows.length > 0 &&
    html`<h2 id="internal">Internal properties</h2>
      ${introduction}${items}`
  )
}

const caseHtml = ({ id, message, name, property, reason, sharedViolation, status }: CaseRow): Content =>
  html`<tr id="${id}">
    <td><span class="status ${status}">${status}</span></td>
    <td>
      ${name} <code class="muted">${id}</code>
      ${
        property !== undefined &&
        html`<p>
          <a href="#${property}"><code>${property}</code></a
          >: ${message?.split("\n")[0]}
        </p>`
      }
      ${reason !== undefined && html`<p class="muted">${sentence(reason)}</p>`}
      ${sharedViolation !== undefined && html`<p>Beside other cases it violated <code>${sharedViolation}</code>.</p>`}
    </td>
  </tr>`

const suiteSection = (cases: ReadonlyArray<CaseRow>): Content => {
  const hasSeveral = new Set(cases.map(({ component }) => component)).size > 1
  const groups = Map.groupBy(cases, ({ component, group }) => (hasSeveral ? `${component}: ${group}` : group))
  const items = Array.from(groups, ([title, rows]) => {
    const content = html`<summary><b>${title}</b> <span class="muted">${statusCounts(rows)}</span></summary>
      <table class="cases">
        ${rows.map(caseHtml)}
      </table>`
    const hasFailure = rows.some(({ status }) => status === "failed")
    return hasFailure ? html`<details open>${content}</details>` : html`<details>${content}</details>`
  })
  return (
    cases.length > 0 &&
    html`<h2 id="suite">Suite</h2>
      ${items}`
  )
}

export const conformancePage = (conformance: Conformance): string => {
  const { command, component, programs, rows, specUrl, verdict, version } = conformance
  const requirements = rows.filter(({ profile, status }) => profile === undefined && status !== "internal")
  const internal = rows.filter(({ status }) => status === "internal")
  const failed = [
    ...requirements.filter(({ status }) => status === "failed" || status === "not met"),
    ...conformance.otherFailures
  ]
  const { refused } = conformance
  const title = `Conformance report: ${programs.join(" and ")}`
  return html`<!doctype html>
    <html lang="en">
      <meta charset="utf-8" />
      ${{ markup: generatorTag }}
      <meta
        http-equiv="Content-Security-Policy"
        content="default-src 'none'; img-src data:; style-src 'unsafe-inline'"
      />
      <meta name="viewport" content="width=device-width, initial-scale=1" />
      <link rel="icon" href="data:," />
      <title>${title}</title>
      <style>${{ markup: style }}</style>
      <main>
        <h1>${title}</h1>
        <p class="muted">
          Checked as the ${component} of Kubernetes 1.36, against the
          ${specUrl === undefined ? "specification" : html`<a href="${specUrl}index.html">specification</a>`} of
          Plimsoll ${version}.
        </p>
        ${conformance.cases.length > 0 && html`<p class="score">${suiteScore(conformance.cases)}</p>`}
        <p><b>Verdict: ${verdict.word}.</b> ${sentence(verdict.sentence)}</p>
        ${
          refused !== undefined &&
          html`<p><b>The API server refused ${refused[1]}.</b></p>
            ${bullets(refused.slice(2))}`
        }
        ${bullets(failed.map(({ id }) => html`<a href="#${id}"><code>${id}</code></a>`))}
        ${bullets(verdict.reasons.filter((reason) => reason !== verdict.sentence).map(sentence))}
        ${facts([
          ...conformance.facts.map(([label, ...lines]) => [label, prose(lines.join("; "))] as const),
          ["Command", html`<code>${command}</code>`]
        ])}
        ${suiteSection(conformance.cases)} ${requirementsSection(requirements, specUrl)} ${profilesSection(conformance)}
        ${coverageSection(conformance.packages)} ${restSection(conformance)} ${defectsSection(conformance.knownDefects)}
        ${internalSection(internal, specUrl)}
      </main>
    </html> `.markup
}
