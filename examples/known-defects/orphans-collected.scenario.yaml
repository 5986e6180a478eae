# yaml-language-server: $schema=../../docs/scenario.schema.json
# The controller manager restarts, and gets no list of pods for 90 s. Meanwhile a ReplicaSet is deleted with
# --cascade=orphan. Its pod is deleted too.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: apps/v1
      kind: ReplicaSet
      metadata: { name: web }
      spec:
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "web:1" }] }
  - advance: 10s
  - inject: { type: process.crash, process: controller-manager/0, restart_ms: 1000 }
  - advance: 2s
  - inject: { type: watch.hold, process: controller-manager/0, resource: pods, for: 90s }
  - delete: { target: replicaset/web, cascade: orphan }
  - advance: 3m
  - expect: { select: { kind: Pod }, that: size(objects) == 0 }
