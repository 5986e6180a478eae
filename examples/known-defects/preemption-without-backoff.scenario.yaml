# yaml-language-server: $schema=../../docs/scenario.schema.json
# The scheduler cannot mark its victim, and tries again without a back-off. No object shows that, but cluster.no-hot-loop counts it.
cluster: { nodes: [{ count: 1, cpu: 4 }] }
manifests:
  - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: high }, value: 1 }
  - apiVersion: v1
    kind: Pod
    metadata: { name: low }
    spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: 3 } } }] }
allProperties: true
steps:
  - inject: { type: request.fail, process: scheduler/0, verb: patch, resource: pods/status, nth: 1, outcome: error, for: 30s }
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: high }
      spec: { priorityClassName: high, containers: [{ name: main, image: "web:1", resources: { requests: { cpu: 3 } } }] }
  - wait: { target: pod/high, for: condition=Ready }
