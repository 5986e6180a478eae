# yaml-language-server: $schema=../../docs/scenario.schema.json
# A Job's parallelism shrinks while deletions fail. Both pods are still ready, but the status counts only one.
cluster: { nodes: [{ name: only, count: 1 }] }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: work }
      spec:
        completions: 2
        parallelism: 2
        template:
          spec: { restartPolicy: Never, containers: [{ name: main, image: "work:1", command: [sleep, "60"] }] }
  - wait: { target: job/work, until: object.status.ready == 2 }
  - advance: 5s
  - inject: { type: request.fail, process: controller-manager/0, verb: delete, resource: pods, nth: 1, outcome: error, for: 5s }
  - patch: { target: job/work, patch: { spec: { parallelism: 1 } } }
  - advance: 3s
  - expect: { target: job/work, that: object.status.active == 2 && object.status.ready == 1 }
