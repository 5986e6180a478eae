# yaml-language-server: $schema=../../docs/scenario.schema.json
# A node dies in the middle of a rollout.
cluster: { nodes: 3 }
manifests: app.yaml
requirements: [available]
steps:
  - setImage: { target: deployment/web, image: "example.com/web:2.0" }
  - advance: 2s
  - loseNode: { node: node-a1, for: 2m }
  - wait: { target: deployment/web, for: rollout, timeout: 10m }
  - expect:
      select: { kind: Pod, labels: { app: web } }
      that: size(objects.filter(p, ready(p) && p.spec.containers[0].image.endsWith(":2.0"))) == 3
