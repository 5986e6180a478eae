# yaml-language-server: $schema=../../docs/scenario.schema.json
# The request that removes the taint of an uncordoned node fails. The node stays closed until its next status report.
cluster: { nodes: [{ name: only, count: 1 }] }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - patch: { target: node/only, patch: { spec: { unschedulable: true } } }
  - advance: 5s
  - inject: { type: request.fail, process: controller-manager/0, resource: nodes, nth: 1, outcome: error, for: 1s }
  - uncordon: only
  - advance: 3m
  - expect: { target: node/only, that: has(object.spec.taints) }
