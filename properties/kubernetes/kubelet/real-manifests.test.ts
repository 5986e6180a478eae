import { expect, it } from "vitest"
import { prepare } from "#harness/manifests/application/prepare.ts"
import { runInputFor } from "#harness/manifests/application/run-input.ts"
import { runTrial } from "#harness/manifests/application/trial.ts"

const labels = { app: "db" }
const object = (kind, spec, apiVersion = "v1") => ({ apiVersion, kind, metadata: { name: "db" }, spec })
const volume = { storageClassName: "manual", accessModes: ["ReadWriteOnce"] }
const objects = [
  object("PersistentVolume", { ...volume, capacity: { storage: "1Gi" }, csi: { driver: "ebs", volumeHandle: "v" } }),
  object("PersistentVolumeClaim", { ...volume, resources: { requests: { storage: "1Gi" } } }),
  object("Service", { clusterIP: "None", selector: labels, ports: [{ port: 5432 }] }),
  object("Deployment", { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: {
    hostNetwork: true, terminationGracePeriodSeconds: 0,
    containers: [{ name: "db", image: "postgres", volumeMounts: [{ name: "data", mountPath: "/data" }],
      readinessProbe: { tcpSocket: { host: "127.0.0.1", port: 5432 } } }],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "db" } }]
  } } }, "apps/v1")
]

it("a pod with a given volume, a loopback probe and no grace period serves a headless Service", () => {
  const { application } = prepare(objects.map((one) => ({ object: one, file: "db.yaml", lineOf: () => 1 })))
  const target = { resource: "deployments", kind: "Deployment", namespace: "default", name: "db" }
  const steps = [{ type: "restart", target }, { type: "settle" }]
  const { problems, requests, violations } = runTrial(runInputFor(application, steps, 1, { checksCluster: true }))
  expect({ problems, violations }).toEqual({ problems: [], violations: [] })
  const [[, { failed, sent }]] = requests
  expect(sent).toBeGreaterThan(failed)
})
