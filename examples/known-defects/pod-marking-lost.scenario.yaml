# yaml-language-server: $schema=../../docs/scenario.schema.json
# The controller manager marks a lost node as Unknown, fails to update its pod, and restarts. The pod stays ready.
cluster: { nodes: 2, zones: 1 }
manifests:
  apiVersion: v1
  kind: Pod
  metadata: { name: web }
  spec: { nodeName: node-a1, containers: [{ name: main, image: "web:1" }] }
steps:
  - loseNode: { node: node-a1, for: 4m }
  - advance: 30s
  - inject: { type: request.fail, process: controller-manager/0, resource: pods/status, nth: 1, outcome: error, for: 20s }
  - advance: 32s
  - inject: { type: process.crash, process: controller-manager/0, restart_ms: 5000 }
  - advance: 2m
  - expect: { target: pod/web, that: ready(object) }
