# yaml-language-server: $schema=../../docs/scenario.schema.json
# A user deletes a StatefulSet's ControllerRevision. The controller does not replace it.
cluster: { nodes: 1 }
manifests:
  apiVersion: apps/v1
  kind: StatefulSet
  metadata: { name: db }
  spec:
    selector: { matchLabels: { app: db } }
    template:
      metadata: { labels: { app: db } }
      spec: { containers: [{ name: main, image: "db:1" }] }
steps:
  - advance: 10s
  - delete: controllerrevision/db-*
  - advance: 5m
  - expect: { select: { kind: ControllerRevision }, that: size(objects) == 0 }
