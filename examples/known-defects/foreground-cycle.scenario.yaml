# yaml-language-server: $schema=../../docs/scenario.schema.json
# The shortest cycle is an object that owns itself. Deleted in the foreground, it waits for itself.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: loop } }
steps:
  - patch:
      target: configmap/loop
      patch:
        - { op: add, path: /metadata/ownerReferences, value: [{ apiVersion: v1, kind: ConfigMap, name: loop, blockOwnerDeletion: true }] }
        - { op: copy, from: /metadata/uid, path: /metadata/ownerReferences/0/uid }
  - delete: { target: configmap/loop, cascade: foreground }
  - advance: 2m
  - expect: { target: configmap/loop, that: 'object.metadata.finalizers == ["foregroundDeletion"]' }
