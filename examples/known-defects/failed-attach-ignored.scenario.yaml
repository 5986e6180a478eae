# yaml-language-server: $schema=../../docs/scenario.schema.json
# Pods on eight nodes want the same ReadWriteOnce volumes. The requests that create attachments take effect, but time out.
# A retry takes the first node of a Go map, and only a map with eight entries begins at each one equally often. So one of
# the four volumes is almost surely attached to a second node.
cluster: { nodes: 8, zones: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - inject: { type: request.fail, process: controller-manager/0, verb: create, resource: volumeattachments, nth: 1, outcome: timeout, for: 2m }
  - apply:
      - apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: { name: a }
        spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
      - apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: { name: b }
        spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
      - apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: { name: c }
        spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
      - apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: { name: d }
        spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
      - apiVersion: apps/v1
        kind: DaemonSet
        metadata: { name: web }
        spec:
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers:
                - name: main
                  image: "web:1"
                  volumeMounts:
                    - { name: a, mountPath: /a }
                    - { name: b, mountPath: /b }
                    - { name: c, mountPath: /c }
                    - { name: d, mountPath: /d }
              volumes:
                - { name: a, persistentVolumeClaim: { claimName: a } }
                - { name: b, persistentVolumeClaim: { claimName: b } }
                - { name: c, persistentVolumeClaim: { claimName: c } }
                - { name: d, persistentVolumeClaim: { claimName: d } }
  - wait: { select: { kind: VolumeAttachment }, until: "size(objects.filter(a, a.status.attached)) > 4", timeout: 2m }
  - delete: daemonset/web
