# yaml-language-server: $schema=../../docs/scenario.schema.json
# A DaemonSet is deleted and created again while its first sync waits for the creation of a revision. That sync then
# expects a pod of the deleted DaemonSet, and the new one gets none.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
accepted: [{ property: app.replicas-ready, object: DaemonSet default/agent }]
steps:
  - inject: { type: request.fail, process: controller-manager/0, resource: controllerrevisions, nth: 1, outcome: stall, for: 5s }
  - apply: &agent
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: { name: agent }
      spec:
        selector: { matchLabels: { app: agent } }
        template:
          metadata: { labels: { app: agent } }
          spec: { containers: [{ name: main, image: "agent:1" }] }
  - advance: 1s
  - delete: daemonset/agent
  - apply: *agent
  - advance: 4m
  - expect: { select: { kind: Pod }, that: size(objects) == 0 }
