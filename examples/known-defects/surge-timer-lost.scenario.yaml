# yaml-language-server: $schema=../../docs/scenario.schema.json
# Two surge pods become Ready 25 s apart. Only the first replaces its old pod, and the rollout stops.
cluster: { nodes: 2 }
manifests:
  apiVersion: apps/v1
  kind: DaemonSet
  metadata: { name: web }
  spec:
    minReadySeconds: 60
    updateStrategy: { rollingUpdate: { maxSurge: 2, maxUnavailable: 0 } }
    selector: { matchLabels: { app: web } }
    template:
      metadata: { labels: { app: web } }
      spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "web:1" }] }
steps:
  - advance: 2m
  - inject: { type: process.pause, process: kubelet/node-a1, for: 25s }
  - restart: daemonset/web
  - advance: 4m
  - expect: { target: daemonset/web, that: object.status.updatedNumberScheduled == 1 }
