/** The failures of a campaign, each with its shrunk steps and a link to its trace. */
import type { JSX } from "preact"
import type { Failure } from "#traces/page-data/campaign.ts"
import { Command, Facts, number, plural } from "#traces/viewer/campaign/parts.tsx"

const Card = ({ failure, runs }: { failure: Failure; runs: number }): JSX.Element => {
  const { facts, heading, id, message, replayCommand, says, steps, trace } = failure
  return (
    <article class="failure">
      <div class="failure-title">
        <h3><span class="badge bad">{heading}</span> {id}</h3>
        <span class="muted">in {number(failure.runs)} of {plural(runs, "run")}</span>
        {trace.page !== undefined &&
          <a class="open" href={trace.page}>Open the trace<span class="visually-hidden"> of {id}</span></a>}
      </div>
      <p class="message">{message}</p>
      <Facts facts={[["Property", says], ...facts]} />
      <dl>
        {steps.length > 0 && <><dt>Steps</dt><dd><ol>{steps.map((step) => <li>{step}</li>)}</ol></dd></>}
        {replayCommand !== undefined &&
          <><dt>Replay</dt><dd><Command text={replayCommand} label={`the command that replays ${id}`} /></dd></>}
        {trace.page === undefined && trace.showCommand !== undefined &&
          <><dt>Page</dt><dd><Command text={trace.showCommand} label={`the command that shows ${id}`} /></dd></>}
      </dl>
    </article>
  )
}

export const Failures = ({ failures, runs }: { failures: ReadonlyArray<Failure>; runs: number }): JSX.Element =>
  <>{failures.map((failure) => <Card failure={failure} runs={runs} />)}</>
