# yaml-language-server: $schema=../../docs/scenario.schema.json
# The controller's clock is set back while a Job runs. The Job succeeds, but does not get the condition Complete.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
accepted: [{ property: app.job-ends, object: Job default/batch }]
steps:
  - apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: batch }
      spec:
        template:
          metadata: { annotations: { plimsoll/run-time: 20s } }
          spec: { restartPolicy: Never, containers: [{ name: main, image: "batch:1" }] }
  - advance: 10s
  - inject: { type: clock.jump, machine: cp-0, by_ms: -3600000 }
  - wait: { target: job/batch, for: condition=SuccessCriteriaMet }
  - advance: 2m
  - expect: { target: job/batch, that: '!object.status.conditions.exists(c, c.type == "Complete")' }
