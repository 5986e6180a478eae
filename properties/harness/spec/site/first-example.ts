/** The example of the start page: a small decision chart, its one rule, and a trace made of two of its vectors. */
import type { Job } from "#model/objects/job.ts"
import { storedDecisionVectors, type WriteVector } from "#harness/spec/decision-vectors.ts"
import { conditionRows, decisionDrawing } from "#harness/spec/site/decision-section.ts"
import { anchors, type Links, pageOf } from "#harness/spec/site/links.ts"
import { type Content, html, type Markup, prose, table } from "#harness/spec/site/markup.ts"

const name = "ttl-after-finished"
const storedName = "ttl-controller"

const row = (event: string, fields: Content, result: Content): Markup =>
  html`<tr>
    <th scope="row"><code>${event}</code></th>
    <td>${fields}</td>
    <td>${result}</td>
  </tr> `

const timeOfDay = (time: number | string): string => new Date(time).toISOString().slice(11, -1)

const stepsOf = ({ state, unmet, view, write }: WriteVector): Content => {
  const { job, now_ms } = view as unknown as { readonly job: Job; readonly now_ms: number }
  const end = job.status.conditions!.find(({ type }) => type === "Complete" || type === "Failed")!
  const [ended, ttl_s] = [timeOfDay(end.lastTransitionTime!), job.spec.ttlSecondsAfterFinished]
  const observed = `The Job ended at ${ended}, and has a TTL of ${ttl_s} s. It is ${timeOfDay(now_ms)}.`
  const verdict =
    unmet.length === 0
      ? html`<span class="badge good">allowed</span>`
      : html`<span class="badge bad">violation</span> <code>${unmet.join()}</code> is false`
  return [row("view.observed", observed, `The state is ${state}.`), row(write["type"] as string, "", verdict)]
}

export const firstExample = (links: Links): Content => {
  const decisions = links.catalogue.specification.decisions.find((one) => one.name === name)
  if (decisions === undefined) return false
  const vectors = storedDecisionVectors().get(storedName)!.writes
  // These two vectors differ only in the time. The stored pair has the allowed deletion first and the early one second,
  // but a trace is in the order of time.
  const pair = vectors.filter((vector) => /hasExpired: .* view\.now_ms$/.test(vector.name)).toReversed()
  const [rule] = decisions.rules
  const title = links.to(pageOf(decisions.component), anchors.decisions(name), "The TTL controller")
  return html`<p>
      ${title} deletes finished Jobs. Its view of one Job selects a state, and the state lists the writes that it may
      make.
    </p>
    ${decisionDrawing(decisions)}
    <p>
      A write is allowed if every condition of its rule holds. The table shows the rule <code>${rule!.name}</code>. It
      defines <em>the expiry</em> as follows. ${prose(decisions.terms["the expiry"]!)}
    </p>
    ${table("rules", ["Condition", "Requires"], conditionRows(links, rule!))}
    <p>In this trace the first deletion comes 1 ms too early.</p>
    ${table("trace", ["Event", "Content", "Result"], pair.map(stepsOf))}
    <p>
      The rules also say what is due. From the expiry on, the controller has ${decisions.deadline_ms} ms to attempt the
      deletion.
    </p> `
}
