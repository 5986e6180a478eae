/** The parts of a controller's report about the servers that it called. */
import { plural } from "#harness/counts.ts"
import type { Campaign } from "#harness/modes/controller/trials.ts"
import type { StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { isExec } from "#harness/modes/controller/trials/world/calls.ts"
import { dialectOf, type WorldName } from "#harness/manifests/world-settings.ts"
import { listed } from "#harness/report/report.ts"
import { limited } from "#harness/report/summary.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

const requests_max = 5
const remedyWith = (keys: string): string => `${keys} in plimsoll.yaml can give it the right answers`

const worldText = (name: WorldName): string => {
  if (name === "refuses") return "every host refuses, unless plimsoll.yaml describes it"
  const { hasNumericIds, wrapsLists } = dialectOf(name)
  const ways = [...(wrapsLists ? ["lists inside objects"] : []), ...(hasNumericIds ? ["numbers as ids"] : [])]
  return `every host answers${ways.length === 0 ? "" : `, with ${ways.join(" and ")}`}`
}

export const hasCalledServers = ({ tally }: Campaign): boolean =>
  tally.unreachable.size > 0 || ![...tally.calls].every(isExec)

export const callsOf = ({ tally }: Campaign): ReadonlyArray<string> =>
  [...tally.calls].filter((call) => !isExec(call)).map((call) => knownSecrets.mask(call))

export const execsOf = ({ tally }: Campaign): ReadonlyArray<string> =>
  [...tally.calls].filter(isExec).map((call) => knownSecrets.mask(call))

export const worldFacts = (campaign: Campaign, isVerbose: boolean): ReadonlyArray<Fact> => {
  const { name } = campaign.baseline.workload.world!
  const section = (heading: string, calls: ReadonlyArray<string>): ReadonlyArray<string> => [
    heading,
    ...limited(calls, requests_max, isVerbose)
  ]
  const execs = execsOf(campaign)
  return listed("World", [
    ...(hasCalledServers(campaign) ? section(`${worldText(name)} (--world ${name})`, callsOf(campaign)) : []),
    ...(execs.length > 0 ? section("exec succeeds without output, unless plimsoll.yaml gives a result", execs) : [])
  ])
}

export const notCheckedInWorld = ({ baseline: { workload }, tally }: Campaign): ReadonlyArray<string> => {
  const { hinders, servers } = workload.world!
  const remedy = remedyWith([...tally.calls].some(isExec) ? "`servers` and `podExecs`" : "`servers`")
  const wasReached = (server: string): boolean =>
    [...tally.calls].some((call) => `${call.split(" ")[1]}:`.startsWith(`${server}:`))
  const unreachable = [...tally.unreachable]
    .filter(([server]) => !wasReached(server) && !server.startsWith("<address>"))
    .map(([server, why]) => `${server} (${why})`)
  const sentences: Array<string> = []
  if (workload.virtual === undefined && servers.length > 0)
    sentences.push("`servers` in plimsoll.yaml needs virtual time")
  if (unreachable.length > 0) {
    const more = unreachable.length > requests_max ? ` and ${unreachable.length - requests_max} more` : ""
    sentences.push(`the controller never reached ${unreachable.slice(0, requests_max).join(", ")}${more}; ${remedy}`)
  } else if (hinders === true) sentences.push(`the controller has a problem after the default answers; ${remedy}`)
  if (tally.releases > 0) {
    sentences.push(
      `finalizers that waited for such a server: Plimsoll removed them in ${plural(tally.releases, "step")}`
    )
  }
  return sentences.map((sentence) => knownSecrets.mask(sentence))
}

/** A real server may answer otherwise, so a finding names the answers that Plimsoll made up in its last step. */
export const guessedAnswers = (record: StepRecord | undefined): ReadonlyArray<Fact> => {
  const guessed = [...(record?.calls?.guessed ?? [])].map((call) => knownSecrets.mask(call))
  return listed(
    "Answers",
    guessed.length === 0 ? [] : ["Plimsoll made up those to", ...limited(guessed, requests_max, false)]
  )
}
