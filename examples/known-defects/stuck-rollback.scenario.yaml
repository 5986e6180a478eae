# yaml-language-server: $schema=../../docs/scenario.schema.json
# A StatefulSet keeps a pod with a bad image after the image has been corrected.
cluster: { nodes: 1 }
manifests:
  apiVersion: apps/v1
  kind: StatefulSet
  metadata: { name: web }
  spec:
    serviceName: web
    selector: { matchLabels: { app: web } }
    template:
      metadata: { labels: { app: web } }
      spec: { containers: [{ name: main, image: "web:1" }] }
accepted: [{ property: app.rollout-finishes, object: StatefulSet default/web }]
steps:
  - setImage: { target: statefulset/web, image: "missing/web:2" }
  - advance: 1m
  - setImage: { target: statefulset/web, image: "web:3" }
  - advance: 5m
  - expect: { target: pod/web-0, that: 'object.spec.containers[0].image == "missing/web:2"' }
