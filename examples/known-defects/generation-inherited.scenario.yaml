# yaml-language-server: $schema=../../docs/scenario.schema.json
# A DaemonSet is replaced while a write of its status is delayed. The retry gives the new one a generation that it
# has not reached, and the controller never corrects that.
cluster: { nodes: [{ name: only, count: 1, taints: [{ key: reserved, effect: NoSchedule }] }] }
manifests: &agent
  apiVersion: apps/v1
  kind: DaemonSet
  metadata: { name: agent }
  spec:
    selector: { matchLabels: { app: agent } }
    template:
      metadata: { labels: { app: agent } }
      spec: { containers: [{ name: main, image: "agent:1" }] }
steps:
  - inject: { type: request.fail, process: controller-manager/0, resource: daemonsets/status, nth: 1, outcome: stall, for: 5s }
  - patch: { target: daemonset/agent, patch: { spec: { minReadySeconds: 1 } } }
  - advance: 1s
  - delete: daemonset/agent
  - apply: *agent
  - advance: 5m
  - expect: { target: daemonset/agent, that: object.status.observedGeneration > object.metadata.generation }
