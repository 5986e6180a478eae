# yaml-language-server: $schema=../../docs/scenario.schema.json
# The new pod avoids only the pods of other namespaces. A pod of its own namespace keeps it off the node.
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
                  matchExpressions: [{ key: kubernetes.io/metadata.name, operator: NotIn, values: [default] }]
  - advance: 2m
  - expect: { target: pod/new, that: "!has(object.spec.nodeName)" }
  - delete: pod/new
