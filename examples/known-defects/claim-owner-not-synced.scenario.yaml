# yaml-language-server: $schema=../../docs/scenario.schema.json
# A StatefulSet is replaced, and its dependents are orphaned, while the controller's cache of claims is behind. The new
# StatefulSet does not become the claim's owner, although its policy requires that.
cluster: { nodes: 1 }
manifests: &db
  apiVersion: apps/v1
  kind: StatefulSet
  metadata: { name: db }
  spec:
    selector: { matchLabels: { app: db } }
    template:
      metadata: { labels: { app: db } }
      spec: { containers: [{ name: main, image: "db:1" }] }
    persistentVolumeClaimRetentionPolicy: { whenDeleted: Delete }
    volumeClaimTemplates:
      - metadata: { name: data }
        spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
steps:
  - inject: { type: watch.hold, process: controller-manager/0, resource: persistentvolumeclaims, for: 30s }
  - delete: { target: statefulset/db, cascade: orphan }
  - advance: 2s
  - apply: *db
  - advance: 5m
  - expect: { target: persistentvolumeclaim/data-db-0, that: "!has(object.metadata.ownerReferences)" }
