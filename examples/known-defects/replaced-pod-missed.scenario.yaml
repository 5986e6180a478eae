# yaml-language-server: $schema=../../docs/scenario.schema.json
# Twice a pod is replaced by a namesake with another schedulerName, while the scheduler's watch is behind and then has
# to be listed again. The scheduler panics the first time, and never schedules the pod the second time.
cluster: { nodes: 1 }
manifests: { apiVersion: v1, kind: ConfigMap, metadata: { name: unused } }
steps:
  - apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec: { schedulingGates: [{ name: example.com/gate }], containers: &containers [{ name: main, image: "web:1" }] }
  - advance: 30s
  - inject: &hold { type: watch.hold, process: scheduler/0, resource: pods, for: 10s }
  - delete: pod/web
  - apply: { apiVersion: v1, kind: Pod, metadata: { name: web }, spec: { schedulerName: other, containers: *containers } }
  - inject: &relist { type: process.crash, process: api-server/0, restart_ms: 100 }
  - advance: 2m
  - inject: *hold
  - delete: pod/web
  - apply: { apiVersion: v1, kind: Pod, metadata: { name: web }, spec: { containers: *containers } }
  - inject: *relist
  - advance: 10m
  - expect: { target: pod/web, that: "!has(object.spec.nodeName)" }
  - delete: pod/web
