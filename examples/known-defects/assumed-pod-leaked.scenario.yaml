# yaml-language-server: $schema=../../docs/scenario.schema.json
# The scheduler binds a pod while its watch is behind. A namesake replaces the pod before the scheduler lists again.
# The first pod's CPU stays reserved, so the second does not fit on the empty node.
cluster: { nodes: [{ name: only, count: 1, cpu: 4 }] }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - patch: { target: node/only, patch: { spec: { unschedulable: true } } }
  - apply: &web
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec:
        terminationGracePeriodSeconds: 0
        containers: [{ name: main, image: "web:1", resources: { requests: { cpu: 3 } } }]
  - advance: 10s
  - inject: { type: watch.hold, process: scheduler/0, resource: pods, for: 20s }
  - uncordon: only
  - advance: 5s
  - delete: pod/web
  - apply: *web
  - inject: { type: process.crash, process: api-server/0, restart_ms: 100 }
  - advance: 10m
  - expect: { target: pod/web, that: "!has(object.spec.nodeName)" }
  - delete: pod/web
