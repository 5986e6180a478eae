/** kubectl label node: sets a label that pods may select, and that the kubelet learns only from the API. */
import * as fc from "fast-check"
import { diskLabel } from "#harness/generate/pod-spec.ts"
import { sendRequest, zoneLabel } from "#harness/generate/operations/objects.ts"
import { fields, nodeName, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"
import { zoneName } from "#harness/generate/operations/zone.ts"

export const labelling: OperationKinds<"node.label"> = {
  "node.label": {
    weight: 2,
    generate: (scene) => {
      const disk = { node: nodeName(scene), present: fc.constantFrom(true, true, true, false) }
      return fc.oneof({ weight: 3, arbitrary: fields("node.label", disk) },
        { weight: 1, arbitrary: fields("node.label", { ...disk, zone: zoneName(scene) }) })
    },
    act: ({ node, present, zone }) => sendRequest((client) => client.patch("nodes", "", node, { metadata: {
      labels: zone === undefined ? { [diskLabel.key]: present ? diskLabel.value : null } : { [zoneLabel]: zone } } }))
  }
}
