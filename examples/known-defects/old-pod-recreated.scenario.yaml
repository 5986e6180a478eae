# yaml-language-server: $schema=../../docs/scenario.schema.json
# While the controller manager is down, a StatefulSet loses its only pod and gets a new image. The controller then
# creates a pod with the old image and deletes it, again and again, and the API server refuses each status. No node takes
# the pod, so it is gone before the next sync.
cluster: { nodes: 1 }
manifests:
  apiVersion: apps/v1
  kind: StatefulSet
  metadata: { name: web }
  spec:
    serviceName: web
    podManagementPolicy: Parallel
    updateStrategy: { type: RollingUpdate }
    selector: { matchLabels: { app: web } }
    template:
      metadata: { labels: { app: web } }
      spec: { containers: [{ name: main, image: "web:1" }] }
steps:
  - inject: { type: process.crash, process: controller-manager/0, restart_ms: 10000 }
  - drain: { node: node-a1, keepCordoned: true }
  - setImage: { target: statefulset/web, image: "web:2" }
  - wait: { select: { kind: ControllerRevision }, until: size(objects) == 2 }
  - advance: 20s
  - expect: { target: statefulset/web, that: object.status.observedGeneration < object.metadata.generation }
  - delete: statefulset/web
