# yaml-language-server: $schema=../../docs/scenario.schema.json
# The only other pod that the new pod's affinity selects is deleted. The new pod then fits, but waits.
cluster: { nodes: [{ count: 2, cpu: 4 }] }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: old, labels: { app: web } }
      spec:
        nodeSelector: { kubernetes.io/hostname: node-a1 }
        containers: &containers [{ name: main, image: "web:1" }]
  - advance: 10s
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: new, labels: { app: web } }
      spec:
        nodeSelector: { kubernetes.io/hostname: node-b1 }
        containers: *containers
        affinity:
          podAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: web } } }
  - advance: 20s
  - delete: pod/old
  - advance: 2m
  - expect: { target: pod/new, that: "!has(object.spec.nodeName)" }
