# yaml-language-server: $schema=../../docs/scenario.schema.json
# A silent Node is deleted and created again. The new one is marked Unknown at once, without its 60 s to start.
cluster: { nodes: [{ name: only, count: 1 }] }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - inject: { type: process.crash, process: kubelet/only, restart_ms: 100000 }
  - advance: 60s
  - delete: node/only
  - advance: 10s
  - apply: { apiVersion: v1, kind: Node, metadata: { name: only } }
  - wait: { target: node/only, for: condition=Ready=Unknown, timeout: 10s }
