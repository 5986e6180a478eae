# yaml-language-server: $schema=../../docs/scenario.schema.json
# The generated claim of a pod that waits for a node is deleted. The pod gets no other.
cluster: { nodes: [{ count: 1 }] }
manifests:
  - apiVersion: resource.k8s.io/v1
    kind: ResourceClaimTemplate
    metadata: { name: gpu }
    spec: { spec: { devices: { requests: [{ name: gpu, exactly: { deviceClassName: gpu.example.com } }] } } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        schedulingGates: [{ name: example.com/queue }]
        containers: [{ name: main, image: "web:1" }]
        resourceClaims: [{ name: gpu, resourceClaimTemplateName: gpu }]
  - advance: 10s
  - delete: resourceclaim/web-gpu-*
  - advance: 3m
  - expect: { select: { kind: ResourceClaim }, that: size(objects) == 0 }
  - delete: pod/web
