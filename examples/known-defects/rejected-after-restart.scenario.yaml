# yaml-language-server: $schema=../../docs/scenario.schema.json
# The kubelet restarts while a pod terminates that its node no longer matches. The pod loses its grace period.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - patch: { target: node/node-a1, patch: { metadata: { labels: { example.com/pool: web } } } }
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        nodeSelector: { example.com/pool: web }
        terminationGracePeriodSeconds: 120
        containers: [{ name: main, image: "web:1", lifecycle: { preStop: { sleep: { seconds: 100 } } } }]
  - advance: 30s
  - patch: { target: node/node-a1, patch: { metadata: { labels: { example.com/pool: null } } } }
  - delete: pod/web
  - advance: 2s
  - inject: { type: process.crash, process: kubelet/node-a1, restart_ms: 1000 }
  - advance: 30s
  - expect: { select: { kind: Pod }, that: size(objects) == 0 }
