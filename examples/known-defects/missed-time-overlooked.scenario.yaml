# yaml-language-server: $schema=../../docs/scenario.schema.json
# A CronJob misses two times that are a minute apart, and is resumed some minutes later. It starts no Job for them.
cluster: { nodes: 1 }
manifests:
  apiVersion: batch/v1
  kind: CronJob
  metadata: { name: backup }
  spec:
    schedule: "5,6 * * * *"
    suspend: true
    jobTemplate:
      spec: { template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "batch:1" }] } } }
steps:
  - advance: 10m
  - patch: { target: cronjob/backup, patch: { spec: { suspend: false } } }
  - advance: 1m
  - expect: { target: cronjob/backup, that: "!has(object.status.lastScheduleTime)" }
