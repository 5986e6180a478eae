# yaml-language-server: $schema=../../docs/scenario.schema.json
# The kubelet restarts while a container has not passed its startup probe. The pod becomes Ready.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        containers:
          - name: main
            image: "web:1"
            startupProbe: { httpGet: { path: /, port: 8080 }, initialDelaySeconds: 120 }
  - advance: 30s
  - inject: { type: process.crash, process: kubelet/node-a1, restart_ms: 1000 }
  - wait: { target: pod/web, for: condition=Ready, timeout: 20s }
  - delete: pod/web
