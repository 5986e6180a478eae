# yaml-language-server: $schema=../../docs/scenario.schema.json
# A paused Deployment that may have 3 pods adopts two ReplicaSets. It scales one of them up to 5 pods.
# Their status cannot be written meanwhile, so no conflict prevents that.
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
steps:
  - patch: { target: deployment/web, patch: { spec: { paused: true } } }
  - setImage: { target: deployment/web, image: "web:2" }
  - advance: 1s
  - inject: { type: watch.hold, process: controller-manager/0, resource: replicasets, for: 2s }
  - inject: { type: request.fail, process: controller-manager/0, resource: replicasets/status, nth: 1, outcome: error, for: 10s }
  - apply:
      - apiVersion: apps/v1
        kind: ReplicaSet
        metadata: { name: a, labels: { app: web } }
        spec:
          replicas: 3
          selector: { matchLabels: { app: web, set: a } }
          template:
            metadata: { labels: { app: web, set: a } }
            spec: { containers: [{ name: main, image: "web:0" }] }
      - apiVersion: apps/v1
        kind: ReplicaSet
        metadata: { name: b, labels: { app: web } }
        spec:
          replicas: 3
          selector: { matchLabels: { app: web, set: b } }
          template:
            metadata: { labels: { app: web, set: b } }
            spec: { containers: [{ name: main, image: "web:0" }] }
  - wait: { target: replicaset/b, until: object.spec.replicas == 5, timeout: 10s }
