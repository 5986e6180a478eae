/** Users cordon or uncordon a node. */
import { sendRequest } from "#harness/generate/operations/objects.ts"
import { fields, nodeName, type Act, type OperationKinds } from "#harness/generate/operations/operation-kind.ts"

const cordon = (node: string, unschedulable: true | null): Act =>
  sendRequest((client) => client.patch("nodes", "", node, { spec: { unschedulable } }))

export const cordoning: OperationKinds<"node.cordon" | "node.uncordon"> = {
  "node.cordon": {
    weight: 1,
    generate: (scene) => fields("node.cordon", { node: nodeName(scene) }),
    act: ({ node }) => cordon(node, true)
  },
  "node.uncordon": {
    weight: 2,
    generate: (scene) => fields("node.uncordon", { node: nodeName(scene) }),
    act: ({ node }) => cordon(node, null)
  }
}
