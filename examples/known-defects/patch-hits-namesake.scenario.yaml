# yaml-language-server: $schema=../../docs/scenario.schema.json
# The scheduler updates the message of an unschedulable pod, which has meanwhile been deleted and created again.
cluster: { nodes: [{ name: only, count: 1 }] }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply: &pod
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec: { nodeSelector: { disk: ssd }, containers: [{ name: main, image: "web:1" }] }
  - advance: 5s
  - inject: { type: watch.hold, process: scheduler/0, resource: pods, for: 10s }
  - delete: pod/web
  - apply: *pod
  - patch: { target: node/only, patch: { metadata: { labels: { disk: ssd } }, spec: { unschedulable: true } } }
  - wait: { target: pod/web, until: 'object.status.conditions.exists(c, !has(c.status) || c.status == "")', timeout: 10s }
  - uncordon: only
