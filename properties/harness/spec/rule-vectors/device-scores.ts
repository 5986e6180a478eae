/** Vectors for the score of the DynamicResources plugin, for claims with one request. */
import { alternativesWeight, subRequests_max } from "#model/limits/devices.ts"
import type { Node } from "#model/objects/node.ts"
import { canMeetClaims } from "#model/scheduler/devices/satisfiable.ts"
import { alternativeClaims, type DeviceCluster } from "#harness/spec/rule-vectors/device-inputs.ts"
import { exactly, type RuleFile, ruleFile } from "#harness/spec/rule-vectors/rule-file.ts"

const preferenceFor = (input: DeviceCluster, node: Node): number => {
  const [claim, ...others] = input.claims
  const { firstAvailable = [], name } = claim!.spec.devices!.requests![0]!
  const earliest = firstAvailable.findIndex((alternative) => {
    const spec = { devices: { requests: [{ name, firstAvailable: [alternative] }] } }
    return canMeetClaims({ ...input, claims: [{ ...claim!, spec }, ...others] }, input.pod, node)
  })
  return subRequests_max - earliest
}

export const deviceScores = (): RuleFile =>
  ruleFile({
    ...alternativeClaims,
    rule: "scheduler-score-dynamic-resources",
    source: "pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go",
    description:
      `The scheduler's DynamicResources score. A node's preference is ${subRequests_max} less the index of the ` +
      "earliest alternative in firstAvailable that its free devices meet. It scores floor(100 * preference / the " +
      "highest preference). Input: as for the DynamicResources filter, which every node passes. Output: an object " +
      `that maps each node's name to its score, before the plugin's weight of ${alternativesWeight}.`,
    allowed: (input) => {
      const preferences = input.nodes.map((node) => preferenceFor(input, node))
      const scores = preferences.map((preference) => Math.floor((100 * preference) / Math.max(...preferences)))
      return exactly(Object.fromEntries(input.nodes.map(({ metadata }, index) => [metadata.name, scores[index]])))
    }
  })
