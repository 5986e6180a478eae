# yaml-language-server: $schema=../../docs/scenario.schema.json
# The status write after the creation of a Job fails once. The controller then looks for the Job in no namespace, and
# never records it.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - inject: { type: request.fail, process: controller-manager/0, verb: update, resource: cronjobs/status, nth: 1, outcome: error, for: 1s }
  - apply:
      apiVersion: batch/v1
      kind: CronJob
      metadata: { name: backup }
      spec:
        schedule: "5 * * * *"
        jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "backup:1" }] } } } }
  - advance: 9m
  - expect: { select: { kind: Job }, that: size(objects) == 1 }
  - expect: { target: cronjob/backup, that: "!has(object.status.lastScheduleTime)" }
  - delete: cronjob/backup
