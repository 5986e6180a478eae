# yaml-language-server: $schema=../../docs/scenario.schema.json
# The only node of a DaemonSet gets a NoSchedule taint. The DaemonSet still counts it as eligible.
cluster: { nodes: 1 }
manifests:
  apiVersion: apps/v1
  kind: DaemonSet
  metadata: { name: web }
  spec:
    selector: { matchLabels: { app: web } }
    template:
      metadata: { labels: { app: web } }
      spec: { containers: [{ name: main, image: "web:1" }] }
steps:
  - patch: { target: node/node-a1, patch: { spec: { taints: [{ key: busy, effect: NoSchedule }] } } }
  - advance: 1m
  - expect: { target: daemonset/web, that: object.status.desiredNumberScheduled == 1 }
