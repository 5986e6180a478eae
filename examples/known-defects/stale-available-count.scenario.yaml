# yaml-language-server: $schema=../../docs/scenario.schema.json
# ReplicaSet b has 2 pods, but its status still counts 3. The Deployment needs 2 available pods, and takes one from b.
cluster: { nodes: 1 }
manifests:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata: { name: a, labels: { app: web } }
    spec:
      replicas: 0
      selector: { matchLabels: { app: web, set: a } }
      template:
        metadata: { labels: { app: web, set: a } }
        spec: { containers: [{ name: main, image: "missing/web:1" }] }
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata: { name: b, labels: { app: web } }
    spec:
      replicas: 3
      selector: { matchLabels: { app: web, set: b } }
      template:
        metadata: { labels: { app: web, set: b } }
        spec: { containers: [{ name: main, image: "web:2" }] }
steps:
  - scale: { target: replicaset/a, replicas: 1 }
  - advance: 5s
  - inject: { type: request.fail, process: controller-manager/0, resource: replicasets/status, nth: 1, outcome: error, for: 10s }
  - scale: { target: replicaset/b, replicas: 2 }
  - apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        replicas: 3
        strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } }
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "web:3" }] }
  - wait: { target: replicaset/b, until: object.spec.replicas == 1, timeout: 3s }
