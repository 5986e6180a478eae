# yaml-language-server: $schema=../../docs/scenario.schema.json
# A Service loses its EndpointSlice to another Service, and then its only pod. The client still reaches that pod.
cluster: { nodes: 1 }
manifests:
  - apiVersion: v1
    kind: Pod
    metadata: { name: web, labels: { app: web } }
    spec: { containers: [{ name: main, image: "web:1", ports: [{ containerPort: 80 }] }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: web }
    spec: { selector: { app: web }, ports: [{ port: 80 }] }
  - apiVersion: v1
    kind: Pod
    metadata: { name: client, annotations: { plimsoll/ready-needs: web } }
    spec:
      containers: [{ name: main, image: "client:1", readinessProbe: { httpGet: { path: /ready, port: 80 } } }]
accepted:
  - { property: app.requests-succeed, object: Service default/web }
  - { property: app.pod-ready, object: Pod default/client }
  - { property: app.needs-met, object: Pod default/client }
steps:
  - wait: { target: pod/client, for: condition=Ready }
  - patch: { target: endpointslice/web-*, patch: { metadata: { labels: { kubernetes.io/service-name: other } } } }
  - patch: { target: pod/web, patch: { metadata: { labels: { app: other } } } }
  - advance: 2m
  - expect:
      target: pod/client
      that: object.status.containerStatuses[0].ready
