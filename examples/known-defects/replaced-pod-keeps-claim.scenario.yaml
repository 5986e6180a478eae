# yaml-language-server: $schema=../../docs/scenario.schema.json
# A pod is replaced by a namesake without a claim, while the controller's watch is behind and then has to be listed
# again. The claim keeps its device.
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
  - advance: 30s
  - inject: { type: watch.hold, process: controller-manager/0, resource: pods, for: 10s }
  - delete: { target: pod/web, force: true }
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        containers: [{ name: main, image: "web:1" }]
  - inject: { type: process.crash, process: api-server/0, restart_ms: 100 }
  - advance: 3m
  - expect: { target: resourceclaim/gpu, that: has(object.status.allocation) }
