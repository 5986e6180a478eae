# yaml-language-server: $schema=../../docs/scenario.schema.json
# A StatefulSet is scaled while it waits for its first pod. No pod changes, so its budget keeps the old size.
cluster: { nodes: 1 }
manifests:
  apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: { name: web }
  spec: { maxUnavailable: 1, selector: { matchLabels: { app: web } } }
steps:
  - apply:
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: web }
      spec:
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { schedulingGates: [{ name: wait }], containers: [{ name: main, image: "web:1" }] }
  - advance: 10s
  - scale: { target: statefulset/web, replicas: 3 }
  - advance: 2m
  - expect: { target: poddisruptionbudget/web, that: object.status.expectedPods == 1 }
  - delete: statefulset/web
