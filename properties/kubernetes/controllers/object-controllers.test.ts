/** The checks "allowed" and "prompt" of the controllers that follow objects, each on a valid and an invalid trace. */
import { expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { timeOf } from "#model/objects/time.ts"
import { bindCompleted, boundByController, managedByController } from "#model/objects/volume-constants.ts"
import { externalActor, noWatch } from "#properties/framework/history/clients.ts"
import { manager, objectOf, Outcomes } from "#properties/testing/outcomes.ts"

type Written = ReturnType<typeof objectOf>
const start_ms = 100_000
const time = (at_ms: number): string => timeOf(epoch_ms + at_ms)

/** The objects exist from `start_ms` on, under an external controller manager. */
const given = (objects: Readonly<Record<string, ReadonlyArray<Written>>>): Outcomes => {
  const spec = { holderIdentity: "one", leaseDurationSeconds: 9_999 }
  const outcomes = new Outcomes({ isExternal: true })
    .event(0, "world", { type: "process.started", process: "controller-manager/external" })
    .event(0, "controller-manager/external", { type: "elector.acquired" }, "kube-controller-manager")
    .event(0, externalActor, { type: "operator.continued", cause: noWatch })
    .put(0, "leases", objectOf("Lease", "kube-controller-manager", { spec }))
  for (const [resource, list] of Object.entries(objects)) outcomes.put(start_ms, resource, ...list)
  return outcomes
}
const writes = (outcomes: Outcomes, after_ms: number, resource: string, object: Written, verb = "update"): Outcomes =>
  outcomes.write(start_ms + after_ms, verb, resource, object, externalActor)

const ready = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }
const pod = (spec: object = {}, status: object = ready, meta: object = {}) =>
  objectOf("Pod", "web", { spec: { containers: [], ...spec }, status }, meta)
const marked = (status: string, at_ms: number) =>
  pod({}, { phase: "Running", conditions: [{ type: "DisruptionTarget", status, lastTransitionTime: time(at_ms) }] })
const resets = (after_ms: number): Outcomes =>
  writes(given({ pods: [marked("True", start_ms)] }), after_ms, "pods", marked("False", start_ms + after_ms))

const budget = (status: object) =>
  objectOf("PodDisruptionBudget", "web", { spec: { selector: {}, minAvailable: 1 }, status })
const counted = (currentHealthy: number) => {
  const conditions = [{ type: "DisruptionAllowed", status: "False", reason: "InsufficientPods" }]
  return budget({
    observedGeneration: 1,
    expectedPods: 1,
    desiredHealthy: 1,
    disruptionsAllowed: 0,
    currentHealthy,
    conditions
  })
}
const reportsBudget = (after_ms: number, currentHealthy: number): Outcomes =>
  writes(
    given({ pods: [pod()], poddisruptionbudgets: [budget({})] }),
    after_ms,
    "poddisruptionbudgets",
    counted(currentHealthy)
  )

const hard = { pods: "5" }
const quota = (used?: string) =>
  objectOf("ResourceQuota", "quota", { spec: { hard }, status: used ? { hard, used: { pods: used } } : {} })
const reportsQuota = (after_ms: number, used: string): Outcomes =>
  writes(given({ pods: [pod()], resourcequotas: [quota()] }), after_ms, "resourcequotas", quota(used))
const releasesQuota = (after_ms: number): Outcomes =>
  writes(
    given({ pods: [pod()], resourcequotas: [quota("1")] }).drop(start_ms + 1, "pods", pod()),
    after_ms,
    "resourcequotas",
    quota("0")
  )

const node = (spec: object = {}, status: object = {}, name = "one") =>
  objectOf("Node", name, { spec, status }, { annotations: { [managedByController]: "true" } })
/** No external process replaces this controller. */
const assigns = (after_ms: number, range: string): Outcomes =>
  new Outcomes()
    .event(0, manager, { type: "elector.acquired" }, "kube-controller-manager")
    .put(start_ms, "nodes", node(), node({ podCIDRs: ["10.224.0.0/24"] }, {}, "two"))
    .write(start_ms + after_ms, "update", "nodes", node({ podCIDRs: [range] }))

const claim = (spec: object = {}, status: object = { phase: "Pending" }, annotations: object = {}) =>
  objectOf(
    "PersistentVolumeClaim",
    "data",
    { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...spec }, status },
    { annotations }
  )
const claimRef = { namespace: "default", name: "data", uid: "data" }
const volume = (name: string, storage: string, phase: string, spec: object = {}, annotations: object = {}) =>
  objectOf(
    "PersistentVolume",
    name,
    {
      spec: {
        accessModes: ["ReadWriteOnce"],
        capacity: { storage },
        csi: { driver: "d", volumeHandle: name },
        ...spec
      },
      status: { phase }
    },
    { annotations }
  )
const completed = (status: object) => claim({ volumeName: "small" }, status, { [bindCompleted]: "yes" })
const held = (phase: string) => volume("small", "1Gi", phase, { claimRef })
const reserves = (name: string, storage: string): Outcomes => {
  const persistentvolumes = [volume("small", "1Gi", "Available"), volume("large", "2Gi", "Available")]
  const reserved = volume(name, storage, "Available", { claimRef }, { [boundByController]: "yes" })
  return writes(given({ persistentvolumeclaims: [claim()], persistentvolumes }), 10_000, "persistentvolumes", reserved)
}
const loses = (after_ms: number): Outcomes =>
  writes(
    given({ persistentvolumeclaims: [completed({ phase: "Bound" })] }),
    after_ms,
    "persistentvolumeclaims",
    completed({ phase: "Lost" })
  )
const releases = (after_ms: number, persistentvolumeclaims: ReadonlyArray<Written> = []): Outcomes =>
  writes(
    given({ persistentvolumeclaims, persistentvolumes: [held("Bound")] }),
    after_ms,
    "persistentvolumes",
    held("Released")
  )

const attachment = (nodeName: string) =>
  objectOf("VolumeAttachment", nodeName, {
    spec: { nodeName, source: { persistentVolumeName: "small" } },
    status: { attached: false }
  })
const bound = { persistentvolumeclaims: [completed({ phase: "Bound" })], persistentvolumes: [held("Bound")] }
const attaches = (after_ms: number, nodeName: string): Outcomes => {
  const pods = [pod({ nodeName: "one", volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] })]
  return writes(
    given({ ...bound, nodes: [node()], pods }),
    after_ms,
    "volumeattachments",
    attachment(nodeName),
    "create"
  )
}
const detaches = (volumesInUse: ReadonlyArray<string>): Outcomes => {
  const objects = { ...bound, nodes: [node({}, { volumesInUse })], volumeattachments: [attachment("one")] }
  return writes(given(objects), 10_000, "volumeattachments", attachment("one"), "delete")
}

const orphan = (phase: string) =>
  pod(
    { nodeName: "gone" },
    {
      phase,
      conditions: phase === "Failed" ? [{ type: "DisruptionTarget", status: "True", reason: "DeletionByPodGC" }] : []
    }
  )
const collects = (after_ms: number): Outcomes =>
  writes(given({ pods: [orphan("Running")] }), after_ms, "pods", orphan("Failed")).drop(
    start_ms + after_ms,
    "pods",
    orphan("Failed")
  )

const terminating = { deletionTimestamp: time(start_ms) }
const namespace = objectOf("Namespace", "default", { spec: { finalizers: ["kubernetes"] } }, terminating)
const empties = (after_ms: number): Outcomes =>
  writes(
    given({ pods: [pod()], namespaces: [namespace] }),
    after_ms,
    "pods",
    pod({}, ready, terminating),
    "deletecollection"
  )
const deletesSecret = (pods: ReadonlyArray<Written>, namespaces: ReadonlyArray<Written>): Outcomes => {
  const secret = (meta = {}) => objectOf("Secret", "key", {}, meta)
  return writes(
    given({ pods, secrets: [secret()], namespaces }),
    5_000,
    "secrets",
    secret(terminating),
    "deletecollection"
  )
}

const cases: ReadonlyArray<readonly [id: string, message: string, valid: () => Outcomes, invalid: () => Outcomes]> = [
  [
    "disruption.status-matches-recent-pods",
    "has the counts",
    () => reportsBudget(9_000, 1),
    () => reportsBudget(9_000, 0)
  ],
  ["disruption.generation-observed", "done late", () => reportsBudget(1_000, 1), () => reportsBudget(30_000, 1)],
  ["disruption.stale-condition-not-cleared-early", "2 minutes", () => resets(120_000), () => resets(119_000)],
  ["disruption.stale-condition-cleared", "done late", () => resets(121_000), () => resets(150_000)],
  [
    "resource-quota.status-matches-cache",
    "has the usage",
    () => reportsQuota(9_000, "1"),
    () => reportsQuota(9_000, "2")
  ],
  [
    "resource-quota.hard-limits-published",
    "status.hard",
    () => reportsQuota(1_000, "1"),
    () => reportsQuota(30_000, "1")
  ],
  [
    "resource-quota.hard-limits-published",
    'status.used.pods "1", expected 0',
    () => releasesQuota(1_000),
    () => releasesQuota(30_000)
  ],
  [
    "node-ipam.pod-cidr-in-cluster-cidr",
    "within clusterCidr",
    () => assigns(9_000, "10.224.1.0/24"),
    () => assigns(9_000, "10.0.1.0/24")
  ],
  [
    "node-ipam.pod-cidr-in-cluster-cidr",
    "none of taken",
    () => assigns(9_000, "10.224.1.0/24"),
    () => assigns(9_000, "10.224.0.0/24")
  ],
  [
    "node-ipam.pod-cidr-assigned",
    "done late",
    () => assigns(9_000, "10.224.1.0/24"),
    () => assigns(60_000, "10.224.1.0/24")
  ],
  [
    "persistent-volume.claim-status-matches-volume",
    "is a candidate",
    () => reserves("small", "1Gi"),
    () => reserves("large", "2Gi")
  ],
  ["persistent-volume.claim-synced-promptly", "without its volume", () => loses(15_000), () => loses(60_000)],
  [
    "persistent-volume.phase-follows-claim",
    "is Bound",
    () => releases(9_000),
    () => releases(9_000, [completed({ phase: "Bound" })])
  ],
  ["persistent-volume.volume-synced-promptly", "expected Released", () => releases(15_000), () => releases(60_000)],
  ["attach-detach.writes-follow-pods", "is in usedOn", () => attaches(9_000, "one"), () => attaches(9_000, "two")],
  [
    "attach-detach.writes-follow-pods",
    "has released",
    () => detaches([]),
    () => detaches(["kubernetes.io/csi/d^small"])
  ],
  [
    "attach-detach.converges-promptly",
    "no VolumeAttachment",
    () => attaches(1_000, "one"),
    () => attaches(900_000, "one")
  ],
  ["pod-gc.orphaned-pod-removed", "gone does not exist", () => collects(70_000), () => collects(200_000)],
  ["namespace.deletion-completes", "has not deleted pods web", () => empties(6_000), () => empties(200_000)],
  [
    "namespace.content-deleted-in-order",
    "event.resource is pods",
    () => deletesSecret([], [namespace]),
    () => deletesSecret([pod()], [namespace])
  ],
  ["namespace.content-deleted-in-order", "is in use", () => deletesSecret([], [namespace]), () => deletesSecret([], [])]
]

it.each(cases)("%s reports: %s", (id, message, valid, invalid) => {
  expect(valid().check(id)).toBe("held")
  expect(invalid().check(id)).toContain(message)
})
