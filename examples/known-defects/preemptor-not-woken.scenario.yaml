# yaml-language-server: $schema=../../docs/scenario.schema.json
# A victim is deleted and created again while the scheduler marks it. The node is empty, but the preemptor waits.
# It is a race between the informer and its handler, so not every seed shows it.
cluster: { nodes: [{ count: 1, cpu: 4 }] }
manifests: { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: high }, value: 1 }
steps:
  - apply: &low
      apiVersion: v1
      kind: Pod
      metadata: { name: low }
      spec:
        terminationGracePeriodSeconds: 0
        containers: &containers [{ name: main, image: "web:1", resources: { requests: { cpu: 3 } } }]
  - advance: 10s
  - inject: { type: request.fail, process: scheduler/0, resource: pods/status, nth: 1, outcome: stall, for: 5s }
  - inject: { type: request.fail, process: scheduler/0, resource: pods/status, nth: 2, outcome: stall, for: 5s }
  - apply: { apiVersion: v1, kind: Pod, metadata: { name: high }, spec: { priorityClassName: high, containers: *containers } }
  - advance: 1s
  - inject: { type: watch.hold, process: scheduler/0, resource: pods, for: 1s }
  - delete: pod/low
  - apply: *low
  - advance: 7m
  - expect: { target: pod/high, that: "!has(object.spec.nodeName)" }
  - delete: pod/high
