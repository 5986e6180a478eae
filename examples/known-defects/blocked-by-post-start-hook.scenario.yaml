# yaml-language-server: $schema=../../docs/scenario.schema.json
# A postStart hook does not return. The pod stays Pending long after its activeDeadlineSeconds.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        activeDeadlineSeconds: 30
        containers: [{ name: main, image: "web:1", lifecycle: { postStart: { exec: { command: [sleep, "180"] } } } }]
  - advance: 2m
  - expect: { target: pod/web, that: object.status.phase == "Pending" }
  - delete: pod/web
