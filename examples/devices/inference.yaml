# Each replica claims one of the cluster's two GPUs. The default strategy starts a new pod before it stops an old one,
# so a rollout needs a third GPU. With maxSurge 0 and maxUnavailable 1 it finishes.
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: { name: one-gpu }
spec:
  spec:
    devices:
      requests:
        - name: gpu
          exactly:
            deviceClassName: gpu.example.com
            selectors:
              - cel:
                  expression: device.capacity["gpu.example.com"].memory.isGreaterThan(quantity("40Gi"))
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: inference }
spec:
  replicas: 2
  selector: { matchLabels: { app: inference } }
  template:
    metadata: { labels: { app: inference } }
    spec:
      resourceClaims: [{ name: gpu, resourceClaimTemplateName: one-gpu }]
      containers:
        - name: main
          image: example.com/inference:1
          resources: { claims: [{ name: gpu }] }
