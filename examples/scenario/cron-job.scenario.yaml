manifests: cron-job.yaml
steps:
- wait: {select: {kind: Pod, labels: {app: revoke}}, until: 'objects.exists(p, p.status.phase == "Running")', timeout: 10m}
- loseNode: {nodeOf: cronjob/revoke}
- wait: {target: cronjob/revoke, until: has(object.status.lastSuccessfulTime), timeout: 30m}
