/** kubectl label node: sets a label that pods may select, and that the kubelet learns only from the API. */
import * as fc from "fast-check"
import { diskLabel } from "#properties/harness/generators/pod-spec.ts"
import { sendRequest, zoneLabel } from "#properties/harness/generators/operations/objects.ts"
import { fields, nodeName, type OperationKinds } from "#properties/harness/generators/operations/operation-kind.ts"

export const labelling: OperationKinds<"node.label"> = {
  "node.label": {
    weight: 2,
    generate: (scene) => fields("node.label", { node: nodeName(scene), present: fc.constantFrom(true, true, true,
      false) }),
    act: ({ node, present, zone }) => sendRequest((client) => client.patch("nodes", "", node, { metadata: {
      labels: zone === undefined ? { [diskLabel.key]: present ? diskLabel.value : null } : { [zoneLabel]: zone } } }))
  }
}
