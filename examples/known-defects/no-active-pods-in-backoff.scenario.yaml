# yaml-language-server: $schema=../../docs/scenario.schema.json
# One of a Job's two pods fails. The other one runs, but the Job reports no active pod.
# That pod is never ready, because the API server rejects a status with more ready pods than active ones.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: batch }
      spec:
        completionMode: Indexed
        completions: 2
        parallelism: 2
        template:
          spec:
            restartPolicy: Never
            containers:
              - name: main
                image: "batch:1"
                command: [sh, -c, 'test "$JOB_COMPLETION_INDEX" = 1 || exit 1; sleep 600']
                readinessProbe: { tcpSocket: { port: 80 } }
  - wait: { target: job/batch, until: has(object.status.failed) }
  - advance: 3s
  - expect: { target: job/batch, that: "!has(object.status.active)" }
  - delete: job/batch
