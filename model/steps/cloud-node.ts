/** The steps of the cloud node controller. */
import type { Steps } from "#model/steps/step.ts"

export const cloudNodeSteps: Steps = {
  directory: "staging/src/k8s.io/cloud-provider/controllers/node",
  steps: {
    "cloudnode.instance": {
      text: `Sync a Node when it is added or changed. Go on only if it has a taint with the key
        \`node.cloudprovider.kubernetes.io/uninitialized\`. Ask the cloud for the instance with the Node's name, and
        retry while there is none. On a Node without the taint, Kubernetes only copies the labels with the prefix
        \`failure-domain.beta.kubernetes.io/\` to those with \`topology.kubernetes.io/\`, which no case checks.`,
      source: "node_controller.go syncNode, getInstanceMetadata",
      rules: ["hasInstance"]
    },
    "cloudnode.initialize": {
      text: `In one update, remove that taint from \`spec.taints\`, and add what the cloud knows. Change nothing else.
        After a conflict, read the Node and try again.

        - Set \`spec.providerID\` to \`plimsoll:///ZONE/ID\`, unless the Node has one.
        - Set the labels \`node.kubernetes.io/instance-type\` and \`beta.kubernetes.io/instance-type\` to the
          instance's type.
        - Set the labels \`topology.kubernetes.io/zone\` and \`failure-domain.beta.kubernetes.io/zone\` to its zone.

        Kubernetes also sets the labels of the region, and the Node's addresses, if the cloud reports them.`,
      source: "node_controller.go syncNode, getNodeModifiersFromCloudProvider",
      rules: ["addsInstanceData"],
      work: ["initialization"]
    }
  }
}
