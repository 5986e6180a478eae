/** What the report says about the releases of a GitOps repository. */
import { count, plural } from "#harness/counts.ts"
import type { Report } from "#harness/report/report.ts"
import type { Selection } from "#harness/manifests/changed-releases.ts"
import type { Release } from "#harness/manifests/gitops/release.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { isDeployed, toolOf } from "#harness/objects/tools.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"

/** One sentence for each of the checked releases that has such an object. */
const refusalsIn = (checked: ReadonlyArray<Release>, all: ReadonlyArray<Release>): ReadonlyArray<string> => {
  const definitions = all.flatMap(({ manifests }) => manifests.map(({ object }) => object)).filter(isDefinition)
  const lacksNamespace = (object: ManifestObject): boolean => {
    const { apiVersion, kind, metadata } = object
    if (metadata.namespace || !toolOf(object).needsNamespace || !isDeployed(object)) return false
    return locate(apiVersion, kind, definitions)?.namespaced ?? apiVersion.includes(".toolkit.fluxcd.io/")
  }
  return checked.flatMap(({ manifests, name }) => {
    const refused = manifests.find(({ object }) => lacksNamespace(object))
    if (refused === undefined) return []
    const cause = `${name} cannot apply ${subjectOf(refused.object)}, which names no namespace`
    return `${refused.file}:${refused.line}: ${cause}; set metadata.namespace or spec.targetNamespace`
  })
}

export interface ReleaseCounts {
  readonly all: number
  readonly checked: ReadonlyArray<string>
  /** Of those that the check needs. */
  readonly unrendered: ReadonlyArray<Pick<Release, "name" | "unrendered">>
  /** All that were not rendered, needed or not. */
  readonly absent: ReleaseCounts["unrendered"]
  readonly disabled: ReadonlyArray<string>
  /** With an old version: the names of those that differ. */
  readonly changed: ReadonlyArray<string> | undefined
  /** What the check of the releases leaves out. */
  readonly assumptions: ReadonlyArray<string>
  /** Why the verdict is at best inconclusive, although the releases were rendered. */
  readonly doubts: ReadonlyArray<string>
}

export const unrenderedText = ({ name, unrendered }: ReleaseCounts["unrendered"][number]): string =>
  `${name} was not rendered: ${unrendered}`

const unrenderedOf = (releases: ReadonlyArray<Release>): ReleaseCounts["unrendered"] =>
  releases.flatMap(({ name, unrendered }) => (unrendered === undefined ? [] : { name, unrendered }))

/** Without a selection, all releases are checked. */
export const aboutReleases = (
  releases: ReadonlyArray<Release>,
  selection?: Selection
): { readonly releases?: ReleaseCounts; readonly undecided: ReadonlyArray<string> } => {
  if (releases.length === 0 && selection === undefined) return { undecided: [] }
  const isCounted = ({ isList, unrendered }: Release): boolean => isList !== true || unrendered !== undefined
  const needed = releases.filter(({ isDisabled, name }) => !isDisabled && (selection?.checked.has(name) ?? true))
  const rendered = needed.filter((release) => release.unrendered === undefined)
  // The change may be to a release that such a list would have.
  const unlisted = releases.filter(
    (release) => release.isList && release.unrendered !== undefined && !needed.includes(release)
  )
  const counts = {
    all: releases.filter(isCounted).length,
    checked: rendered.filter(isCounted).map(({ name }) => name),
    unrendered: unrenderedOf(needed),
    absent: unrenderedOf(releases),
    disabled: releases.filter(({ isDisabled }) => isDisabled).map(({ name }) => name),
    changed: selection?.changed,
    assumptions: [...new Set(rendered.flatMap(({ assumptions }) => assumptions))],
    doubts: [...new Set([...releases.flatMap(({ doubts }) => doubts), ...unlisted.map(unrenderedText)])]
  }
  return {
    releases: counts,
    undecided: [...counts.unrendered.map(unrenderedText), ...counts.doubts, ...refusalsIn(rendered, releases)]
  }
}

const releaseFacts = (releases: ReleaseCounts | undefined): ReadonlyArray<Fact> => {
  if (releases === undefined) return []
  const { all, changed, checked, disabled, unrendered } = releases
  const unchanged = all - checked.length - unrendered.length - disabled.length
  const parts = [`${count(checked.length)} of ${count(all)} checked`]
  if (unrendered.length > 0) parts.push(`${count(unrendered.length)} not rendered`)
  if (disabled.length > 0) parts.push(`${count(disabled.length)} not installed`)
  if (unchanged > 0) parts.push(`${count(unchanged)} unchanged and not needed`)
  return [["Releases", parts.join(", "), ...(changed?.length ? [`changed: ${changed.join(", ")}`] : [])]]
}

/** The key `releases` of the JSON report. */
const releasesJson = (releases: ReleaseCounts | undefined): object => {
  if (releases === undefined) return {}
  const { all, checked, disabled: notInstalled, unrendered } = releases
  const notRendered = unrendered.map(({ name, unrendered: reason }) => ({ name, reason }))
  return { releases: { all, checked, notRendered, notInstalled } }
}

export const withReleases = (report: Report, releases: ReleaseCounts | undefined): Report => ({
  ...report,
  facts: [...releaseFacts(releases), ...report.facts],
  notChecked: [...(releases?.assumptions ?? []), ...(report.notChecked ?? [])],
  json: (conclusion) => ({ ...report.json(conclusion), ...releasesJson(releases) })
})

/** The report of a check without runs. */
export const unchangedReport = (releases: ReleaseCounts, input: string | undefined, seed: number): Report => ({
  claims: [
    {
      id: "releases.unchanged",
      says: "every release renders the same objects as in the old version, or has the same input",
      kind: "always",
      isRequested: false,
      premises: releases.all,
      exempted: {}
    }
  ],
  findings: [],
  undecided: releases.doubts,
  facts: releaseFacts(releases),
  statistics: { runs: 0 },
  sentences: { held: `the change affects none of ${plural(releases.all, "release")}, so nothing was run` },
  input,
  json: () => ({ seed, runs: 0, ...releasesJson(releases) })
})
