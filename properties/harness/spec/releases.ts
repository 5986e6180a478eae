/** What differs among the releases of Kubernetes, as data. */
import { defaultRelease, gates, knownReleases, releasesWith, versionOf } from "#model/kinds/releases.ts"
import { addedFields, addedKinds } from "#model/kinds/releases/additions.ts"
import { gateStatuses } from "#model/kinds/releases/gate-statuses.ts"
import { releaseDifferences } from "#properties/kubernetes/other-releases.ts"

export const releaseSpecs = (): object => ({
  default: defaultRelease,
  releases: knownReleases.map((release) => ({ release, version: versionOf(release) })),
  gates: gates.flatMap((name) => {
    const status = gateStatuses[name]
    if (status === undefined) return []
    const { fields, says, support } = status
    return { name, onIn: releasesWith(name), support, says, fields: fields.map((field) => field.name) }
  }),
  addedKinds,
  addedFields: Array.from(addedFields, ([name, field]) => ({ name, ...field })),
  differences: releaseDifferences.map(({ breaks, name, release, says, source }) => ({
    name,
    release,
    says,
    source,
    breaks
  }))
})
