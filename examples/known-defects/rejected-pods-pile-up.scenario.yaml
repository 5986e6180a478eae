# yaml-language-server: $schema=../../docs/scenario.schema.json
# The kubelet rejects each pod of a ReplicaSet, which replaces it at once.
cluster: { nodes: [{ name: small, count: 1, cpu: 2 }] }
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
          spec: { nodeName: small, containers: [{ name: main, image: "web:1", resources: { requests: { cpu: 3 } } }] }
  - wait:
      select: { kind: Pod, labels: { app: web } }
      until: size(objects.filter(p, p.status.phase == "Failed")) >= 20
      timeout: 10s
  - delete: replicaset/web
