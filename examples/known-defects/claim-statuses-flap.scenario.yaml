# yaml-language-server: $schema=../../docs/scenario.schema.json
# One of a pod's two generated claims is deleted. The pod's status then names only one claim at a time.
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
        containers: [{ name: main, image: "web:1" }]
        resourceClaims: [{ name: a, resourceClaimTemplateName: gpu }, { name: b, resourceClaimTemplateName: gpu }]
  - advance: 10s
  - delete: resourceclaim/web-a-*
  - advance: 2s
  - expect: { target: pod/web, that: size(object.status.resourceClaimStatuses) == 1 }
  - delete: pod/web
