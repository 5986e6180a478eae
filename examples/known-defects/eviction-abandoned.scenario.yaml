# yaml-language-server: $schema=../../docs/scenario.schema.json
# The controller's deletions fail for a second, just when a node gets a NoExecute taint. The pod stays on the node.
cluster: { nodes: [{ name: only, count: 1 }] }
manifests:
  apiVersion: v1
  kind: Pod
  metadata: { name: web }
  spec: { containers: [{ name: web, image: "example.com/web:1" }] }
steps:
  - inject: { type: request.fail, process: controller-manager/0, verb: delete, resource: pods, nth: 1, outcome: error, for: 1s }
  - patch: { target: node/only, patch: { spec: { taints: [{ key: maintenance, effect: NoExecute }] } } }
  - advance: 3m
  - expect: { select: { kind: Pod }, that: size(objects) == 1 }
