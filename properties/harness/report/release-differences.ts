/** The rows of a report that name what a component did as another Kubernetes release does. */
import { plural } from "#harness/counts.ts"
import { listed, type Report } from "#harness/report/report.ts"
import { releaseDifferences } from "#properties/kubernetes/other-releases.ts"

/** `casesOf` counts the cases that a difference has exempted. */
export const differenceFacts = (casesOf: (name: string) => number): Report["facts"] => {
  const shown = releaseDifferences.filter(({ name }) => casesOf(name) > 0)
  return [...Map.groupBy(shown, ({ seenIn }) => seenIn)].flatMap(([release, differences]) =>
    listed(
      `As in ${release}`,
      differences.map(({ name, says, source }) => `${name}, in ${plural(casesOf(name), "case")}: ${says} (${source})`)
    )
  )
}
