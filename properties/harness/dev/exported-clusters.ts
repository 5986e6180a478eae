/** Writes small clusters as `kubectl get -o json` exports them, for the tests of the forecast. */
import { mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"

type Fields = Record<string, any>

const created = "2026-03-01T00:00:00Z"
export const taken = "2026-03-02T00:00:00Z"
export const zoneKey = "topology.kubernetes.io/zone"
export const hostKey = "kubernetes.io/hostname"

export const exported = (
  apiVersion: string,
  kind: string,
  name: string,
  fields: Fields = {},
  metadata: Fields = {}
): Fields => ({
  apiVersion,
  kind,
  metadata: {
    name,
    namespace: "shop",
    uid: `${kind}-${name}`,
    resourceVersion: "1",
    creationTimestamp: created,
    ...metadata
  },
  ...fields
})

const ofCluster = { namespace: undefined }

export const node = (name: string, zone = "a", cpu = "4", ready = "True"): Fields => {
  const conditions = [{ type: "Ready", status: ready, lastHeartbeatTime: taken }]
  const status = { allocatable: { cpu, memory: "64Gi", pods: "110" }, conditions }
  return exported("v1", "Node", name, { status }, { ...ofCluster, labels: { [hostKey]: name, [zoneKey]: zone } })
}

export const ownedBy = ({ apiVersion, kind, metadata: { name, uid } }: Fields): Fields => ({
  ownerReferences: [{ apiVersion, kind, name, uid, controller: true }]
})

export const podSpec = (spec: Fields = {}, cpu = "100m"): Fields => ({
  containers: [{ name: "main", image: "app:1", resources: { requests: { cpu } } }],
  ...spec
})

export const crashing: Fields = {
  conditions: [{ type: "Ready", status: "False" }],
  containerStatuses: [
    { name: "main", image: "app:1", ready: false, restartCount: 9, state: { waiting: { reason: "CrashLoopBackOff" } } }
  ]
}

export const pod = (name: string, nodeName: string, spec: Fields = podSpec(), metadata: Fields = {}): Fields => {
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }
  return exported("v1", "Pod", name, { spec: { ...spec, nodeName }, status }, metadata)
}

const setOf = (kind: string, name: string, app: string, spec: Fields, more: Fields, metadata: Fields = {}): Fields => {
  const labels = { app }
  const fields = { spec: { ...more, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } } }
  return exported("apps/v1", kind, name, fields, metadata)
}

/** The Deployment, its ReplicaSet, and a ready pod on each of the nodes. */
export const deployment = (app: string, nodes: ReadonlyArray<string>, spec: Fields = podSpec()): Array<Fields> => {
  const size = { replicas: nodes.length }
  const owner = setOf("Deployment", app, app, spec, size)
  const set = setOf("ReplicaSet", `${app}-1`, app, spec, size, ownedBy(owner))
  return [owner, set, ...nodes.map((on, i) => pod(`${app}-1-${i}`, on, spec, { ...ownedBy(set), labels: { app } }))]
}

/** A StatefulSet or a DaemonSet with a ready pod on each of the nodes, and without its ControllerRevisions. */
export const revised = (
  kind: string,
  app: string,
  nodes: ReadonlyArray<string>,
  spec: Fields = podSpec()
): Array<Fields> => {
  const set = setOf(kind, app, app, spec, kind === "DaemonSet" ? {} : { replicas: nodes.length })
  const metadata = { ...ownedBy(set), labels: { app, "controller-revision-hash": `${app}-5d4f` } }
  return [set, ...nodes.map((on, i) => pod(`${app}-${i}`, on, spec, metadata))]
}

export const budget = (app: string, spec: Fields, name = app): Fields =>
  exported("policy/v1", "PodDisruptionBudget", name, { spec: { ...spec, selector: { matchLabels: { app } } } })

/** A bound claim, and its volume, which the nodes with this label reach. */
export const volume = (name: string, key: string, value: string): Array<Fields> => {
  const sized = { accessModes: ["ReadWriteOnce"], storageClassName: "" }
  const claimSpec = { ...sized, volumeName: name, resources: { requests: { storage: "1Gi" } } }
  const claim = exported("v1", "PersistentVolumeClaim", name, { spec: claimSpec, status: { phase: "Bound" } })
  const spec = {
    ...sized,
    capacity: { storage: "1Gi" },
    csi: { driver: "disk.example.com", volumeHandle: name },
    claimRef: { name, namespace: "shop", uid: claim["metadata"].uid },
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [value] }] }] }
    }
  }
  return [claim, exported("v1", "PersistentVolume", name, { spec, status: { phase: "Bound" } }, ofCluster)]
}

export const writtenList = (
  items: ReadonlyArray<object>,
  directory = mkdtempSync(join(tmpdir(), "plimsoll-snapshot-"))
): string => {
  const file = join(directory, "cluster.json")
  writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items }))
  return file
}
