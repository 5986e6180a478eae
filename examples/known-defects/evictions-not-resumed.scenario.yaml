# yaml-language-server: $schema=../../docs/scenario.schema.json
# The only node is lost, and a node then joins in another zone. The lost node is not tainted, so its pods would not move.
cluster: { nodes: 2, zones: 2 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - delete: node/node-b1
  - loseNode: { node: node-a1, for: 6m }
  - advance: 71s
  - inject: { type: process.restart, process: kubelet/node-b1, restart_ms: 100 }
  - advance: 3m
  - expect: { target: node/node-a1, that: "!object.spec.taints.exists(t, t.effect == 'NoExecute')" }
