# yaml-language-server: $schema=../../docs/scenario.schema.json
# The kubelet restarts seconds after a container has started, and long before its readiness probe. The pod becomes Ready.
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
            readinessProbe: { httpGet: { path: /, port: 8080 }, initialDelaySeconds: 120 }
  - wait: { target: pod/web, until: object.status.phase == "Running", timeout: 60s }
  - inject: { type: process.crash, process: kubelet/node-a1, restart_ms: 1000 }
  - wait: { target: pod/web, for: condition=Ready, timeout: 20s }
  - delete: pod/web
