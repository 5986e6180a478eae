# yaml-language-server: $schema=../../docs/scenario.schema.json
# A ReplicaSet's pod is created and deleted while the controller's watch is behind, and then has to be listed again.
# The controller waits for that pod, and creates no other.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
accepted: [{ property: app.replicas-ready, object: ReplicaSet default/web }]
steps:
  - inject: { type: watch.hold, process: controller-manager/0, resource: pods, for: 10s }
  - apply:
      apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web }
      spec:
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "web:1" }] }
  - advance: 2s
  - delete: { target: pod/web-*, force: true }
  - inject: { type: process.crash, process: api-server/0, restart_ms: 100 }
  - advance: 15m
  - expect: { select: { kind: Pod }, that: size(objects) == 0 }
