/**
 * The attach-detach controller's cases on Nodes without a kubelet. A kubelet's next status would wake a controller that
 * has missed the change, before the checks' deadline.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { managedByController, outOfService } from "#model/objects/volume-constants.ts"
import {
  after,
  container,
  create,
  createPod,
  type Fields,
  get,
  kept,
  named,
  podSpecWith,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import { caseId, type EndState, type Situation } from "#properties/harness/engine/suite/case.ts"
import { changeOf_ms } from "#properties/harness/engine/suite/input.ts"
import {
  change,
  claimSpec,
  controllerManager,
  counted,
  later,
  own,
  patchStatus,
  removeByForce,
  removeNow,
  reserved
} from "#properties/harness/engine/suite/objects.ts"
import { expiredWatch, missedByWatch } from "#properties/harness/engine/suite/watch-faults.ts"
import {
  allChangesOf,
  firstOf,
  replaced,
  type WatchedObject
} from "#properties/harness/engine/suite/watched-objects.ts"

const claims = "persistentvolumeclaims"
const volumes = "persistentvolumes"
const a = own("a")
const b = own("b")

const taints = [
  reserved,
  ...["NoSchedule", "NoExecute"].map((effect) => ({ key: "node.kubernetes.io/unreachable", effect }))
]
const conditions = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"].map((type) => ({
  type,
  status: "Unknown"
}))

/** It is unreachable from the start, so that the node controller does not update it later. */
const node = (name: string): SessionStep =>
  create(
    "nodes",
    named(name, { spec: { taints }, status: { conditions } }, { annotations: { [managedByController]: "true" } })
  )
const claim = (spec: Fields): SessionStep => create(claims, named("data", { spec: { ...claimSpec, ...spec } }))
const userOn = (nodeName: string): SessionStep => {
  const data = { name: "data", persistentVolumeClaim: { claimName: "data" } }
  const main = container({ volumeMounts: [{ name: "data", mountPath: "/data" }] })
  return createPod("pod", podSpecWith({ nodeName, tolerations: [{ operator: "Exists" }], volumes: [data] }, main))
}
const deletePod = removeNow("pods", "pod")
const listedOn = (name: string): ReadonlyArray<EndState> =>
  counted("nodes", 1, { metadata: { name }, status: { volumesAttached: [{}] } })
const unlisted = counted("nodes", 0, { status: { volumesAttached: [{}] } })

const provisioned = claim({ storageClassName: "immediate" })
const attached = [node(a), provisioned, after(5_000, userOn(a))]
const stillMounted = [
  ...attached,
  after(10_000, kept("node", get("nodes", a))),
  patchStatus("nodes", a, { volumesInUse: ["{{node.status.volumesAttached.0.name}}"] }),
  after(2_000, deletePod)
]
/** ASSUMED: the driver attaches or detaches a volume within this time. */
const driver_ms = 10_000
const missedAttachments = [expiredWatch(controllerManager, "volumeattachments", driver_ms)]

const ofProvisionedVolume: ReadonlyArray<Situation> = [
  {
    name: "The Node of a pod with a volume is added",
    given: [provisioned, after(5_000, userOn(a))],
    when: [node(a)],
    ends: listedOn(a)
  },
  {
    name: "A Node stops using a volume that no pod needs",
    given: stillMounted,
    when: [patchStatus("nodes", a, { volumesInUse: null })],
    ends: unlisted
  },
  {
    name: "A Node that still uses a volume is marked as out of service",
    given: stillMounted,
    when: [change("nodes", a, { taints: [...taints, { key: outOfService, effect: "NoExecute" }] })],
    ends: unlisted
  },
  { name: "A Node with a volume is deleted", given: attached, when: [remove("nodes", a)] },
  {
    name: "A Node with a volume is replaced by a namesake",
    given: attached,
    when: [remove("nodes", a), node(a)],
    ends: listedOn(a)
  },
  { name: "A pod is deleted before its volume is mounted", given: attached, when: [deletePod], ends: unlisted },
  {
    name: "A pod is replaced by a namesake without a volume before its volume is mounted",
    given: attached,
    when: [deletePod, createPod("pod")],
    ends: unlisted
  },
  {
    name: "A volume moves to another node as the watch of VolumeAttachments expires",
    given: [node(b), ...attached],
    when: [deletePod, userOn(b)],
    faults: missedAttachments,
    lasts_ms: 30_000,
    ends: listedOn(b)
  },
  {
    name: "A volume is attached again as the watch of VolumeAttachments expires",
    given: [...attached, after(driver_ms, deletePod)],
    when: [userOn(a)],
    faults: missedAttachments,
    ends: listedOn(a)
  }
]

const volumeName = own("volume")
/** No driver serves the volume, so its VolumeAttachment stays as the controller has created it. */
const volume = (rest: Fields = {}): SessionStep => {
  const csi = { driver: "absent.plimsoll.test", volumeHandle: volumeName }
  const spec = { capacity: { storage: "1Gi" }, accessModes: claimSpec.accessModes, csi, ...rest }
  return create(volumes, named(volumeName, { spec }))
}
const staticClaim = claim({ storageClassName: "", volumeName })
const bound = [volume(), staticClaim]
const withUser = (...steps: Steps): Steps => [node(a), ...steps, after(2_000, userOn(a))]

const attachment: WatchedObject = {
  says: "A VolumeAttachment that waits for its driver",
  given: withUser(...bound),
  ...firstOf("volumeattachments", ["spec"], []),
  isAlone: true
}

const ofStaticVolume: ReadonlyArray<Situation> = [
  { name: "The volume of a pod's PVC is added", given: withUser(staticClaim), when: [volume()] },
  {
    name: "The volume of a pod's PVC stops being reserved for another",
    given: withUser(volume({ claimRef: { namespace: caseId, name: "other" } }), staticClaim),
    when: [change(volumes, volumeName, { claimRef: null })]
  },
  {
    name: "A PVC is removed by force before its pod is added",
    given: [node(a), ...bound],
    when: [...removeByForce(claims, "data"), after(driver_ms, userOn(a))]
  },
  { name: "A pod's volume is removed by force", given: withUser(...bound), when: removeByForce(volumes, volumeName) },
  {
    name: "A pod's volume is replaced by a namesake",
    given: withUser(...bound),
    when: [...removeByForce(volumes, volumeName), volume()]
  },
  replaced({ says: "A pod's PVC", given: withUser(volume()), creation: staticClaim, hasFinalizer: true }),
  ...allChangesOf(attachment, "gets a label", { metadata: { labels: { team: "a" } } })
]

/** Cases share a cluster only if their watches expire at the same time. */
const change_ms = 25_000

const situations = [...ofProvisionedVolume, ...ofStaticVolume].map((situation) => ({
  ...situation,
  when: later(change_ms - changeOf_ms(situation, 0), situation.when!)
}))

export const withoutKubelets: ReadonlyArray<Situation> = [
  ...situations,
  ...situations.flatMap((situation) => missedByWatch(controllerManager, situation))
]
