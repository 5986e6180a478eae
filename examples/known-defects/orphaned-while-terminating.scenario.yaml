# yaml-language-server: $schema=../../docs/scenario.schema.json
# A DaemonSet's pod loses its owner reference while it terminates. The node gets no new pod.
cluster: { nodes: 1 }
manifests:
  apiVersion: apps/v1
  kind: DaemonSet
  metadata: { name: agent }
  spec:
    selector: { matchLabels: { app: agent } }
    template:
      metadata: { labels: { app: agent } }
      spec: { containers: [{ name: main, image: "agent:1", lifecycle: { preStop: { sleep: { seconds: 10 } } } }] }
accepted: [{ property: app.replicas-ready, object: DaemonSet default/agent }]
steps:
  - advance: 10s
  - delete: pod/agent-*
  - advance: 2s
  - patch: { target: pod/agent-*, type: merge, patch: { metadata: { ownerReferences: null } } }
  - advance: 5m
  - expect: { select: { kind: Pod }, that: size(objects) == 0 }
