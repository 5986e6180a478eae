# yaml-language-server: $schema=../../docs/scenario.schema.json
# The pod that an anti-affinity term selects by its namespace is deleted. The node is empty, but the new pod waits.
cluster: { nodes: [{ count: 1, cpu: 4 }] }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: old, labels: { app: web } }
      spec:
        containers: &containers [{ name: main, image: "web:1" }]
  - advance: 10s
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: new, labels: { app: web } }
      spec:
        containers: *containers
        affinity:
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              - topologyKey: kubernetes.io/hostname
                labelSelector: { matchLabels: { app: web } }
                namespaceSelector:
                  matchLabels: { kubernetes.io/metadata.name: default }
  - advance: 20s
  - delete: pod/old
  - advance: 2m
  - expect: { target: pod/new, that: "!has(object.spec.nodeName)" }
