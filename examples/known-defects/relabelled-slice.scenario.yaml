# yaml-language-server: $schema=../../docs/scenario.schema.json
# A user moves an EndpointSlice to another Service. The controller waits for it, and does not replace it.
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
  - patch: { target: endpointslice/web-*, patch: { metadata: { labels: { kubernetes.io/service-name: other } } } }
  - advance: 2m
  - expect:
      select: { kind: EndpointSlice, labels: { kubernetes.io/service-name: web } }
      that: size(objects) == 0
