# yaml-language-server: $schema=../../docs/scenario.schema.json
# A headless Service gets a cluster IP. Its EndpointSlice keeps the label that hides it from kube-proxy.
cluster: { nodes: 1 }
manifests:
  - apiVersion: v1
    kind: Pod
    metadata: { name: web, labels: { app: web } }
    spec: { containers: [{ name: main, image: "web:1" }] }
  - apiVersion: v1
    kind: Service
    metadata: { name: web }
    spec: { clusterIP: None, selector: { app: web }, ports: [{ port: 80 }] }
accepted: [{ property: app.requests-succeed, object: Service default/web }]
steps:
  - patch: { target: service/web, patch: { spec: { type: ExternalName, externalName: example.com, clusterIP: null, clusterIPs: null } } }
  - patch: { target: service/web, patch: { spec: { type: ClusterIP, externalName: null } } }
  - advance: 1m
  - expect: { target: service/web, that: object.spec.clusterIP != "None" }
  - expect:
      select: { kind: EndpointSlice, labels: { kubernetes.io/service-name: web } }
      that: '"service.kubernetes.io/headless" in object.metadata.labels'
