# yaml-language-server: $schema=../../docs/scenario.schema.json
# A Deployment is deleted and created again while the controller manager's watch is behind, and then has to be listed
# again. The first one's ReplicaSet and pod stay until the controller manager restarts.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply: &web
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "web:1" }] }
  - advance: 10s
  - inject: { type: watch.hold, process: controller-manager/0, resource: deployments, for: 10s }
  - delete: deployment/web
  - apply: *web
  - inject: { type: process.crash, process: api-server/0, restart_ms: 100 }
  - advance: 2m
  - expect: { select: { kind: Pod }, that: size(objects) == 2 }
