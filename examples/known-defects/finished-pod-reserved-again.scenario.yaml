# yaml-language-server: $schema=../../docs/scenario.schema.json
# One of the two pods that share a claim finishes. The claim is reserved for it again.
cluster: { nodes: [{ count: 1, devices: [{ driver: gpu.example.com }] }] }
manifests:
  - apiVersion: resource.k8s.io/v1
    kind: ResourceClaim
    metadata: { name: gpu }
    spec: { devices: { requests: [{ name: gpu, exactly: { deviceClassName: gpu.example.com } }] } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        containers: [{ name: main, image: "web:1" }]
        resourceClaims: [{ name: gpu, resourceClaimName: gpu }]
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: once }
      spec:
        restartPolicy: Never
        containers: [{ name: main, image: "web:1", command: [sleep, "5"] }]
        resourceClaims: [{ name: gpu, resourceClaimName: gpu }]
  - wait: { target: pod/once, until: object.status.phase == "Succeeded" }
  - advance: 2s
  - wait: { target: resourceclaim/gpu, until: size(object.status.reservedFor) == 2, timeout: 10s }
  - delete: pod/once
