# yaml-language-server: $schema=../../docs/scenario.schema.json
# A user deletes an EndpointSlice that is older than the controller's process. The controller does not replace it.
cluster: { nodes: 1 }
manifests:
  - apiVersion: v1
    kind: Pod
    metadata: { name: web, labels: { app: web } }
    spec: { containers: [{ name: main, image: "web:1" }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: web }
    spec: { selector: { app: web }, ports: [{ port: 80 }] }
accepted: [{ property: app.requests-succeed, object: Service default/web }]
steps:
  - inject: { type: process.crash, process: controller-manager/0, restart_ms: 1000 }
  - advance: 1m
  - delete: endpointslice/web-*
  - advance: 2m
  - expect:
      select: { kind: EndpointSlice, labels: { kubernetes.io/service-name: web } }
      that: size(objects) == 0
