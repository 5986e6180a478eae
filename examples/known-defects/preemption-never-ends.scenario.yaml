# yaml-language-server: $schema=../../docs/scenario.schema.json
# An urgent pod needs a zone without web's pod. It preempts that pod, whose replacement takes the zone's other node.
cluster: { nodes: 2, zones: 1 }
manifests:
  - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: urgent }, value: 1000 }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: web }
    spec:
      selector: { matchLabels: { app: web } }
      template:
        metadata: { labels: { app: web } }
        spec: { containers: [{ name: main, image: "web:1", lifecycle: { preStop: { sleep: { seconds: 20 } } } }] }
steps:
  - apply:
      manifests:
        apiVersion: v1
        kind: Pod
        metadata: { name: urgent }
        spec:
          priorityClassName: urgent
          containers: [{ name: main, image: "web:1" }]
          affinity:
            podAntiAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - { topologyKey: topology.kubernetes.io/zone, labelSelector: { matchLabels: { app: web } } }
  - advance: 5m
  - expect: { target: pod/urgent, that: "!has(object.spec.nodeName) && has(object.status.nominatedNodeName)" }
  - delete: pod/urgent
