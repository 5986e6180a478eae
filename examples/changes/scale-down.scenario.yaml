# yaml-language-server: $schema=../../docs/scenario.schema.json
# Seven pods on two nodes become three.
cluster: { nodes: 2 }
manifests:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      replicas: 7
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec: { containers: [{ name: web, image: nginx }] }
steps:
  - scale: { target: deployment/web, replicas: 3 }
