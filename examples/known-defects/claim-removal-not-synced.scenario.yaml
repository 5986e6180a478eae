# yaml-language-server: $schema=../../docs/scenario.schema.json
# A StatefulSet is scaled down and up again before the claim is removed. It never gets its pod. No fault is needed.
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
    persistentVolumeClaimRetentionPolicy: { whenScaled: Delete }
    volumeClaimTemplates:
      - metadata: { name: data }
        spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
steps:
  - patch: { target: persistentvolumeclaim/data-db-0, patch: { metadata: { finalizers: [example.com/backup] } } }
  - patch: { target: statefulset/db, patch: { spec: { replicas: 0 } } }
  - advance: 1m
  - patch: { target: statefulset/db, patch: { spec: { replicas: 1 } } }
  - advance: 5s
  - patch: { target: persistentvolumeclaim/data-db-0, patch: { metadata: { finalizers: null } } }
  - advance: 5m
  - expect: { select: { kind: Pod }, that: size(objects) == 0 }
  - delete: statefulset/db
