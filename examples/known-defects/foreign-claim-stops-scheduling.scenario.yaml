# yaml-language-server: $schema=../../docs/scenario.schema.json
# A pod names its node, and the PVC of its ephemeral volume exists already. Another pod with a PVC then gets no node.
cluster: { nodes: 2 }
manifests:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: { name: first-data }
    spec: &claim { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  - { apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: data }, spec: *claim }
steps:
  - apply: &user
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        containers: &containers [{ name: main, image: "web:1" }]
        volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
        nodeSelector: { kubernetes.io/hostname: node-a1 }
  - advance: 30s
  - delete: pod/web
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: first }
      spec:
        nodeName: node-a1
        containers: *containers
        volumes: [{ name: data, ephemeral: { volumeClaimTemplate: { spec: *claim } } }]
  - advance: 1m
  - apply: *user
  - advance: 2m
  - expect: { target: pod/web, that: "!has(object.spec.nodeName)" }
  - delete: pod/first
