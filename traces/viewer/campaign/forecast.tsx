/** The results of a forecast, one row for each cause. A row opens to the objects that have this cause. */
import type { JSX } from "preact"
import type { Forecast, ForecastCause } from "#traces/page-data/campaign.ts"
import { Command, Facts, plural } from "#traces/viewer/campaign/parts.tsx"

type Member = ForecastCause["members"][number]

const Details = ({ cause, dependsOn, remedy }: Member): JSX.Element => (
  <Facts
    facts={[
      ["Cause", cause],
      ...(dependsOn ? [["Depends on", dependsOn] as const] : []),
      ...(remedy ? [["Remedy", remedy] as const] : [])
    ]}
  />
)

const Cause = ({ claim, folded, label, members, replay, tone }: ForecastCause): JSX.Element => {
  const first = members[0]!
  const listed = folded === undefined ? members.slice(1) : members
  return (
    <article class="cause">
      <h3>
        <span class={`badge ${tone}`}>{label}</span>{" "}
        {folded === undefined ? first.found : `${plural(members.length, "workload")}: ${folded}`}{" "}
        {claim !== undefined && <code class="muted">{claim}</code>}
      </h3>
      {folded === undefined && <Details {...first} />}
      {replay !== undefined && <Command text={replay} label="the command that replays it" />}
      {listed.length > 0 && (
        <details>
          <summary>{folded === undefined ? `Likewise: ${plural(listed.length, "more object")}` : "Show them"}</summary>
          {listed.map((member) => (
            <>
              <p>{member.found}</p>
              <Details {...member} />
            </>
          ))}
        </details>
      )}
    </article>
  )
}

export const ForecastCauses = ({ causes, totals }: Forecast): JSX.Element => (
  <>
    <p>
      <b>{totals}</b>
    </p>
    {causes.map((cause) => (
      <Cause {...cause} />
    ))}
  </>
)
