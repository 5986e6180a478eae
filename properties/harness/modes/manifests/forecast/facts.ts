/** What a forecast says besides its results: what was played, how long the drains took, and what was assumed. */
import { keyOf } from "#model/kinds.ts"
import { harmText, nodesText } from "#properties/application/forecast/claims.ts"
import { limitText } from "#properties/application/forecast/drain-times.ts"
import { type Platform, platformOf, unknownPlatform } from "#properties/application/forecast/platforms.ts"
import { plural } from "#harness/counts.ts"
import { listed } from "#harness/report/report.ts"
import { brokenId, inProgressId } from "#harness/run/script/left-alone.ts"
import { timeText } from "#harness/run/script/narration.ts"
import { durationText } from "#harness/modes/manifests/forecast/causes.ts"
import { type Settings, upgradedNodes } from "#harness/modes/manifests/forecast/plan.ts"
import type { Drain } from "#harness/modes/manifests/forecast/play.ts"
import { isViolation, type PlayedDisruption, type Result } from "#harness/modes/manifests/forecast/results.ts"
import type { LoadedSnapshot } from "#harness/manifests/snapshot.ts"
import type { Fact, UpgradedNode } from "#traces/page-data/campaign.ts"

const renewalTexts = {
  reboot: "keeps its name and disks",
  reimage: "keeps its name and gets empty disks",
  replace: "gets a new name and empty disks"
} as const

export const platformsOf = (loaded: LoadedSnapshot, settings: Settings): ReadonlyArray<Platform> => [
  ...new Set(upgradedNodes(loaded, settings).map((node) => platformOf(node, settings.platform)))
]

const procedureText = (platform: Platform, surge: number): string => {
  const { limit, title, withoutSurge, withSurge } = platform
  const renewal = `a node ${renewalTexts[surge === 0 ? withoutSurge : withSurge]}`
  if (platform === unknownPlatform) return `The Nodes show no platform (see --platform); ${renewal}.`
  return `With ${title}, ${renewal}.${limit === undefined ? "" : ` ${limitText(title, limit)}`}`
}

const took_ms = ({ began_ms, ended_ms = began_ms }: Drain): number => ended_ms - began_ms

/** Of the drains that ended by themselves. */
export const longestDrain = (ran: ReadonlyArray<PlayedDisruption>): Drain | undefined =>
  ran
    .flatMap(({ disruption, played }) => (disruption.isUpgrade ? played.drains : []))
    .filter(({ ended_ms, isBlocked }) => ended_ms !== undefined && !isBlocked)
    .toSorted((a, b) => took_ms(b) - took_ms(a))[0]

const longestDrainTexts = (ran: ReadonlyArray<PlayedDisruption>): ReadonlyArray<string> => {
  const longest = longestDrain(ran)
  if (longest === undefined) return []
  const hasBlockedDrain = ran.some(
    ({ disruption, played }) => disruption.isUpgrade && played.drains.some(({ isBlocked }) => isBlocked)
  )
  return [
    `The drain of ${longest.node} takes ${timeText(took_ms(longest))}.`,
    ...(longest.waitedFor === undefined ? [] : [`It waits for ${longest.waitedFor}.`]),
    ...(hasBlockedDrain ? ["Blocked drains are not counted here."] : [])
  ]
}

export const assumptionsIn = (
  { assumptions }: LoadedSnapshot,
  ran: ReadonlyArray<PlayedDisruption>
): ReadonlyArray<string> => [...(ran[0]?.played.inspection?.assumptions ?? []), ...assumptions]

export const factsOf = (
  loaded: LoadedSnapshot,
  settings: Settings,
  ran: ReadonlyArray<PlayedDisruption>
): ReadonlyArray<Fact> => {
  const { parallel, surge } = settings
  const { snapshot, workers } = loaded.topology
  const warnings = ran[0]?.played.warnings ?? []
  const broken = warnings.filter(({ id }) => id === brokenId).map(({ message, subject }) => `${subject}: ${message}`)
  const changing = warnings.filter(({ id }) => id === inProgressId).map(({ subject }) => subject)
  const zones = new Set(workers.map(({ zone }) => zone).filter((zone) => zone !== ""))
  const pods = snapshot.objects.filter(({ kind }) => kind === "Pod").length
  const orders = ran.filter(({ disruption }) => disruption.isUpgrade).length
  const upgrade = [
    plural(upgradedNodes(loaded, settings).map(keyOf).length, "node"),
    `${parallel === 1 ? "one" : parallel} at a time`,
    surge === 0 ? "without a surge node" : `with ${plural(surge, "surge node")}`,
    orders > 1 ? `in ${orders} orders` : "in one order (--runs N tries N more)"
  ]
  const size = [
    `${plural(workers.length, "node")}${zones.size > 1 ? ` in ${zones.size} zones` : ""}`,
    plural(pods, "pod"),
    ...(loaded.manifests.length === 0 ? [] : [`${plural(loaded.manifests.length, "manifest")} applied to it`])
  ]
  return [
    ["Upgrade", upgrade.join(", "), ...platformsOf(loaded, settings).map((platform) => procedureText(platform, surge))],
    ...listed("Longest", longestDrainTexts(ran)),
    ...listed("Broken now", broken),
    [
      "Snapshot",
      size.join(", "),
      ...(changing.length === 0 ? [] : [`these were changing, and settled first: ${nodesText(changing)}`]),
      ...loaded.notes
    ],
    ["Assumed", ...assumptionsIn(loaded, ran)]
  ]
}

/** The upgrade in its first order of the nodes, for the index page. It shows only the harms that are results. */
export const upgradedNodesOf = (
  { played: { drains, harms } }: PlayedDisruption,
  results: ReadonlyArray<Result>,
  zoneOf: (node: string) => string,
  commandAt: (at_ms: number) => string | undefined
): ReadonlyArray<UpgradedNode> => {
  const byHarm = new Map(
    results
      .filter(
        ({ disruption, harm }) => disruption.isUpgrade && !["fewer", "empty-dir", "unprotected"].includes(harm.kind)
      )
      .map((result) => [`${result.harm.kind} ${result.harm.subject}`, result])
  )
  return drains.map((drain) => {
    const { began_ms, ended_ms, isBlocked, node } = drain
    const own = harms.flatMap((harm) => {
      const result = harm.nodes.includes(node) ? byHarm.get(`${harm.kind} ${harm.subject}`) : undefined
      return result === undefined ? [] : [{ ...result, harm }]
    })
    const violations = own.filter((result) => isViolation(result) && result.waiver === undefined)
    let took = timeText(took_ms(drain))
    if (isBlocked || ended_ms === undefined) {
      took = violations.some(({ harm }) => harm.kind === "blocked") ? "blocked" : "may block"
    }
    const mildTone = own.length > 0 || isBlocked ? "warn" : "good"
    return {
      name: node,
      zone: zoneOf(node),
      began: timeText(began_ms - drains[0]!.began_ms),
      took,
      tone: violations.length > 0 ? "bad" : mildTone,
      harms: own.map(({ harm }) => `${harm.subject}: ${harmText({ ...harm, nodes: [node] })}${durationText(harm)}`),
      command: commandAt(ended_ms ?? began_ms)
    }
  })
}
