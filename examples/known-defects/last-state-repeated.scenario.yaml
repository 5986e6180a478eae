# yaml-language-server: $schema=../../docs/scenario.schema.json
# A pod is deleted while its container waits for a restart. The status then gives one exit twice.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web, finalizers: [example.com/keep] }
      spec: { containers: [{ name: main, image: "web:1" }] }
  - advance: 30s
  - killContainers: node-a1
  - advance: 5s
  - killContainers: node-a1
  - advance: 2s
  - patch: { target: pod/web, patch: { metadata: { annotations: { example.com/sync: now } } } }
  - advance: 2s
  - delete: pod/web
  - advance: 10s
  - expect:
      target: pod/web
      that: object.status.containerStatuses.all(status, status.state == status.lastState)
  - patch: { target: pod/web, patch: { metadata: { finalizers: null } } }
