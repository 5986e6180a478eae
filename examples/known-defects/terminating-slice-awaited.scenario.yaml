# yaml-language-server: $schema=../../docs/scenario.schema.json
# A user deletes an EndpointSlice that has a finalizer. The controller waits for it, and does not replace it.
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
steps:
  - patch: { target: endpointslice/web-*, patch: { metadata: { finalizers: [example.com/held] } } }
  - delete: endpointslice/web-*
  - advance: 2m
  - expect:
      select: { kind: EndpointSlice, labels: { kubernetes.io/service-name: web } }
      that: size(objects) == 1
