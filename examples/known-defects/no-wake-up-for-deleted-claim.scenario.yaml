# yaml-language-server: $schema=../../docs/scenario.schema.json
# A user removes the claim that has the only device by force. The device is free, but the other pod waits.
cluster: { nodes: [{ count: 1, devices: [{ driver: gpu.example.com }] }] }
manifests:
  - apiVersion: resource.k8s.io/v1
    kind: ResourceClaim
    metadata: { name: gpu }
    spec: { devices: { requests: [{ name: gpu, exactly: { deviceClassName: gpu.example.com } }] } }
  - apiVersion: resource.k8s.io/v1
    kind: ResourceClaim
    metadata: { name: other }
    spec: { devices: { requests: [{ name: gpu, exactly: { deviceClassName: gpu.example.com } }] } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: old }
      spec:
        containers: [{ name: main, image: "web:1" }]
        resourceClaims: [{ name: gpu, resourceClaimName: other }]
  - advance: 20s
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: new }
      spec:
        containers: [{ name: main, image: "web:1" }]
        resourceClaims: [{ name: gpu, resourceClaimName: gpu }]
  - advance: 20s
  - patch: { target: resourceclaim/other, type: merge, patch: { metadata: { finalizers: null } } }
  - delete: resourceclaim/other
  - delete: pod/old
  - advance: 2m
  - expect: { target: pod/new, that: "!has(object.spec.nodeName)" }
