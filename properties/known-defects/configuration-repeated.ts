/** Before 1.37, the allocator copies a configuration of a claim once for each request that the configuration names. */
import { equal } from "#model/objects/equality.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const claim = objectOf(finding, history, "resourceclaims")
  const copies = (claim?.status.allocation?.devices?.config ?? []).filter(({ source }) => source === "FromClaim")
  return copies.every(({ opaque }) => {
    const originals = (claim?.spec.devices?.config ?? []).filter((one) => equal(one.opaque, opaque))
    const named = originals.reduce((total, { requests = [] }) => total + Math.max(1, requests.length), 0)
    return copies.filter((one) => equal(one.opaque, opaque)).length <= named
  })
}

export const configurationRepeated: KnownDefect = {
  name: "configuration-repeated",
  says: "an allocation repeats a claim's configuration for each request that it names",
  requires: "No configuration has more copies than it names requests",
  source: "fixed by kubernetes/kubernetes#139732",
  fixedIn: "1.37",
  scenario: "examples/known-defects/configuration-repeated.scenario.yaml",
  isSimulated: false,
  components: ["scheduler"],
  breaks: ["scheduler.configuration-copied-once"],
  cause
}
