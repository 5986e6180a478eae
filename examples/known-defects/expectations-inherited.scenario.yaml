# yaml-language-server: $schema=../../docs/scenario.schema.json
# A Job is deleted and created again while its controller is still creating pods. The new Job gets none.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
accepted: [{ property: app.job-ends, object: Job default/batch }]
steps:
  - apply: &job
      apiVersion: batch/v1
      kind: Job
      metadata: { name: batch }
      spec:
        parallelism: 60
        template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "batch:1" }] } }
  - advance: 500ms
  - delete: job/batch
  - apply: *job
  - advance: 10m
  - expect: { target: job/batch, that: "!has(object.status.active) && !has(object.status.succeeded)" }
