# yaml-language-server: $schema=../../docs/scenario.schema.json
# A pod that bypasses the scheduler asks for a host port that is in use. Once it is gone, the scheduler takes the port
# for free, and binds a third pod, which the kubelet rejects too.
cluster: { nodes: [{ name: only, count: 1 }] }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: holder }
      spec: { containers: &containers [{ name: main, image: "web:1", ports: [{ containerPort: 80, hostPort: 8080 }] }] }
  - advance: 5s
  - apply: { apiVersion: v1, kind: Pod, metadata: { name: direct }, spec: { nodeName: only, containers: *containers } }
  - advance: 5s
  - delete: pod/direct
  - apply: { apiVersion: v1, kind: Pod, metadata: { name: third }, spec: { containers: *containers } }
  - wait: { target: pod/third, until: "has(object.spec.nodeName)", timeout: 10s }
