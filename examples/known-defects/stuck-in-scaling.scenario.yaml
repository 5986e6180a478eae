# yaml-language-server: $schema=../../docs/scenario.schema.json
# One patch during a rollout changes the strategy and the size. The Deployment then neither scales nor rolls out.
cluster: { nodes: 1 }
manifests:
  apiVersion: apps/v1
  kind: Deployment
  metadata: { name: web }
  spec:
    replicas: 2
    selector: { matchLabels: { app: web } }
    template:
      metadata: { labels: { app: web } }
      spec: { containers: [{ name: main, image: "web:1" }] }
accepted: [{ property: app.rollout-finishes, object: Deployment default/web }]
steps:
  - setImage: { target: deployment/web, image: "missing/web:2" }
  - advance: 10s
  - patch: { target: deployment/web, patch: { spec: { replicas: 1, strategy: { type: Recreate, rollingUpdate: null } } } }
  - setImage: { target: deployment/web, image: "web:3" }
  - advance: 2m
  - expect: { target: deployment/web, that: object.status.replicas == 3 && !has(object.status.updatedReplicas) }
