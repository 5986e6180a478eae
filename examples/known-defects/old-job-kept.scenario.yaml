# yaml-language-server: $schema=../../docs/scenario.schema.json
# A CronJob's history limit falls to 0 while deletions fail for five seconds. Its finished Job stays.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: batch/v1
      kind: CronJob
      metadata: { name: backup }
      spec:
        schedule: "5 * * * *"
        jobTemplate: { spec: { template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "backup:1" }] } } } }
  - wait: { target: cronjob/backup, until: has(object.status.lastSuccessfulTime), timeout: 9m }
  - advance: 10s
  - inject: { type: request.fail, process: controller-manager/0, verb: delete, resource: jobs, nth: 1, outcome: error, for: 5s }
  - patch: { target: cronjob/backup, patch: { spec: { successfulJobsHistoryLimit: 0 } } }
  - advance: 2m
  - expect: { select: { kind: Job }, that: size(objects) == 1 }
  - delete: cronjob/backup
