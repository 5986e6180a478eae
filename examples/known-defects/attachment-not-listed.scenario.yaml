# yaml-language-server: $schema=../../docs/scenario.schema.json
# A pod is replaced on the same node while the controller's cache of Nodes is behind. Its volume is attached again, but
# the Node does not list it, so the kubelet does not mount it.
cluster: { nodes: 1 }
manifests:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: { name: data }
    spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  - &pod
    apiVersion: v1
    kind: Pod
    metadata: { name: web }
    spec:
      containers: [{ name: main, image: "web:1", volumeMounts: [{ name: data, mountPath: /data }] }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
steps:
  # With this taint the controller detaches the volume although its cached Node still uses it.
  - patch: { target: node/node-a1, patch: { spec: { taints: [{ key: node.kubernetes.io/out-of-service, effect: PreferNoSchedule }] } } }
  - advance: 2s
  - inject: { type: watch.hold, process: controller-manager/0, resource: nodes, for: 40s }
  - delete: pod/web
  - advance: 15s
  - apply: { manifests: *pod }
  - advance: 3m
  - expect: { target: node/node-a1, that: "!has(object.status.volumesAttached)" }
  - delete: pod/web
