# yaml-language-server: $schema=../../docs/scenario.schema.json
# A pod is replaced by a namesake with an ephemeral volume, while the controller's watch is behind and then has to be
# listed again. The pod never gets its PVC.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec: { schedulerName: other, containers: &containers [{ name: main, image: "web:1" }] }
  - advance: 30s
  - inject: { type: watch.hold, process: controller-manager/0, resource: pods, for: 10s }
  - delete: pod/web
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        containers: *containers
        volumes:
          - name: data
            ephemeral:
              volumeClaimTemplate: { spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
  - inject: { type: process.crash, process: api-server/0, restart_ms: 100 }
  - advance: 3m
  - expect: { select: { kind: PersistentVolumeClaim }, that: size(objects) == 0 }
  - delete: pod/web
